package io.concordat.cli.internal.search;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads numbers as programs print them, and as people write them in the usual locales. */
final class WrittenNumber {
    private static final int MAX_CHARS = 100;
    private static final Pattern PLAIN = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,3})?");
    private static final Pattern POINT = Pattern.compile("[-+]?[1-9]\\d{0,2}([,_'’\\h]\\d{3})+(\\.\\d+)?");
    private static final Pattern COMMA = Pattern.compile("[-+]?(\\d+|\\d{1,3}([.\\h]\\d{3})+)(,\\d+)?");

    private WrittenNumber() {}

    /** None if {@code text} is no number, and two if its comma can have either meaning, as in 1,234. */
    static List<BigDecimal> readings(String text) {
        if (text.length() > MAX_CHARS) {
            return List.of();
        }
        String number = text.replace('−', '-').replaceAll("\\h?\\p{Sc}\\h?", "").strip();
        if (PLAIN.matcher(number).matches()) {
            return List.of(new BigDecimal(number));
        }
        List<BigDecimal> readings = new ArrayList<>();
        if (POINT.matcher(number).matches()) {
            readings.add(new BigDecimal(number.replaceAll("[^-\\d.]", "")));
        }
        if (COMMA.matcher(number).matches()) {
            readings.add(new BigDecimal(number.replaceAll("[^-\\d,]", "").replace(',', '.')));
        }
        return readings;
    }
}
