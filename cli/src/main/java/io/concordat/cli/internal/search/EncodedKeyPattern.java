package io.concordat.cli.internal.search;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.RecordKeyCodec;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds components in a key whose codec is not at hand. A key holds no types, so each term is encoded as every type
 * that it could be, in both sort orders. This can find too much, and cannot find the name of an enum's constant.
 */
final class EncodedKeyPattern {
    /** The fewest digits that count as part of a UUID. Fewer digits are more likely a number or a word. */
    private static final int FEWEST_DIGITS = 6;

    /** Keeps "contract" from matching the end of a leading "subcontract". */
    private static final String NOT_AFTER_LETTERS = "(?<!^[\\x21-\\x7f]{1,64})";

    /** Eight bytes are one long, unless the fifth begins a second int, or the last ends a text. */
    private static final String NOT_A_LONG = "(?!^.{4}(?![\\x7f\\x80]|[\\x21-\\x7f]{3}\\x00).{4}\\z)";

    /** Over a text with one character for each byte. */
    private final Pattern pattern;

    EncodedKeyPattern(List<SearchTerm> terms, KeyMatch match) {
        StringBuilder regex = new StringBuilder(match == KeyMatch.PREFIX ? "^" : "");
        for (int at = 0; at < terms.size(); at++) {
            Map.Entry<String, SearchTerm> field = terms.get(at).field;
            boolean open = match != KeyMatch.COMPONENTS && at == terms.size() - 1;
            String start = match == KeyMatch.COMPONENTS ? NOT_AFTER_LETTERS : "";
            List<String> forms = new ArrayList<>();
            for (SearchTerm term : field == null ? List.of(terms.get(at)) : List.of(terms.get(at), field.getValue())) {
                for (int mask : new int[] {0, 0xff}) {
                    texts(term, mask)
                            .forEach(
                                    text -> forms.add("(?=" + text + ")" + start + text + (open ? "" : literal(mask))));
                    scalars(term, open, terms.size() > 1)
                            .forEach(bytes -> forms.add(scalar(bytes, mask, terms.size() > 1)));
                }
            }
            regex.append(anyOf(forms.stream()));
        }
        if (terms.size() == 1) {
            // A machine without typed maps usually writes a number as it is.
            wholeNumbers(terms.get(0)).forEach(number -> regex.append("|^")
                    .append(literal(new ByteWriter(Long.BYTES).u64(number).toBytes(), 0))
                    .append("\\z"));
        }
        this.pattern = Pattern.compile(regex.toString(), Pattern.DOTALL);
    }

    boolean matches(Bytes key) {
        return pattern.matcher(new String(key.toArray(), StandardCharsets.ISO_8859_1))
                .find();
    }

    /** Without the byte that ends a text. */
    private static Stream<String> texts(SearchTerm term, int mask) {
        return term.spellings.stream()
                .flatMap(text -> Stream.of(
                        text,
                        Normalizer.normalize(text, Normalizer.Form.NFC),
                        Normalizer.normalize(text, Normalizer.Form.NFD)))
                .distinct()
                .map(text -> text.chars()
                        .mapToObj(each -> character((char) each, term.ignoreCase || term.isUuid(), mask))
                        .collect(Collectors.joining()));
    }

    private static String character(char typed, boolean ignoreCase, int mask) {
        return anyOf((ignoreCase
                        ? Stream.of(typed, Character.toLowerCase(typed), Character.toUpperCase(typed))
                        : Stream.of(typed))
                .map(each -> encoded(String.class, each.toString()))
                .map(text -> literal(text.slice(0, text.length() - 1), mask)));
    }

    /** {@code withNeighbours}: other terms fix the place. Without them, one or two bytes would match by chance. */
    private static List<Bytes> scalars(SearchTerm term, boolean open, boolean withNeighbours) {
        List<Bytes> forms = new ArrayList<>();
        term.dates.forEach(date -> forms.add(encoded(LocalDate.class, date)));
        term.instants.forEach(instant -> forms.add(encoded(Instant.class, instant)));
        for (BigDecimal number : term.numbers) {
            forms.add(encoded(Double.class, number.doubleValue()));
            forms.add(encoded(Float.class, number.floatValue()));
        }
        wholeNumbers(term).forEach(number -> {
            forms.add(encoded(Long.class, number));
            if (number == number.intValue()) {
                forms.add(encoded(Integer.class, number.intValue()));
            }
            if (withNeighbours && number == number.shortValue()) {
                forms.add(encoded(Short.class, number.shortValue()));
            }
        });
        Stream.of(false, true)
                .filter(flag -> withNeighbours && term.is(flag))
                .forEach(flag -> forms.add(encoded(Boolean.class, flag)));
        int digits = term.hexDigits.length();
        if (term.isUuid() || (open && digits >= FEWEST_DIGITS && digits < 32)) {
            Bytes padded = Bytes.fromHex(term.hexDigits + "0".repeat(32 - digits));
            forms.add(encoded(UUID.class, new UUID(padded.u64(0), padded.u64(Long.BYTES)))
                    .slice(0, digits / 2));
        }
        return forms;
    }

    private static Stream<Long> wholeNumbers(SearchTerm term) {
        return term.numbers.stream()
                .filter(number -> number.compareTo(BigDecimal.valueOf(number.longValue())) == 0)
                .map(BigDecimal::longValue);
    }

    private static String scalar(Bytes bytes, int mask, boolean withNeighbours) {
        String literal = literal(bytes, mask);
        if (withNeighbours) {
            return literal;
        }
        // A descending 42 has the bytes of -43. Only components descend, so a whole key is taken as ascending.
        String notWhole = mask == 0 ? "" : "(?!^" + literal + "\\z)";
        // The narrow forms of 0 and -1 are the beginning of every small long.
        boolean beginsLongs = bytes.toHex().matches("80(00){0,3}|7f(ff){0,3}");
        return notWhole
                + (bytes.length() < Long.BYTES ? NOT_A_LONG : "")
                + literal
                + (beginsLongs ? "(?![\\x00\\xff])" : "");
    }

    private static <T> Bytes encoded(Class<T> type, T value) {
        return RecordKeyCodec.of(type).encode(value);
    }

    private static String literal(Bytes bytes, int mask) {
        return IntStream.range(0, bytes.length())
                .mapToObj(at -> literal(bytes.get(at) ^ mask))
                .collect(Collectors.joining());
    }

    private static String literal(int oneByte) {
        return "\\x" + HexFormat.of().toHexDigits((byte) oneByte);
    }

    private static String anyOf(Stream<String> forms) {
        return forms.distinct().collect(Collectors.joining("|", "(?:", ")"));
    }
}
