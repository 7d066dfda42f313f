package io.concordat.cli.internal.search;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A date, a time of day or both, as people and programs write them.
 *
 * @param dates two if day and month can be swapped, as in 01/02/2030; none if only a time of day is written
 * @param precision what the last written digit counts
 */
record WrittenTime(List<LocalDate> dates, @Nullable LocalTime time, @Nullable ZoneId zone, Duration precision) {
    private static final int MAX_CHARS = 100;
    private static final Pattern WEEKDAY = Pattern.compile("(?i)^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? ");
    private static final Pattern COMPACT = Pattern.compile("^(\\d{8})T(\\d\\d)(\\d\\d)(\\d\\d)");
    private static final Pattern CLOCK = Pattern.compile(
            "(?i)(?:^|[T _:])(?<hour>\\d\\d?)(?<rest>:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)(?: ?(?<half>[ap])m\\b)?"
                    + "(?: ?(?<zone>[a-z+-][\\w/:+-]*)(?:\\[.+])?)?(?= |$)");
    private static final List<DateTimeFormatter> DATES = Stream.of(
                    "uuuu M d",
                    "uuuuMMdd",
                    "d M uuuu",
                    "M d uuuu",
                    "d MMM uuuu",
                    "d MMMM uuuu",
                    "MMM d uuuu",
                    "MMMM d uuuu")
            .map(pattern -> new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern(pattern)
                    .toFormatter(Locale.US)
                    .withResolverStyle(ResolverStyle.STRICT))
            .toList();

    /** Null if {@code text} is something else. */
    static @Nullable WrittenTime of(String text) {
        if (text.length() > MAX_CHARS) {
            return null;
        }
        String plain = WEEKDAY.matcher(text.replaceAll("\\h+", " ").strip()).replaceFirst("");
        plain = COMPACT.matcher(plain).replaceFirst("$1T$2:$3:$4");
        Matcher clock = CLOCK.matcher(plain);
        if (!clock.find()) {
            List<LocalDate> dates = dates(plain);
            return dates.isEmpty() ? null : new WrittenTime(dates, null, null, Duration.ofDays(1));
        }
        String date = plain.substring(0, clock.start()) + plain.substring(clock.end());
        List<LocalDate> dates = dates(date);
        try {
            return dates.isEmpty() && !date.isEmpty()
                    ? null
                    : new WrittenTime(dates, time(clock), zone(clock.group("zone")), precision(clock));
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** One for each date. A date alone stands for its first moment. */
    List<Instant> instants(ZoneId unlessWritten) {
        return dates.stream()
                .map(date -> date.atTime(time == null ? LocalTime.MIDNIGHT : time)
                        .atZone(zone == null ? unlessWritten : zone)
                        .toInstant())
                .toList();
    }

    private static List<LocalDate> dates(String text) {
        String words = text.replaceAll("[-/., ]+", " ").strip();
        // With dots, the day comes before the month.
        int readings = text.contains(".") ? 1 : 2;
        return DATES.stream()
                .flatMap(form -> date(words, form).stream())
                .distinct()
                .limit(readings)
                .toList();
    }

    private static Optional<LocalDate> date(String words, DateTimeFormatter form) {
        try {
            return Optional.of(LocalDate.parse(words, form));
        } catch (DateTimeException otherForm) {
            return Optional.empty();
        }
    }

    private static LocalTime time(Matcher clock) {
        int hour = Integer.parseInt(clock.group("hour"));
        String half = clock.group("half");
        return LocalTime.parse("00" + clock.group("rest").replace(',', '.'))
                .withHour(half == null || hour > 12 ? hour : hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0));
    }

    private static Duration precision(Matcher clock) {
        String[] parts = clock.group("rest").substring(1).split("[:.,]", -1);
        return switch (parts.length) {
            case 1 -> Duration.ofMinutes(1);
            case 2 -> Duration.ofSeconds(1);
            default -> Duration.ofNanos((long) Math.pow(10, 9 - parts[2].length()));
        };
    }

    /** Abbreviations such as CST stand for several zones, so only those of this host's zone are understood. */
    private static @Nullable ZoneId zone(@Nullable String name) {
        if (name == null) {
            return null;
        }
        TimeZone own = TimeZone.getDefault();
        for (boolean summer : new boolean[] {false, true}) {
            if (name.equalsIgnoreCase(own.getDisplayName(summer, TimeZone.SHORT, Locale.US))) {
                return ZoneOffset.ofTotalSeconds((own.getRawOffset() + (summer ? own.getDSTSavings() : 0)) / 1_000);
            }
        }
        return ZoneId.of(name.contains("/") ? name : name.toUpperCase(Locale.ROOT));
    }
}
