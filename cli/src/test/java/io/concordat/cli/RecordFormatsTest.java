package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.Query;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.diagnosis.RecordFormats;
import io.concordat.engine.internal.execution.diagnosis.RecordFormats.OpenedMap;
import io.concordat.records.Descending;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.Since;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes of keys and values pass the check of records. */
@SuppressWarnings("SameNameButDifferent") // A record keeps its name from release to release.
class RecordFormatsTest {
    enum Size {
        S,
        M
    }

    enum MoreSizes {
        SMALL,
        M,
        L
    }

    enum ShiftedSizes {
        XS,
        S,
        M
    }

    enum OneSize {
        S
    }

    enum LowerCase {
        @JsonProperty("s")
        S,
        M
    }

    enum Aliased {
        @JsonAlias("S")
        SMALL,
        M
    }

    enum AliasedTwice {
        @JsonAlias({"S", "s"})
        SMALL,
        @JsonAlias("M")
        MEDIUM
    }

    record Shelf(String category, String sku, Size size, int row) {}

    record RenamedShelf(String kind, String sku, MoreSizes fit, Integer row) {}

    record Reversed(@Descending String category, String sku, Size size, int row) {}

    record Swapped(String sku, String category, Size size, int row) {}

    record Shifted(String category, String sku, ShiftedSizes size, int row) {}

    record Fewer(String category, String sku, OneSize size, int row) {}

    record Wider(String category, String sku, Size size, long row) {}

    record Shorter(String category, String sku, Size size) {}

    record Item(int count, Set<Size> sizes, Map<String, int[]> rows) {}

    record Widened(Long count, List<ShiftedSizes> sizes, SortedMap<String, List<Long>> rows) {}

    record Narrowed(short count, Set<Size> sizes, Map<String, int[]> rows) {}

    record Wrapped(Optional<Integer> count, Set<Size> sizes, Map<String, int[]> rows) {}

    record Single(int count, Size sizes, Map<String, int[]> rows) {}

    record OtherKeys(int count, Set<Size> sizes, Map<Long, int[]> rows) {}

    interface Payment {
        enum Status {
            PAID,
            CANCELLED
        }
    }

    interface First {
        enum Status {
            PACKED,
            SENT,
            CANCELLED
        }

        record Order(Payment.Status payment, Status shipment) {}

        record Id(@JsonValue String value) {}

        enum Code {
            @JsonProperty("a")
            A
        }
    }

    interface Second {
        enum Status {
            PACKED,
            SENT
        }

        record Order(Payment.Status payment, Status shipment) {}

        record Id(@JsonValue long value) {}

        enum Code {
            @JsonProperty("b")
            A
        }
    }

    interface Alone {
        record Job(long number) {}

        enum Kind {
            PRINT
        }

        record Jobs(List<Job> jobs) {}

        record Counts(Map<Kind, Long> byKind) {}
    }

    sealed interface Joined {
        record Job(long number) implements Joined {}

        record Task(long number) implements Joined {}

        enum Kind implements Joined {
            PRINT
        }

        record Jobs(List<Job> jobs) {}

        record Counts(Map<Kind, Long> byKind) {}
    }

    @Since("2")
    sealed interface JoinedLater {
        record Job(long number) implements JoinedLater {}
    }

    private List<String> file = List.of();

    @Test
    void aTypeJoinsOrLeavesASealedInterfaceOnlyInANewVersion() {
        Map.of(
                        Alone.Job.class,
                        Joined.Job.class,
                        Joined.Job.class,
                        Alone.Job.class,
                        Alone.Kind.class,
                        Joined.Kind.class,
                        Alone.Jobs.class,
                        Joined.Jobs.class)
                .forEach((before, after) -> {
                    file = List.of();
                    check(1, values(before));
                    assertThatThrownBy(() -> check(1, values(after)))
                            .hasMessageContainingAll(".(name)", "sealed interface");
                    check(1, values(before), values(after));
                });
    }

    @Test
    void aSealedInterfaceThatChangesNoBytesPasses() {
        RecordCodec<JoinedLater.Job> marked =
                RecordCodec.of(JoinedLater.Job.class).asOf("1");
        assertThat(marked.encode(new JoinedLater.Job(1)))
                .isEqualTo(RecordCodec.of(Alone.Job.class).encode(new Alone.Job(1)));
        check(1, values(Alone.Job.class));
        check(1, new OpenedMap("m", Codec.UTF8, marked));

        file = List.of();
        assertThat(RecordCodec.of(Joined.Counts.class).encode(new Joined.Counts(Map.of(Joined.Kind.PRINT, 1L))))
                .isEqualTo(RecordCodec.of(Alone.Counts.class).encode(new Alone.Counts(Map.of(Alone.Kind.PRINT, 1L))));
        check(1, values(Alone.Counts.class));
        check(1, values(Joined.Counts.class));
    }

