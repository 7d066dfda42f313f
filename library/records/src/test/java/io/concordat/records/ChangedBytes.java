package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.concordat.bytes.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Values of all supported types, and what a foreign or faulty encoder could make of their bytes. */
final class ChangedBytes {
    enum Colour {
        RED,
        GREEN
    }

    sealed interface Shape {}

    record Dot() implements Shape {}

    record Line(long a, String b) implements Shape {}

    enum Blank implements Shape {
        NONE
    }

    record Whole(byte a, short b, int c, long d) {}

    record Others(boolean a, char b, float c, double d) {}

    record Boxes(Byte a, Short b, Integer c, Long d, Boolean e, Character f, Float g, Double h) {}

    record Text(String a) {}

    record Count(long a) {}

    record Big(BigInteger a, BigDecimal b) {}

    record Scalars(Colour a, UUID b, Bytes c, Instant d) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Rows(byte[] a, int[] b, long[] c, double[] d, float[] e, char[] f, boolean[] g, String[] h, Text[] i) {}

    record Lists(List<String> a, List<Long> b, List<Shape> c, Collection<Integer> d) {}

    record Sets(Set<String> a, SortedSet<Long> b, EnumSet<Colour> c, SortedSet<String> d) {}

    record Maps(Map<String, Long> a, Map<Long, Text> b, SortedMap<Integer, String> c, EnumMap<Colour, String> d) {}

    record Keys(Map<UUID, Boolean> a, Map<Colour, Boolean> b, Map<BigDecimal, Boolean> c, Map<Byte, Boolean> d) {}

    record Optionals(Optional<String> a, OptionalLong b, Optional<Text> c) {}

    record Nested(Shape a, Shape b, Line c, Count d) {}

    record Untyped(Object a, Map<String, Object> b, Number c) {}

    record Annotated(@JsonProperty("a") long renamed, @JsonAlias("c") String b) {}

    static final class Bean {
        public long a = 3;
        public String b = "x";
        public List<Double> c = List.of(0.5);
    }

    private static final List<String> TEXTS = List.of(
            "",
            " ",
            "a",
            "1",
            " 1",
            "01",
            "+1",
            "-1",
            "200",
            "1.5",
            "1.",
            ".5",
            "1e3",
            "1f",
            "0x10",
            "true",
            "TRUE",
            "null",
            "NaN",
            "Infinity",
            "+INF",
            "RED",
            " RED",
            "Dot",
            "Long",
            "String",
            "AAAA",
            "99999999999999999999",
            "\u0661",
            "1-2-3-4-5",
            "AAAAAAAAAAAAAAAAAAAA-_",
            "AAAAAAAAAAAAAAAAAAAAAA==",
            "00000000-0000-0001-0000-00000000000A",
            "\ufeffa",
            "a\0");

    private static final String ITEMS =
            """
            00 01 20 1880 18ff 190100 198000 1a00010000 1a80000000 1affffffff 3a80000000 1b0000000000000001
            1b7fffffffffffffff 1b8000000000000000 3b7fffffffffffffff 3bffffffffffffffff f4 f5 f6 f7 f0 f820 f93e00
            f97c00 f97e00 f90001 f98000 fa3dcccccd fa4f000000 fb4000000000000000 fb3fb999999999999a
            fb7ff8000000000000 fb7fe0000000000000 fb44c52d02c7e14af6 40 4101 443f800000 483ff0000000000000
            5000000000000000010000000000000002 5f41014102ff 5fff 7f61616162ff 7fff 7f60ff 7f61c361a9ff 780161
            7b000000000000000161 64f16f206e 64f66e2061 63eda080 63e08080 62c080 61ff 62c328 61c3 80 8101 81f6
            816161 8180 9fff 9f01ff 82644c6f6e6701 8265466c6f617401 8266446f75626c6501 8266537472696e676161
            8163446f74 8263446f74f6 8263446f74a0 8363446f74a000 826454657874a0 8266436f6c6f757263524544 8201a0
            82f6a0 a0 bfff a1616101 a16161f6 a10101 a1416101 a1f501 a2616101616102 a2617a01617a02 c240 c24101
            c24180 c340 c34101 c34180 c249010000000000000000 c201 c25f4101ff c4820001 c48220c24180
            c4823a7fffffff01 c48219271001 c49f0001ff c48101 c5820001 c06161 c101 c1c24101 c2c14101 d81900 d9010280
            d9d9f701 d9d9f7a0 dbffffffffffffffff01 ff 1c""";

    private ChangedBytes() {}

