package io.concordat.records;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Draws values of all supported kinds. Equal seeds give equal values, in collections that {@code layout} chooses. */
@SuppressWarnings("NonApiType") // Users declare such components.
final class RandomValues {
    enum Extra {
        MEAL,
        WIFI,
        LOUNGE {
            @Override
            public String toString() {
                return "lounge";
            }
        },
        PARKING,
        INSURANCE
    }

    sealed interface Value {}

    enum Mark implements Value {
        PLAIN,
        WITH_BODY {}
    }

    record Scalars(long l, Integer i, double d, Float f, boolean b, String s, UUID id, Bytes bytes) implements Value {
        public String getS() {
            return String.format(Locale.getDefault(), "%.2f", d);
        }
    }

    record Big(BigInteger integer, BigDecimal decimal, Set<BigDecimal> prices) implements Value {}

    record Times(Instant at, Duration time, Period period, LocalDate day, LocalTime clock, LocalDateTime local)
            implements Value {}

    record Zoned(ZonedDateTime at, OffsetDateTime offset, OffsetTime clock, Year year, YearMonth month, MonthDay day)
            implements Value {}

    record Maybe(
            Optional<Value> value, Optional<Optional<Long>> nested, List<Optional<String>> list, OptionalLong number)
            implements Value {}

    record Sets(Set<Extra> extras, Set<String> names, Set<Value> values, Set<Set<Extra>> nested, Set<Mark> marks)
            implements Value {}

    record Maps(
            Map<String, Value> values,
            HashMap<Extra, Long> extras,
            Map<ZoneId, Set<Instant>> zones,
            Map<Bytes, Map<LocalDate, DayOfWeek>> days)
            implements Value {}

    private final Random random;
    private final Random layout;

    /** Without nulls in collections, numbers that are not finite, and most distant times. */
    private final boolean ordinary;

    private RandomValues(long seed, long layout, boolean ordinary) {
        this.ordinary = ordinary;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.layout = new Random(seed + layout);
    }

    static Value of(long seed, long layout) {
        return (Value) new RandomValues(seed, layout, false).draw(Value.class, 0);
    }

    /** Three of four values are ordinary. */
    static <T> T of(Class<T> type, long seed) {
        return type.cast(new RandomValues(seed, 0, seed % 4 != 0).draw(type, 0));
    }

    /** The bytes of a value, and the order in which its decoded copy iterates. */
    static String describe(long seed, long layout) throws MalformedException {
        RecordCodec<Value> codec = RecordCodec.of(Value.class);
        Bytes bytes = codec.encode(of(seed, layout));
        return seed + " " + bytes.toHex() + " " + codec.decode(bytes).toString().hashCode();
    }

    public static void main(String[] args) throws MalformedException {
        for (int seed = 0; seed < Integer.parseInt(args[0]); seed++) {
            System.out.println(describe(seed, 1));
        }
    }

    private @Nullable Object orNull(Type type, int depth) {
        boolean primitive = type instanceof Class<?> plain && plain.isPrimitive();
        boolean optional = type.getTypeName().startsWith(Optional.class.getName());
        return !primitive && !(ordinary && optional) && random.nextInt(10) == 0 ? null : draw(type, depth);
    }