    @Test
    void aRecordOfASealedInterfaceCannotBeRenamed() {
        assertThatThrownBy(() -> RecordCodec.of(Joined.Task.class)
                        .decode(RecordCodec.of(Joined.Job.class).encode(new Joined.Job(1))))
                .isInstanceOf(MalformedException.class);
        failsInEveryVersion(values(Joined.Job.class), values(Joined.Task.class), "Job.(name)");
    }

    @Test
    void aFileWithoutNamesStaysValidAndIsCompleted() {
        file = List.of(
                "version 1 | notation 2",
                "version 1 | map 'm' | (value) | Job",
                "version 1 | map 'm' | Job.number | long",
                "version 2 | notation 2",
                "version 2 | map 'm' | (value) | Task",
                "version 2 | map 'm' | Task.number | long");
        check(1, values(Joined.Job.class), values(Joined.Task.class));
        check(1, values(Joined.Job.class), values(Joined.Task.class));
        assertThatThrownBy(() -> check(1, values(Alone.Job.class))).hasMessageContaining("Job.(name)");
    }

    @ParameterizedTest
    @ValueSource(classes = {Reversed.class, Swapped.class, Shifted.class, Fewer.class, Wider.class, Shorter.class})
    void otherBytesOfAKeyFailInEveryVersion(Class<?> changed) {
        failsInEveryVersion(keys(Shelf.class), keys(changed), "key of map 'm'");
    }

    @Test
    void aKeyMayGetNewNamesAndFurtherConstantsWhichAreThenKept() {
        check(1, keys(Shelf.class));
        check(1, keys(RenamedShelf.class));
        assertThatThrownBy(() -> check(1, keys(Shelf.class))).hasMessageContaining("3.L");
    }

    @Test
    void theBuiltInCodecsAreComparedByTheirBytes() {
        check(1, new OpenedMap("m", KeyCodec.LONG, Codec.UTF8), keys(long.class));
        OpenedMap texts = new OpenedMap("m", Codec.UTF8, Codec.UTF8);
        failsInEveryVersion(texts, keys(String.class), "UTF-8");
        failsInEveryVersion(texts, values(String.class), "map 'm'");
    }

    @ParameterizedTest
    @ValueSource(classes = {Narrowed.class, Wrapped.class, Single.class, OtherKeys.class})
    void aChangedTypeFailsInEveryVersion(Class<?> changed) {
        failsInEveryVersion(values(Item.class), values(changed), "Item.");
    }

    @Test
    void widerTypesPassAndReadTheOldBytes() throws MalformedException {
        check(1, values(Item.class), values(Widened.class));
        Item item = new Item(7, Set.of(Size.M), Map.of("a", new int[] {1}));
        assertThat(RecordCodec.of(Widened.class)
                        .decode(RecordCodec.of(Item.class).encode(item)))
                .isEqualTo(new Widened(7L, List.of(ShiftedSizes.M), new TreeMap<>(Map.of("a", List.of(1L)))));
    }

    @Test
    void typesWithOneSimpleNameAreToldApart() {
        failsInEveryVersion(values(First.Order.class), values(Second.Order.class), "Status#2.CANCELLED");
    }

    @Test
    void whatAnnotationsWriteInsteadIsCompared() {
        failsInEveryVersion(values(First.Id.class), values(Second.Id.class), "Id.(written as)");
        failsInEveryVersion(values(First.Code.class), values(Second.Code.class), "Code.A(written as)");
    }

    @Test
    void aConstantThatGetsAnotherStoredNameFails() {
        assertThatThrownBy(() -> RecordCodec.of(LowerCase.class)
                        .decode(RecordCodec.of(Size.class).encode(Size.S)))
                .isInstanceOf(MalformedException.class);
        failsInEveryVersion(values(Size.class), values(LowerCase.class), "Size.S");
    }

    @Test
    void aConstantPassesWhileItsStoredNameIsRead() throws MalformedException {
        assertThat(RecordCodec.of(AliasedTwice.class)
                        .decode(RecordCodec.of(Aliased.class).encode(Aliased.M)))
                .isEqualTo(AliasedTwice.MEDIUM);
        check(1, values(Size.class), values(Aliased.class), values(AliasedTwice.class));
        file = List.of();
        check(1, values(LowerCase.class), values(AliasedTwice.class));
        file = List.of("version 1 | map 'm' | (value) | LowerCase", "version 1 | map 'm' | LowerCase.S | constant 0");
        check(2, values(LowerCase.class));
    }

