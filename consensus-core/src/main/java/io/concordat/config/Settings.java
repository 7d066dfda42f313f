package io.concordat.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of a cluster as text, by their dotted names. The component that owns a setting parses it and has the
 * default.
 */
public record Settings(SortedMap<String, String> values) {
    public static final Settings NONE = new Settings(Collections.emptySortedMap());

    public Settings {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public static Settings of(Map<String, String> values) {
        return new Settings(new TreeMap<>(values));
    }

    public String text(String key, String otherwise) {
        return values.getOrDefault(key, otherwise);
    }

    public long durationNanos(String key, String otherwise) {
        return Units.durationNanos(text(key, otherwise));
    }

    public long bytes(String key, String otherwise) {
        return Units.bytes(text(key, otherwise));
    }

    /** A whole number; throws {@link IllegalArgumentException} unless it is {@code least} to {@code most}. */
    public long number(String key, long otherwise, long least, long most) {
        String text = text(key, Long.toString(otherwise)).strip();
        try {
            long number = Long.parseLong(text);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " is a number, not '" + text + "'", e);
        }
        throw new IllegalArgumentException(key + " is at least " + least + " and at most " + most + ", not " + text);
    }

    public boolean flag(String key, boolean otherwise) {
        return switch (text(key, Boolean.toString(otherwise)).strip().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(key + " is true or false, not " + values.get(key));
        };
    }

    /** Durations as {@code 500ms}, {@code 30s}; bytes as {@code 64MiB}. */
    public static final class Units {
        private static final Pattern QUANTITY =
                Pattern.compile("(\\d{1,19}(?:\\.\\d{1,18})?|\\.\\d{1,18})\\s*(\\p{L}*)\\s*");
        private static final Pattern SIZE_UNIT = Pattern.compile("([kmgt])(|i|ib|b)");
        private static final String DURATION = "a duration such as 500ms, 30s, 5m or 14d";
        private static final String SIZE = "a size such as 64MiB";

        private Units() {}

        /**
         * Units ns, us, ms, s, m, h, d, or their names; also {@code 1.5s} and {@code 1m30s}. A number other than 0
         * without a unit is rejected, because it is ambiguous.
         */
        public static long durationNanos(String text) {
            String all = text.strip();
            if (all.equals("0")) {
                return 0;
            }
            Matcher part = QUANTITY.matcher(all);
            BigDecimal sum = BigDecimal.ZERO;
            int at = 0;
            do {
                // M may mean months.
                if (!part.region(at, all.length()).lookingAt() || part.group(2).equals("M")) {
                    throw bad(text, DURATION);
                }
                long factor =
                        switch (part.group(2).toLowerCase(Locale.ROOT)) {
                            case "ns" -> 1;
                            case "us", "µs", "μs" -> 1_000;
                            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1_000_000;
                            case "s", "sec", "secs", "second", "seconds" -> 1_000_000_000;
                            case "m", "min", "mins", "minute", "minutes" -> 60_000_000_000L;
                            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000_000_000L;
                            case "d", "day", "days" -> 86_400_000_000_000L;
                            default -> throw bad(text, DURATION);
                        };
                sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(factor)));
                at = part.end();
            } while (at < all.length());
            return whole(text, sum);
        }

        /**
         * Units B (or none), KiB, MiB, GiB, TiB, in any case; also {@code 1.5GiB}. {@code 1g} and {@code 1Gi} are one
         * GiB, as for the JVM and Kubernetes. kB, MB, GB and TB are powers of 1000.
         */
        public static long bytes(String text) {
            Matcher size = QUANTITY.matcher(text.strip().toLowerCase(Locale.ROOT));
            if (!size.matches()) {
                throw bad(text, SIZE);
            }
            BigDecimal number = new BigDecimal(size.group(1));
            if (size.group(2).matches("b?") && number.scale() == 0) {
                return whole(text, number);
            }
            Matcher unit = SIZE_UNIT.matcher(size.group(2));
            if (!unit.matches()) {
                throw bad(text, SIZE);
            }
            BigDecimal base = BigDecimal.valueOf(unit.group(2).equals("b") ? 1000 : 1024);
            return whole(text, number.multiply(base.pow("kmgt".indexOf(unit.group(1)) + 1)));
        }

        private static long whole(String text, BigDecimal value) {
            try {
                return value.setScale(0, RoundingMode.UP).longValueExact();
            } catch (ArithmeticException e) {
                throw new IllegalArgumentException(text + " is too large", e);
            }
        }

        private static IllegalArgumentException bad(String text, String expected) {
            return new IllegalArgumentException("'" + text + "' is not " + expected);
        }
    }
}