    private Object draw(Type type, int depth) {
        if (type instanceof ParameterizedType generic) {
            return container((Class<?>) generic.getRawType(), generic.getActualTypeArguments(), depth + 1);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return pick(List.of(plain.getEnumConstants()));
        }
        if (plain.isInterface() && plain.isSealed()) {
            return draw(pick(List.of(plain.getPermittedSubclasses())), depth);
        }
        if (!plain.isRecord()) {
            return scalar(plain);
        }
        try {
            return plain.getDeclaredConstructors()[0].newInstance(Arrays.stream(plain.getRecordComponents())
                    .map(each -> orNull(each.getGenericType(), depth))
                    .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The class of an enum is known only at run time.
    private Object container(Class<?> kind, Type[] parts, int depth) {
        int size = depth > 3 ? 0 : random.nextInt(ordinary && depth == 1 && random.nextInt(16) == 0 ? 30 : 5);
        if (kind == Optional.class) {
            return size < 2 ? Optional.empty() : Optional.of(draw(parts[0], depth));
        }
        Map<@Nullable Object, @Nullable Object> drawn = new LinkedHashMap<>();
        for (int i = 0; i < size; i++) {
            if (parts.length == 2) {
                drawn.put(draw(parts[0], depth), ordinary ? draw(parts[1], depth) : orNull(parts[1], depth));
            } else {
                boolean nulls = !ordinary && (kind == List.class || kind == Set.class);
                drawn.put(nulls ? orNull(parts[0], depth) : draw(parts[0], depth), null);
            }
        }
        List<@Nullable Object> keys = new ArrayList<>(drawn.keySet());
        if (kind == List.class) {
            return keys;
        }
        Collections.shuffle(keys, layout);
        if (kind == Set.class) {
            return layout.nextBoolean() || keys.contains(null)
                    ? pickLayout(new LinkedHashSet<>(keys), drawn.keySet())
                    : Set.copyOf(keys);
        }
        if (parts.length == 1) {
            Set<@Nullable Object> set = kind == EnumSet.class
                    ? EnumSet.noneOf((Class) parts[0])
                    : kind == HashSet.class ? new HashSet<>(64) : new TreeSet<>(Collections.reverseOrder());
            set.addAll(keys);
            return set;
        }
        Map<@Nullable Object, @Nullable Object> map = kind == EnumMap.class
                ? new EnumMap((Class) parts[0])
                : SortedMap.class.isAssignableFrom(kind)
                        ? new TreeMap<>(Collections.reverseOrder())
                        : kind == LinkedHashMap.class || layout.nextBoolean() ? new LinkedHashMap<>() : new HashMap<>();
        keys.forEach(key -> map.put(key, drawn.get(key)));
        return kind == Map.class && ordinary ? pickLayout(map, Map.copyOf(map)) : map;
    }

    private Object pickLayout(Object usual, Object other) {
        return ordinary && layout.nextBoolean() ? other : usual;
    }

    private Object scalar(Class<?> type) {
        long number = random.nextLong() >> random.nextInt(64);
        ZonedDateTime time = Instant.ofEpochSecond(
                        number >> (ordinary ? 24 : 10), pick(List.of(0, 1, 120_000, 500_000_000)))
                .atZone(ZoneId.of(pick(List.of("Z", "UTC", "GMT0", "-03:30", "UTC+01:00", "Asia/Tokyo"))));
        return switch (type.getSimpleName()) {
            case "long", "Long" -> number;
            case "int", "Integer" -> (int) number;
            case "short", "Short" -> (short) number;
            case "byte", "Byte" -> (byte) number;
            case "char", "Character" -> (char) number;
            case "double", "Double" ->
                ordinary
                        ? number / 7.0
                        : pick(List.of(
                                0.1, -0.0, Double.NEGATIVE_INFINITY, Double.longBitsToDouble(-1L - layout.nextInt(9))));
            case "float", "Float" ->
                ordinary
                        ? number / 7f
                        : pick(List.of(1.5f, Float.MAX_VALUE, Float.intBitsToFloat(-1 - layout.nextInt(9))));
            case "boolean", "Boolean" -> number > 0;
            case "byte[]" -> Arrays.copyOf(BigInteger.valueOf(number).toByteArray(), random.nextInt(30));
            case "OptionalInt" -> number % 3 == 0 ? OptionalInt.empty() : OptionalInt.of((int) number);
            case "OptionalDouble" -> number % 3 == 0 ? OptionalDouble.empty() : OptionalDouble.of(number / 7.0);
            case "String" ->
                pick(List.of("a", "I", "Aa", "BB", "ä\0", "東😀")).repeat(pick(List.of(0, 1, 1, 2, 30, 1_400)));
            case "UUID" -> new UUID(number, random.nextLong());
            case "Bytes" -> Bytes.wrap(BigInteger.valueOf(number).toByteArray());
            case "BigInteger" -> BigInteger.valueOf(number).pow(random.nextInt(6));
            case "BigDecimal" -> BigDecimal.valueOf(pick(List.of(1L, number))).setScale(random.nextInt(30));
            case "OptionalLong" -> number % 3 == 0 ? OptionalLong.empty() : OptionalLong.of(number);
            case "Instant" -> ordinary ? time.toInstant() : pick(List.of(time.toInstant(), Instant.MIN, Instant.MAX));
            case "Duration" ->
                Duration.ofSeconds(pick(List.of(number, -1L, -60L, Long.MIN_VALUE, Long.MAX_VALUE)), time.getNano());
            case "Period" -> Period.of((int) number, random.nextInt(30), -random.nextInt(3));
            case "LocalDate" -> time.toLocalDate();
            case "LocalTime" -> time.toLocalTime();
            case "LocalDateTime" -> time.toLocalDateTime();
            case "ZonedDateTime" -> time;
            case "OffsetDateTime" -> time.toOffsetDateTime();
            case "OffsetTime" -> time.toOffsetDateTime().toOffsetTime();
            case "Year" -> Year.from(time);
            case "YearMonth" -> YearMonth.from(time);
            case "MonthDay" -> MonthDay.from(time);
            case "ZoneOffset" -> time.getOffset();
            case "ZoneId" -> time.getZone();
            default -> throw new IllegalArgumentException(type.getName());
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
