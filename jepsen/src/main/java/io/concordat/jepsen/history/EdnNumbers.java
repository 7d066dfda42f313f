package io.concordat.jepsen.history;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The numbers that Clojure prints. Numbers that are equal in Clojure become equal objects. */
final class EdnNumbers {
    private static final Pattern INTEGER = Pattern.compile("([+-]?[0-9]++)N?");
    private static final Pattern HEXADECIMAL = Pattern.compile("([+-]?)0[xX]([0-9a-fA-F]++)N?");
    private static final Pattern RATIO = Pattern.compile("([+-]?[0-9]++)/0*+([0-9]++)");

    private EdnNumbers() {}

    /** In lowest terms, with a denominator above 1. */
    private record Ratio(BigInteger numerator, BigInteger denominator) {
        @Override
        public String toString() {
            return numerator + "/" + denominator;
        }
    }

    /** Null when the text is not a number. */
    static @Nullable Object parse(String text) {
        Matcher match = INTEGER.matcher(text);
        if (match.matches()) {
            return integer(new BigInteger(match.group(1)));
        }
        if (match.usePattern(HEXADECIMAL).matches()) {
            return integer(new BigInteger(match.group(1) + match.group(2), 16));
        }
        if (match.usePattern(RATIO).matches()) {
            return ratio(new BigInteger(match.group(1)), new BigInteger(match.group(2)));
        }
        try {
            return text.endsWith("M")
                    ? new BigDecimal(text.substring(0, text.length() - 1)).stripTrailingZeros()
                    // In Clojure -0.0 equals 0.0, and adding 0.0 makes it so here.
                    : Double.valueOf(Double.parseDouble(text) + 0.0);
        } catch (NumberFormatException | ArithmeticException e) {
            return null;
        }
    }

    static Object integer(BigInteger value) {
        return value.bitLength() < Long.SIZE ? Long.valueOf(value.longValue()) : value;
    }

    private static Object ratio(BigInteger numerator, BigInteger denominator) {
        BigInteger common = numerator.gcd(denominator);
        return common.equals(denominator)
                ? integer(numerator.divide(common))
                : new Ratio(numerator.divide(common), denominator.divide(common));
    }
}
