package io.concordat.cli.internal.search;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A moment on the command line: a date or time, a recent day, an age, or a Unix time.
 *
 * @param exact whether it was written in ISO form, with an offset. Otherwise the user should be told how it was read
 */
public record TimeArgument(Instant instant, boolean exact) {
    private static final String AMOUNT =
            "(\\d{1,6}(?:\\.\\d{1,6})?) ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?)(?![a-z]) ?";
    private static final Pattern AGE = Pattern.compile("(?:-|now ?- ?)?(?:" + AMOUNT + "){1,5}(?:ago)?");
    private static final Map<Character, Integer> SECONDS =
            Map.of('s', 1, 'm', 60, 'h', 3_600, 'd', 86_400, 'w', 604_800);

    /** Throws {@link IllegalArgumentException} with a message for the user. */
    public static TimeArgument parse(String text, ZonedDateTime now) {
        try {
            return new TimeArgument(OffsetDateTime.parse(text).toInstant(), true);
        } catch (DateTimeException otherForm) {
            return informal(text.strip(), now);
        }
    }

    private static TimeArgument informal(String text, ZonedDateTime now) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.equals("now") || AGE.matcher(lower).matches()) {
            double seconds = Pattern.compile(AMOUNT)
                    .matcher(lower)
                    .results()
                    .mapToDouble(part -> Double.parseDouble(part.group(1))
                            * SECONDS.getOrDefault(part.group(2).charAt(0), 0))
                    .sum();
            return new TimeArgument(now.toInstant().minusMillis(Math.round(seconds * 1_000)), false);
        }
        if (text.matches("@?\\d{10}(\\d{3})?")) {
            String millis = (text.replace("@", "") + "000").substring(0, 13);
            return new TimeArgument(Instant.ofEpochMilli(Long.parseLong(millis)), false);
        }
        WrittenTime written = WrittenTime.of(text);
        if (written == null || written.dates().isEmpty()) {
            written = WrittenTime.of(withDate(text, now.toLocalDate()));
            if (written != null && written.zone() != null) {
                // It may be another day there than on this host.
                written = WrittenTime.of(withDate(text, LocalDate.ofInstant(now.toInstant(), written.zone())));
            }
        }
        if (written == null || text.isEmpty()) {
            throw new IllegalArgumentException("'" + text + "' is not a time such as 2030-01-31T14:00:00Z,"
                    + " '2030-01-31 15:00 +0100', 2030-01-31, 14:00, yesterday or 2h");
        }
        if (written.dates().size() > 1) {
            throw new IllegalArgumentException("'" + text + "' can mean "
                    + written.dates().get(0) + " or " + written.dates().get(1) + ": write the date in that form");
        }
        return new TimeArgument(written.instants(now.getZone()).get(0), false);
    }

    /** Replaces a leading name of one of the last seven days. Without such a name, the day is today. */
    private static String withDate(String text, LocalDate today) {
        String word = text.split(" ", 2)[0].toUpperCase(Locale.ROOT);
        for (int back = 0; back < 7; back++) {
            LocalDate day = today.minusDays(back);
            if (word.equals(back == 0 ? "TODAY" : "YESTERDAY")
                    || (word.length() >= 3 && day.getDayOfWeek().name().startsWith(word))) {
                return day + text.replaceFirst("[^ ]+", "");
            }
        }
        return today + " " + text;
    }
}
