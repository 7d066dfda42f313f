package io.concordat.protocol;

/**
 * What a node reads from the wall clocks of the voters, in milliseconds since 1970.
 *
 * @param present the date to propose; 0 if the voters' clocks give none, so that the batch has no date
 * @param earliest with {@code latest}, the range of the voters' clocks without those that may lie
 */
public record Dates(long present, long earliest, long latest) {
    public static Dates exactly(long millis) {
        return new Dates(millis, millis, millis);
    }
}
