package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.concordat.bytes.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Values whose bytes are stored in released-0.1.txt. Run with that release, {@link #main} prints the file. */
@SuppressWarnings({"ArrayRecordComponent", "NonApiType", "JavaUtilDate"}) // Users' records have such components.
final class ReleasedValues {
    private ReleasedValues() {}

    enum Colour {
        RED,
        GREEN,
        BLUE
    }

    sealed interface Reply {}

    enum Refusal implements Reply {
        NO,
        NEVER
    }

    record Account(long cents) implements Reply {}

    record Nothing() implements Reply {}

    record Replies(Reply one, Account exact, List<Reply> list, Map<String, Reply> map, Refusal refusal) {}

    record Primitives(long z, int a, short s, byte b, char c, boolean isPaid, double eMail, float URL) {}

    record Boxed(Long l, Integer i, Double d, Float f, Short s, Character c, Boolean b, @Nullable String none) {}

    record Numbers(List<BigInteger> integers, List<BigDecimal> decimals, List<Long> longs) {}

    record Keys(Map<Long, String> longs, Map<UUID, Long> ids, Map<Colour, Integer> colours, Map<String, Double> text) {}

    record Rows(byte[] bytes, long[] longs, double[] doubles, float[] floats, String[] texts, Reply[] replies) {}

    record Ordered(SortedSet<String> sorted, EnumSet<Colour> colours, LinkedHashSet<String> linked, Set<Long> one) {}

    record OfJdk(UUID id, Date date, URI uri, Currency currency, Locale locale, ByteBuffer buffer) {}

    record Loose(Map<String, Object> map, Object any, Number number, Collection<String> some) {}

    record Box<T>(T value) {}

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    record Generic(Box<Account> box, Result<Long> result, List<Box<Long>> boxes) {}

    @JsonPropertyOrder({"z", "n"})
    record Renamed(@JsonProperty("n") String name, @JsonAlias("y") int z) {
        @JsonIgnore
        public boolean isEmpty() {
            return name.isEmpty();
        }
    }

    record PartlyRenamed(int z, @JsonProperty("m") int a, int b) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Styled(int seatRow, int zero, @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal netPrice) {}

    record Id(String text) implements Comparable<Id> {
        @JsonCreator
        static Id parse(String text) {
            return new Id(text);
        }

        @JsonValue
        String print() {
            return text;
        }

        @Override
        public int compareTo(Id other) {
            return other.text.compareTo(text);
        }
    }

    record Ids(Id id, Map<Id, Long> byId, SortedSet<Id> sorted) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    interface Shape {
        String getKind();
    }

    record Circle(int radius) implements Shape {
        @Override
        public String getKind() {
            return "circle";
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface ByClass {}

    record Square(int side) implements ByClass {}

    interface Open {}

    record Only(int n) implements Open {}

    record Drawing(Shape shape, ByClass other, @JsonDeserialize(as = Only.class) Open open) {}

    static final class Bean {
        public int count = 3;
        private String name = "";

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }
    }

    record Cart(List<String> items) {
        public List<String> getAll() {
            return items;
        }

        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    record Tags(Set<String> tags) {}

    record Sample<T>(Class<T> type, T value) {
        Bytes encode() {
            return RecordCodec.of(type).encode(value);
        }

        String name() {
            return type.getSimpleName();
        }
    }

    static List<Sample<?>> plain() {
        Bean bean = new Bean();
        bean.setName("ann");
        Account account = new Account(5);
        BigInteger large = BigInteger.TWO.pow(71);
        return List.of(
                new Sample<>(String.class, "ä東😀"),
                new Sample<>(Long.class, 5L),
                new Sample<>(long.class, 5L),
                new Sample<>(Integer.class, -7),
                new Sample<>(Boolean.class, true),
                new Sample<>(BigInteger.class, BigInteger.valueOf(-1)),
                new Sample<>(Colour.class, Colour.BLUE),
                new Sample<>(List.class, List.of("a", 1, 1L << 40)),
                new Sample<>(Box.class, new Box<>("a")),
                new Sample<>(Reply.class, Refusal.NO),
                new Sample<>(Account.class, account),
                new Sample<>(
                        Replies.class,
                        new Replies(
                                new Nothing(),
                                account,
                                List.of(account, Refusal.NO),
                                Map.of("a", account),
                                Refusal.NEVER)),
                new Sample<>(
                        Primitives.class,
                        new Primitives(Long.MIN_VALUE, 0, (short) -3, (byte) -1, 'ß', false, Double.NaN, -0f)),
                new Sample<>(Boxed.class, new Boxed(1L, 2, 3.0, 4f, (short) 5, 'c', true, null)),
                new Sample<>(
                        Numbers.class,
                        new Numbers(
                                List.of(large, large.negate(), BigInteger.ZERO),
                                List.of(new BigDecimal("49.90"), new BigDecimal(large.negate(), 3)),
                                List.of(3_000_000_000L))),
                new Sample<>(
                        Keys.class,
                        new Keys(
                                Map.of(-1L, "a", 10L, "b", 9L, "c"),
                                Map.of(new UUID(-1, 2), 1L, new UUID(1, 2), 2L),
                                Map.of(Colour.BLUE, 1, Colour.RED, 2),
                                Map.of("b", 0.1, "aa", 1.9999999999999998E23, "", 0.0))),
                new Sample<>(
                        Rows.class,
                        new Rows(
                                new byte[] {1},
                                new long[] {2},
                                new double[] {3},
                                new float[] {4},
                                new String[] {"5"},
                                new Reply[] {account})),
                new Sample<>(
                        Ordered.class,
                        new Ordered(
                                new TreeSet<>(List.of("b", "aa")),
                                EnumSet.allOf(Colour.class),
                                new LinkedHashSet<>(List.of("z", "a")),
                                Set.of(1L))),
                new Sample<>(
                        OfJdk.class,
                        new OfJdk(
                                new UUID(1, 2),
                                new Date(5),
                                URI.create("a:b"),
                                Currency.getInstance("EUR"),
                                Locale.GERMANY,
                                ByteBuffer.wrap(new byte[] {1}))),
                new Sample<>(
                        Loose.class,
                        new Loose(
                                Map.of("a", 1, "b", List.of("x", true), "c", Map.of("d", 0.5)),
                                "any",
                                7,
                                List.of("b", "a"))),
                new Sample<>(Generic.class, new Generic(new Box<>(account), new Ok<>(1L), List.of(new Box<>(2L)))),
                new Sample<>(PartlyRenamed.class, new PartlyRenamed(1, 2, 3)),
                new Sample<>(Styled.class, new Styled(1, 0, BigDecimal.TEN)),
                new Sample<>(Renamed.class, new Renamed("a", 1)),
                new Sample<>(
                        Ids.class,
                        new Ids(
                                new Id("a"),
                                Map.of(new Id("a"), 1L, new Id("b"), 2L),
                                new TreeSet<>(List.of(new Id("a"), new Id("b"))))),
                new Sample<>(Drawing.class, new Drawing(new Circle(1), new Square(2), new Only(3))),
                new Sample<>(Bean.class, bean));
    }

    /** The release wrote getters, and sets in any order. */
    static List<Sample<?>> writtenOtherwiseNow() {
        return List.of(
                new Sample<>(Cart.class, new Cart(List.of("a"))),
                new Sample<>(Tags.class, new Tags(new LinkedHashSet<>(List.of("pear", "apple", "fig", "kiwi")))));
    }

    public static void main(String[] args) {
        Stream.concat(plain().stream(), writtenOtherwiseNow().stream())
                .forEach(sample ->
                        System.out.println(sample.name() + " " + sample.encode().toHex()));
    }
}