    /** By declared type. */
    static Map<Class<?>, Object> values() {
        Map<Class<?>, Object> values = new LinkedHashMap<>();
        Text text = new Text("t");
        Line line = new Line(1, "l");
        values.put(Shape.class, line);
        List.of(
                        7L,
                        7,
                        "s",
                        true,
                        0.5,
                        Colour.GREEN,
                        new Whole((byte) 1, (short) -2, 300, 1L << 40),
                        new Others(true, 'c', 0.5f, 0.25),
                        new Boxes((byte) 1, (short) 2, 3, 4L, true, 'c', 0.5f, 0.25),
                        new Text("a\u00f1o \u20ac \ud83d\ude00 nuevo"),
                        new Count(5),
                        new Big(BigInteger.valueOf(-300), new BigDecimal("12.50")),
                        new Scalars(Colour.RED, new UUID(1, 2), Bytes.utf8("b"), Instant.EPOCH),
                        new Rows(
                                new byte[] {1},
                                new int[] {2},
                                new long[] {3},
                                new double[] {4},
                                new float[] {5},
                                new char[] {'c'},
                                new boolean[] {true},
                                new String[] {"s"},
                                new Text[] {text}),
                        new Lists(List.of("s"), List.of(1L), List.of(new Dot()), List.of(2)),
                        new Sets(
                                Set.of("s"),
                                new TreeSet<>(Set.of(1L)),
                                EnumSet.of(Colour.RED),
                                new TreeSet<>(Set.of("s"))),
                        new Maps(
                                Map.of("k", 1L),
                                Map.of(2L, text),
                                new TreeMap<>(Map.of(3, "v")),
                                new EnumMap<>(Map.of(Colour.RED, "v"))),
                        new Keys(
                                Map.of(new UUID(1, 2), true),
                                Map.of(Colour.RED, true),
                                Map.of(BigDecimal.TEN, true),
                                Map.of((byte) 1, true)),
                        new Optionals(Optional.of("s"), OptionalLong.of(1), Optional.of(text)),
                        new Nested(new Dot(), Blank.NONE, line, new Count(2)),
                        new Untyped(List.of(1), Map.of("k", "v"), 2),
                        new Annotated(1, "s"),
                        new Bean())
                .forEach(value -> values.put(value.getClass(), value));
        return values;
    }

    /** The bytes themselves; then cut, with a flipped bit, with an item replaced, and with an entry added to a map. */
    static List<Bytes> of(Bytes bytes) {
        List<Bytes> all = new ArrayList<>(List.of(bytes, Bytes.concat(bytes, bytes)));
        for (int at = 0; at < bytes.length(); at++) {
            all.add(bytes.slice(0, at));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                all.add(replace(bytes, at, at + 1, Bytes.wrap(new byte[] {(byte) (bytes.get(at) ^ (1 << bit))})));
            }
        }
        List<Bytes> items = new ArrayList<>();
        ITEMS.lines()
                .flatMap(line -> List.of(line.split(" ")).stream())
                .map(Bytes::fromHex)
                .forEach(items::add);
        TEXTS.stream().map(Bytes::utf8).map(ChangedBytes::text).forEach(items::add);
        changeItem(bytes, 0, items, all);
        if (bytes.get(0) == (byte) 0xbf) {
            // Other encoders count the entries of a map, and Jackson reads that with other code.
            int entries = 0;
            for (int at = 1; bytes.get(at) != -1; at = changeItem(bytes, at + 2, List.of(), new ArrayList<>())) {
                entries++;
            }
            Bytes head = Bytes.wrap(new byte[] {(byte) (0xa0 + entries)});
            changeItem(Bytes.concat(head, bytes.slice(1, bytes.length() - 2)), 0, items.subList(0, 1), all);
        }
        return all;
    }

    private static Bytes text(Bytes utf8) {
        int length = utf8.length();
        return Bytes.concat(
                Bytes.wrap(length < 24 ? new byte[] {(byte) (0x60 + length)} : new byte[] {0x78, (byte) length}), utf8);
    }

    /** Returns where the item ends. The samples have no length above 255. */
    private static int changeItem(Bytes bytes, int start, List<Bytes> items, List<Bytes> all) {
        int major = (bytes.get(start) & 0xff) >> 5;
        int info = bytes.get(start) & 31;
        int end = start + 1 + (info >= 24 && info <= 27 ? 1 << (info - 24) : 0);
        if (info == 31) {
            while (bytes.get(end) != -1) {
                end = changeItem(bytes, end, items, all);
            }
            for (String entry : List.of("616101", "61616178", "6161f6", "61636178", "617a01", "617aa1616180")) {
                all.add(replace(bytes, start + 1, start + 1, Bytes.fromHex(entry)));
                all.add(replace(bytes, end, end, Bytes.fromHex(entry)));
            }
            end++;
        } else if (major == 2 || major == 3) {
            end += info < 24 ? info : bytes.get(start + 1) & 0xff;
        } else if (major >= 4 && major <= 6) {
            for (int i = major == 6 ? 1 : info * (major - 3); i > 0; i--) {
                end = changeItem(bytes, end, items, all);
            }
        }
        for (Bytes item : items) {
            all.add(replace(bytes, start, end, item));
        }
        return end;
    }

    private static Bytes replace(Bytes bytes, int from, int to, Bytes by) {
        return Bytes.concat(bytes.slice(0, from), by, bytes.slice(to, bytes.length() - to));
    }
}