    @Test
    void aFileWithOtherSeparatorsDoesNotPassAsNew() {
        file = List.of("version 1;map 'm';(value);Long");
        assertThatThrownBy(() -> check(1, values(String.class))).hasMessageContaining("cannot be read");
    }

    @Test
    void aRenamedMapFails() {
        failsInEveryVersion(values(Item.class), new OpenedMap("n", Codec.UTF8, RecordCodec.of(Item.class)), "map 'm'");
    }

    @Test
    void theLineOfTheMessageAcceptsALoss() {
        assertThatThrownBy(() -> check(1, values(Item.class), values(Narrowed.class)))
                .satisfies(error -> file = error.getMessage().lines().skip(1).toList());
        check(1, values(Item.class), values(Narrowed.class));
        assertThat(file).contains("version 2 | map 'm' | Narrowed.count | short");
    }

    @Test
    void theVersionAfterAConversionNeedsOnlyTheNewCodec() {
        RecordFormats formats = new RecordFormats();
        formats.opened(new Versioned(1), List.of(values(Item.class)));
        formats.opened(new Versioned(2), List.of(values(Item.class), values(Wrapped.class)));
        formats.opened(new Versioned(3), List.of(values(Wrapped.class)));
        assertThat(formats.compare(file, null)).contains("version 3 | map 'm' | (value) | Wrapped");
    }

    @Test
    void aFileInTheFirstNotationStaysValidAndIsCompleted() {
        file =
                """
                # Do not edit.
                version 1 | map 'm' | (value) | Order
                version 1 | map 'm' | Order.payment | Status
                version 1 | map 'm' | Order.shipment | Status
                version 1 | map 'm' | Status.CANCELLED | constant 1
                version 1 | map 'm' | Status.PACKED | constant 0
                version 1 | map 'm' | Status.PAID | constant 0
                version 1 | map 'm' | Status.SENT | constant 1
                """
                        .lines()
                        .toList();
        assertThatThrownBy(() -> check(1, values(Item.class))).hasMessageContaining("have changed");
        List<String> first = file;
        check(2, values(First.Order.class));
        file = first;
        check(1, values(First.Order.class));
        assertThat(file).startsWith("# Do not edit.");
        assertThatThrownBy(() -> check(1, values(Second.Order.class))).hasMessageContaining("Status#2.CANCELLED");
    }

    @Test
    void aChangedTypeThatTheFirstNotationHasRecordedKeepsPassing() {
        file = List.of("version 1 | map 'm' | (value) | Long", "version 2 | map 'm' | (value) | Integer");
        check(1, values(Long.class), values(Integer.class));
        List<String> completed = file;
        check(1, values(Long.class), values(Integer.class));
        assertThat(file).isEqualTo(completed);
    }

    private void failsInEveryVersion(OpenedMap stored, OpenedMap changed, String part) {
        file = List.of();
        check(9, stored);
        assertThatThrownBy(() -> check(9, changed)).hasMessageContainingAll("have changed", part);
        assertThatThrownBy(() -> check(9, stored, changed)).hasMessageContainingAll("does not read", part);
        assertThatThrownBy(() -> check(10, changed)).hasMessageContainingAll("does not read", part);
    }

    /** One run of a user's test, with a version for each map. */
    private void check(int firstVersion, OpenedMap... maps) {
        RecordFormats formats = new RecordFormats();
        for (int i = 0; i < maps.length; i++) {
            formats.opened(new Versioned(firstVersion + i), List.of(maps[i]));
        }
        file = formats.compare(file, null);
    }

    private static OpenedMap keys(Class<?> type) {
        return new OpenedMap("m", RecordKeyCodec.of(type), Codec.UTF8);
    }

    private static OpenedMap values(Class<?> type) {
        return new OpenedMap("m", Codec.UTF8, RecordCodec.of(type));
    }

    private static final class Versioned extends TypedStateMachine<String, String> {
        private final int number;

        Versioned(int number) {
            super(new Codec.Pair<>(Codec.UTF8, Codec.UTF8));
            this.number = number;
        }

        @Override
        public String version() {
            return Integer.toString(number);
        }

        @Override
        protected String execute(String request, Command context) {
            return request;
        }

        @Override
        protected String answer(String request, Query context) {
            return request;
        }
    }
}
