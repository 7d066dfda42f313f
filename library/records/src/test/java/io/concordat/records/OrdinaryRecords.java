package io.concordat.records;

import io.concordat.bytes.Bytes;
import io.concordat.records.RandomValues.Extra;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Records with all the types that the shortcut past Jackson takes. */
@SuppressWarnings({"NonApiType", "ArrayRecordComponent"}) // Users declare such components.
final class OrdinaryRecords {
    private OrdinaryRecords() {}

    sealed interface Request {}

    sealed interface Query extends Request {}

    record Nothing() implements Query {}

    enum Signal implements Query {
        START,
        STOP {},
        @Since("2")
        PAUSE
    }

    record Transfer(String to, String from, long amount) implements Request {}

    record Names(long zz, long aB, long ab, long URL, boolean isOpen, long getCount, long _x) implements Request {}

    record Scalars(Integer i, double d, boolean b, UUID id, Bytes bytes, Instant at, Extra extra) implements Request {}

    record Nested(
            List<Request> all, List<List<Long>> rows, List<String> words, Transfer one, Signal signal, Wrapper plain)
            implements Request {}

    record Wrapper(String value) {}

    record Partly(long number, Optional<Long> other) implements Request {}

    record Grown(long number, @Since("2") String note) implements Request {}

    @Since("2")
    record Later(long number) implements Request {}

    record Changing(long number) implements Request {
        Changing {
            number = number % 2 == 0 ? number / 2 : number;
        }
    }

    record Masking(long number) implements Request {
        @Override
        public long number() {
            return Math.max(0, number);
        }
    }

    record Primitives(byte a, short b, int c, char d, float e, byte[] f) implements Request {}

    record Boxes(Byte a, Short b, Long c, Character d, Float e, Double f, Boolean g) implements Request {}

    record Money(BigDecimal amount, BigInteger units, List<BigDecimal> parts) implements Request {}

    record Times(Instant a, LocalDate b, LocalTime c, LocalDateTime d, OffsetDateTime e) implements Request {}

    record Spans(Duration a, Period b, Year c, YearMonth d, MonthDay e, DayOfWeek f, Month g) implements Request {}

    record Zones(ZonedDateTime a, OffsetTime b, ZoneId c, ZoneOffset d) implements Request {}

    record Optionals(Optional<String> a, OptionalInt b, OptionalLong c, OptionalDouble d, Optional<Float> e)
            implements Request {}

    record InOptionals(Optional<Request> a, Optional<Optional<Transfer>> b, Optional<List<Query>> c)
            implements Request {}

    record AroundOptionals(List<Optional<Transfer>> a, Map<Long, Optional<Query>> b, Optional<Set<Long>> c)
            implements Request {}

    record Hashed(Set<String> a, Set<Long> b, HashSet<UUID> c, Set<Character> d, Set<Double> e, Set<Byte> f)
            implements Request {}

    record Linked(Set<Extra> a, HashSet<LocalDate> b, Set<Bytes> c, Set<OffsetDateTime> d, Set<DayOfWeek> e)
            implements Request {}

    record Prices(Set<BigDecimal> a, Set<BigInteger> b, SortedSet<BigDecimal> c) implements Request {}

    record Sorted(SortedSet<String> a, NavigableSet<Integer> b, TreeSet<Instant> c, EnumSet<Extra> d)
            implements Request {}

    record Maps(Map<String, String> a, HashMap<Long, Long> b, HashMap<Extra, Float> c, Map<Integer, byte[]> d)
            implements Request {}

    record SortedMaps(SortedMap<UUID, Long> a, NavigableMap<Bytes, Byte> b, TreeMap<Instant, Extra> c)
            implements Request {}

    record OtherMaps(EnumMap<Extra, Transfer> a, LinkedHashMap<LocalDate, BigDecimal> b, Map<Signal, Double> c)
            implements Request {}

    record Keys(Map<Short, Long> a, Map<Byte, Long> b, Map<Boolean, Long> c, Map<Character, Long> d, Map<Month, Long> e)
            implements Request {}

    record InMaps(Map<Long, Request> a, Map<Extra, List<Transfer>> b, List<Map<Year, Set<Extra>>> c)
            implements Request {}

    record OneMap(Map<String, Long> value) implements Request {}

    record OneDecimal(BigDecimal value) implements Request {}

    record Scrambling(byte[] content) implements Request {
        Scrambling {
            if (content != null && content.length > 15) {
                content[0]++;
            }
        }
    }

    record Appending(List<Long> numbers) implements Request {
        Appending {
            if (numbers != null && numbers.size() > 2) {
                numbers.add(0L);
            }
        }
    }

    /** All that a machine can observe of a value: contents, classes and orders. */
    static String describe(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        List<@Nullable Object> parts = new ArrayList<>();
        if (value instanceof Collection<?> elements) {
            parts.addAll(elements);
        } else if (value instanceof Map<?, ?> map) {
            parts.addAll(map.keySet());
            parts.addAll(map.values());
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(parts::add);
        } else if (value instanceof Record) {
            for (Field field : Classes.valueFields(value.getClass())) {
                try {
                    parts.add(field.get(value));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        } else {
            return value.getClass().getSimpleName() + " "
                    + (value instanceof byte[] array ? Arrays.toString(array) : value);
        }
        return value.getClass().getSimpleName()
                + parts.stream().map(OrdinaryRecords::describe).toList();
    }
}
