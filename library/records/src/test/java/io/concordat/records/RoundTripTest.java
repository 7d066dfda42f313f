package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value comes back equal, or it is refused before any bytes exist. */
class RoundTripTest {
    @SuppressWarnings("unchecked")
    private static Bytes encode(Object value) {
        return RecordCodec.of((Class<Object>) value.getClass()).encode(value);
    }

    private static void comesBack(Object... values) {
        assertThat(values)
                .allSatisfy(value -> assertThat(RecordCodec.of(value.getClass()).decode(encode(value)))
                        .isEqualTo(value));
    }

    private static void refused(Object value, String... words) {
        assertThatIllegalArgumentException().isThrownBy(() -> encode(value)).withMessageContainingAll(words);
    }

    record Plain(long price) {}

    record Cents(long price) {
        public double getPrice() {
            return price / 100.0;
        }

        public boolean isBroken() {
            return List.of().get(0) == null;
        }

        @JsonProperty
        public Thread getOwner() {
            return Thread.currentThread();
        }
    }

    @Test
    void onlyComponentsAreWritten() {
        assertThat(encode(new Cents(4990))).isEqualTo(encode(new Plain(4990)));
        comesBack(new Cents(4990));
    }

    record Masked(String card) {
        @Override
        public String card() {
            return "****";
        }
    }

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Sparse(List<String> items) {}

    record Loose(Map<String, Object> map) {}

    record Some(Collection<String> some) {}

    @Test
    void whatThePlainFormWouldChangeComesBackToo() {
        comesBack(
                new Masked("1234"),
                new Sparse(List.of()),
                new Loose(Map.of("long", 1L, "int", 1, "minus", -1L)),
                new Some(Set.of("a", "b")));
    }

    sealed interface Request {}

    sealed interface Read extends Request {}

    sealed interface Write extends Request {}

    record Swap(int value) implements Read, Write {}

    enum Switch implements Write {
        ON {},
        OFF
    }

    record Script(List<Request> requests, Set<Switch> set, EnumSet<Switch> exact) {}

    @Test
    void casesOfNestedInterfacesAndEnumsWithBodiesComeBack() {
        EnumSet<Switch> all = EnumSet.allOf(Switch.class);
        comesBack(new Script(List.of(new Swap(1), Switch.ON), all, all));
        assertThat(encode(new Script(List.of(), all, all)))
                .isEqualTo(encode(new Script(List.of(), Set.copyOf(all), all)));
    }

    @Test
    void aComparatorDoesNotChangeTheBytes() {
        Map<String, Object> reverse = new TreeMap<>(Comparator.reverseOrder());
        reverse.putAll(Map.of("a", "1", "b", "2"));
        assertThat(encode(new Loose(reverse))).isEqualTo(encode(new Loose(Map.copyOf(reverse))));
    }

    record Weights(Map<Double, Long> map) {}

    @Test
    void aFloatingPointKeyHasTheSameDigitsInEveryJdk() {
        Weights weights = new Weights(Map.of(Double.valueOf("2e23"), 1L, Double.NaN, 2L, -0.0, 3L));
        assertThat(encode(weights).toUtf8()).contains("2.0E23");
        comesBack(weights);
    }

    interface Earlier {
        record Swap(int value) {}

        enum Switch {
            ON
        }
    }

    @Test
    void aTypeMayJoinAndLeaveASealedInterface() throws MalformedException {
        assertThat(RecordCodec.of(Swap.class).decode(encode(new Earlier.Swap(1))))
                .isEqualTo(new Swap(1));
        assertThat(RecordCodec.of(Earlier.Swap.class).decode(encode(new Swap(1))))
                .isEqualTo(new Earlier.Swap(1));
        assertThat(RecordCodec.of(Switch.class).decode(encode(Earlier.Switch.ON)))
                .isEqualTo(Switch.ON);
        assertThat(RecordCodec.of(Earlier.Switch.class)
                        .decode(RecordCodec.of(Switch.class).encode(Switch.ON)))
                .isEqualTo(Earlier.Switch.ON);
        assertThatThrownBy(() -> RecordCodec.of(Plain.class).decode(encode(new Swap(1))))
                .isInstanceOf(MalformedException.class);
    }

    record Extended(Optional<String> note, @Nullable Boolean frozen, long price) {}

