package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.records.RandomValues.Extra;
import io.concordat.records.internal.quick.QuickCodec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever the shortcut answers, Jackson answers too. */
class QuickCodecTest {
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

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void randomValuesGetTheSameBytesAndChangedBytesTheSameValues(String version) throws MalformedException {
        RecordCodec<Request> general = RecordCodec.of(Request.class).asOf(version);
        QuickCodec quick = quick(Request.class, new MachineVersion(version));
        Random random = new Random(1);
        int written = 0;
        int read = 0;
        for (int seed = 0; seed < 1_500; seed++) {
            Request value = RandomValues.of(Request.class, seed);
            Bytes bytes = quick.encode(value);
            if (bytes != null) {
                written++;
                assertThat(bytes).as("%s", value).isEqualTo(general.encodeWithJackson(value));
                for (int i = 0; i < 20; i++) {
                    byte[] changed = bytes.toArray();
                    changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
                    read += assertSameValue(quick, general, Bytes.wrap(changed));
                }
            }
        }
        assertThat(written).isGreaterThan(500);
        assertThat(read).isGreaterThan(1_000);
    }

    @Test
    void itemsOfOtherTypesGetTheSameValues() throws MalformedException {
        for (Object value : List.of(
                7L,
                7,
                "s",
                true,
                0.5,
                Extra.MEAL,
                new Transfer("a", "b", 1),
                new Scalars(1, 0.5, true, new UUID(1, 2), Bytes.utf8("b"), Instant.EPOCH, Extra.WIFI),
                new Nested(
                        List.of(new Nothing()),
                        List.of(List.of(1L)),
                        List.of("w"),
                        null,
                        Signal.START,
                        new Wrapper("v")))) {
            QuickCodec quick = quick(value.getClass(), MachineVersion.NEWEST);
            for (Bytes changed : ChangedBytes.of(quick.encode(value))) {
                assertSameValue(quick, RecordCodec.of(value.getClass()), changed);
            }
        }
    }

    @Test
    void numbersAndTextsAtEveryBoundaryGetTheSameBytes() {
        for (int bit = 0; bit < Long.SIZE; bit++) {
            for (long number : List.of((long) bit, 1L << bit, (1L << bit) - 1)) {
                assertSameBytes(Long.class, number);
                assertSameBytes(Long.class, ~number);
                assertSameBytes(Integer.class, (int) number);
            }
        }
        for (int length : List.of(0, 7, 8, 23, 24, 85, 86, 255, 256, 3_996)) {
            assertSameBytes(String.class, "a".repeat(length));
            assertSameBytes(String.class, "\u20ac".repeat(length));
        }
    }

    private static <T> void assertSameBytes(Class<T> type, T value) {
        assertThat(quick(type, MachineVersion.NEWEST).encode(value))
                .isEqualTo(RecordCodec.of(type).encodeWithJackson(value));
    }

    /** Returns 1 if the shortcut has read the bytes. */
    private static int assertSameValue(QuickCodec quick, RecordCodec<?> general, Bytes bytes)
            throws MalformedException {
        Object value = quick.decode(bytes);
        if (value == null) {
            return 0;
        }
        assertThat(value).as("%s", bytes).isEqualTo(general.decodeWithJackson(bytes));
        return 1;
    }

    private static QuickCodec quick(Class<?> type, MachineVersion version) {
        return new QuickCodec(new Shapes(version).of(type));
    }
}
