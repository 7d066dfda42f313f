package io.concordat.runtime.internal;

import org.jspecify.annotations.Nullable;

/** A protocol that compares the dates of proposals with those of its node. Called between steps. */
public interface ChecksDates {
    /** The dates for the next step; null while the node has none. An input without effects. */
    void dates(@Nullable Dates now);

    /** The proposal that the last step has refused for its date; null if there was none. */
    @Nullable
    Misdated misdated();

    /**
     * Milliseconds since 1970.
     *
     * @param present the date to propose
     * @param earliest with {@code latest}, the range of the voters' clocks without those that may lie
     */
    record Dates(long present, long earliest, long latest) {
        public static Dates exactly(long millis) {
            return new Dates(millis, millis, millis);
        }
    }

    /** {@code wallMillis} is the date that {@code primary} has proposed. */
    record Misdated(int primary, long wallMillis) {}
}