    @Test
    void aNewComponentThatIsNullOrEmptyChangesNoBytes() {
        Extended extended = new Extended(Optional.empty(), null, 5);
        assertThat(encode(extended)).isEqualTo(encode(new Plain(5)));
        comesBack(extended);
    }

    interface Open {}

    record Drawing(List<Optional<Open>> shapes) {}

    sealed interface Order {}

    record Draw(Drawing drawing) implements Order {}

    record Name(String text) {}

    record ByRecord(Map<Plain, Long> map) {}

    record ByName(Map<Name, Long> map) {}

    record Ranking(SortedSet<Name> names) {}

    record Flags(BitSet bits) {}

    record Task(Runnable work) {}

    record Failure(Exception cause) {}

    static final class Point {
        public final int sum;

        Point(int x, int y) {
            sum = x + y;
        }
    }

    record Place(Point point) {}

    @Test
    void anUnreadableTypeIsRefusedWithItsComponent() {
        Map<Class<?>, String> components = Map.of(
                Order.class,
                "Order.Draw.drawing.shapes",
                ByRecord.class,
                "ByRecord.map",
                ByName.class,
                "ByName.map",
                Ranking.class,
                "Ranking.names",
                Flags.class,
                "Flags.bits",
                Task.class,
                "Task.work",
                Failure.class,
                "Failure.cause",
                Place.class,
                "Place.point");
        components.forEach((type, path) -> assertThatIllegalArgumentException()
                .as(path)
                .isThrownBy(() -> RecordCodec.of(type))
                .withMessageContaining(path));
    }

    record Money(BigDecimal amount) {}

    record Doubled(int value) {
        Doubled {
            value *= 2;
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void anUnreadableValueIsRefusedWithItsComponent() {
        refused(new Money(new BigDecimal("1.0001").pow(365)), "Money.amount", "exponent");
        refused(new Money(BigDecimal.TEN.pow(3_000)), "Money.amount", "1000 bytes");
        refused(new Loose(Map.of("k".repeat(60_000), "v")), "Loose.map", "50000");
        refused(new Loose(Map.of("key", new Plain(1))), "Loose.map[key]", "declare its exact type");
        refused(new Loose(Collections.singletonMap(null, "v")), "Loose.map", "null as a key");
        refused(new Name("a\ud83d"), "Name.text");
        refused(new Doubled(1), "Doubled.value");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordCodec.of(String.class).encode(null));
    }

    record Chain(@Nullable Chain next) {}

    record Tree(int id, Set<Tree> children) {}

    @Test
    void depthIsLimitedAndDoesNotOverflowTheStack() throws Exception {
        Chain chain = new Chain(null);
        Tree tree = new Tree(0, Set.of());
        for (int level = 1; level < 1_000; level++) {
            chain = new Chain(chain);
            tree = level < 100 ? new Tree(level, Set.of(tree, new Tree(-1, Set.of()))) : tree;
        }
        for (Object deep : List.of(chain, tree)) {
            Bytes bytes = encode(deep);
            assertThat(encode(RecordCodec.of(deep.getClass()).decode(bytes))).isEqualTo(bytes);
        }
        assertThatThrownBy(() -> RecordCodec.of(Money.class).decode(Bytes.fromHex("c48200".repeat(50_000))))
                .hasMessageContaining("not integers");
        refused(new Chain(chain), "1000 levels");
        assertThatThrownBy(() -> RecordCodec.of(Chain.class).decode(Bytes.fromHex("bf646e657874".repeat(50_000))))
                .hasMessageContaining("1000 levels");
    }

    record Range(Double most, List<Double> others, Optional<Double> least, Float ratio) {}

    @Test
    void boxedNumbersMayBeInfiniteOrNaN() {
        for (double value : new double[] {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY}) {
            comesBack(
                    value,
                    new Range(value, List.of(value, 1.0), Optional.of(value), (float) value),
                    new Loose(Map.of("a", value)));
        }
    }

    record Folder(Path path) {}

    @Test
    void theBytesOfAPathDoNotDependOnTheFileSystem(@TempDir Path parent) throws IOException {
        Folder folder = new Folder(parent.resolve("new"));
        Bytes before = encode(folder);
        Files.createDirectory(folder.path());
        assertThat(encode(folder)).isEqualTo(before);
        comesBack(folder, new Folder(parent.getRoot()));
    }
}
