package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.VersionOrder;
import io.concordat.machine.internal.MachineOnDisk;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a machine sees while its entries move to a store, and which changes of hosting are refused. */
@NullMarked
class DiskMoveTest {
    private static final Bytes KEY = Bytes.utf8("key");

    /** Its commands set the size of one value, or remove it with 0. They reply the size before. */
    private static class Blob implements StateMachine {
        private final @Nullable DurableStore store;
        private final Consumer<KeyedState> inOpen;
        KeyedState state;

        Blob() {
            this(null, state -> {});
        }

        Blob(@Nullable DurableStore store, Consumer<KeyedState> inOpen) {
            this.store = store;
            this.inOpen = inOpen;
        }

        @Override
        public @Nullable DurableStore durableStore() {
            return store;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            inOpen.accept(opened);
        }

        @Override
        public Bytes apply(Command command) {
            Bytes before = Objects.requireNonNullElse(state.get(KEY), Bytes.EMPTY);
            int size = Integer.parseInt(command.bytes().toUtf8());
            if (size == 0) {
                state.remove(KEY);
            } else {
                state.put(KEY, Bytes.wrap(new byte[size]));
            }
            return Bytes.utf8(Integer.toString(before.length()));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private static Supplier<StateMachine> writingInOpen(int entries, int bytes) {
        Bytes value = Bytes.wrap(new byte[bytes]);
        return () -> new Blob(
                null, state -> IntStream.range(0, entries).forEach(i -> state.put(Bytes.utf8("e" + i), value)));
    }

    private static Supplier<StateMachine> withOwnStore(MovingGroup group) {
        return () -> new Blob(group.store, state -> {});
    }

    private static MovingGroup moving() {
        MovingGroup group = new MovingGroup(RandomAccesses::new);
        group.activate(group.onDisk(RandomAccesses::new));
        return group;
    }

    @Test
    void aMachineSeesWhatItsTwinInTheHeapSeesAndARestartChangesNoState() {
        MovingGroup heap = new MovingGroup(RandomAccesses::new);
        heap.activate(RandomAccesses::new);
        MovingGroup disk = moving();
        MovingGroup restarted = moving();
        int afterTheMove = 0;
        for (int i = 0; i < 400; i++) {
            String[] batch = {"a" + i, "b" + i};
            assertThat(disk.run(batch)).isEqualTo(heap.run(batch)).isEqualTo(restarted.run(batch));
            assertThat(restarted.machine.fingerprint()).isEqualTo(disk.machine.fingerprint());
            afterTheMove += disk.unmoved() == 0 ? 1 : 0;
            if (i % 21 == 0) {
                restarted.restart(restarted.onDisk(RandomAccesses::new));
                assertThat(restarted.machine.query(KEY)).isEqualTo(heap.machine.query(KEY));
            }
        }
        assertThat(afterTheMove).isBetween(50, 350);
    }

    /** Members of different releases execute one log, so this digest of all its states must never change. */
    @Test
    void theSameLogMovesTheSameEntriesInEachBatch() {
        MovingGroup group = moving();
        Hash states = Hash.ZERO;
        for (int i = 0; i < 200; i++) {
            group.run("c" + i);
            states = Hash.of(states.bytes(), group.machine.keyed().root().bytes());
        }
        assertThat(states.toHex()).isEqualTo("f0655dd1085211ce5437e941a5ab7acd0342710cb5f583385c74e54938b5af3b");
    }

    @Test
    void anIdleGroupMovesAHundredEntriesInEachStepAndThenHasNoTimer() {
        MovingGroup group = new MovingGroup(writingInOpen(250, 1));
        group.activate(group.onDisk(Blob::new));
        for (long left : List.of(250L, 150L, 50L, 0L)) {
            assertThat(group.unmoved()).isEqualTo(left);
            group.idle(5);
        }
        assertThat(group.store.state().count(KeyRange.all())).isEqualTo(250);
        assertThat(group.machine.nextTimer()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aValueThatIsTooLargeForTheStoreStaysReadableUntilASmallerOneReplacesIt() {
        MovingGroup group = new MovingGroup(writingInOpen(150, 1));
        group.run("9000000");
        group.activate(group.onDisk(Blob::new));
        group.idle(20);
        assertThat(group.unmoved()).isEqualTo(1);
        assertThat(group.machine.nextTimer()).isEqualTo(Long.MAX_VALUE);

        assertThat(group.run("9000001", "5")).isEqualTo("FAILED 9000000");
        group.idle(1);
        assertThat(group.unmoved()).isZero();
    }

    @Test
    void aViewFromSettledHasAllEntriesWhileTheyMoveAndCanBeClosed() {
        List<View> views = new ArrayList<>();
        MovingGroup group = new MovingGroup(writingInOpen(250, 1));
        group.activate(group.onDisk(() -> new Blob() {
            @Override
            public void settled(long index, long clusterNanos) {
                views.add(state.freeze());
            }
        }));
        group.idle(15);
        assertThat(views).hasSize(15);
        for (View view : views) {
            assertThat(view.count(KeyRange.all())).isEqualTo(250);
            view.close();
            assertThatThrownBy(() -> view.get(KEY)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void aHandOpenedStoreIsTakenOverOnlyWithAnEmptyHeap() {
        MovingGroup group = new MovingGroup(Blob::new);
        group.activate(withOwnStore(group));
        group.run("1");
        assertThatThrownBy(() -> group.tryOut(group.onDisk(Blob::new))).hasMessageContaining("1 entries remain");
        assertThatThrownBy(() -> group.activate(group.onDisk(Blob::new))).hasMessageContaining("1 entries remain");

        group.restart(withOwnStore(group));
        group.run("0");
        group.tryOut(group.onDisk(writingInOpen(1, 1)));
        group.activate(group.onDisk(writingInOpen(1, 1)));
        assertThat(group.run("2", "3")).isEqualTo("0 2");
    }

    @Test
    void aVersionMayOpenTheStoreItselfOnlyAfterTheMove() {
        MovingGroup group = new MovingGroup(writingInOpen(150, 1));
        group.activate(group.onDisk(Blob::new));
        group.idle(1);
        group.tryOut(group.onDisk(Blob::new));
        assertThatThrownBy(() -> group.tryOut(withOwnStore(group))).hasMessageContaining("until disk.unmoved is 0");
        group.idle(5);
        group.tryOut(withOwnStore(group));
    }

    @Test
    void anOldEngineRevisionIsRefused() {
        MovingGroup group = new MovingGroup(Blob::new);
        group.revision = 8;
        assertThatThrownBy(() -> group.tryOut(group.onDisk(Blob::new))).hasMessageContaining("revision 9, not 8");
        assertThatThrownBy(() -> group.activate(group.onDisk(Blob::new))).hasMessageContaining("revision 9, not 8");
    }

    @Test
    void machinesThatCannotMoveAreRefused() {
        MovingGroup group = new MovingGroup(Blob::new);
        assertThatThrownBy(() -> group.tryOut(group.onDisk(withOwnStore(group))))
                .hasMessageContaining("remove durableStore()");
        assertThatThrownBy(() -> group.tryOut(group.onDisk(writingInOpen(17, 1 << 20))))
                .hasMessageContaining("16 MiB");
        assertThatThrownBy(() -> group.tryOut(group.onDisk(() -> new Blob() {
                    @Override
                    public Frozen freeze() {
                        return out -> {};
                    }
                })))
                .hasMessageContaining("overrides freeze()");
        StateMachine single = group.onDisk(Blob::new).get();
        assertThatThrownBy(() -> MachineSource.version("test", () -> single)).hasMessageContaining("host the supplier");
    }

    @Test
    void aStateWithAKeyOfTheMoveIsRefused() {
        Bytes reserved = Bytes.concat(Bytes.fromHex("80"), Bytes.utf8("disk.concordat/n"));
        MovingGroup group = new MovingGroup(() -> new Blob(null, state -> state.put(reserved, KEY)));
        assertThatThrownBy(() -> group.tryOut(group.onDisk(Blob::new))).hasMessageContaining("needs for itself");
    }

    @Test
    void theMachineIsToldOnlyOfChangesOfItsOwnVersion() {
        List<String> told = new ArrayList<>();
        StateMachine machine = new MachineOnDisk(
                "test",
                new Blob() {
                    @Override
                    public void restoredBefore(long floor, String earlierVersion) {
                        told.add(earlierVersion);
                    }
                },
                FaultyKeyedStore::new);
        List.of("1", "0.9+disk", "0.8").forEach(earlier -> machine.restoredBefore(7, earlier));
        assertThat(told).containsExactly("0.9", "0.8");
    }

    @Test
    void versionsOnDiskAreOrderedByTheirNumbersAndAfterThoseInTheHeap() {
        assertThat(VersionOrder.ofHosted("g", List.of("1", "1+disk", "2+disk"))).isEmpty();
        assertThat(VersionOrder.ofHosted("g", List.of("2+disk", "1+disk"))).hasSize(1);
        assertThat(VersionOrder.ofHosted("g", List.of("1+disk", "1"))).hasSize(1);
    }

    @Test
    void theWrapperConsidersEveryMethodOfAMachine() {
        assertThat(MachineOnDisk.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == StateMachine.class)
                .extracting(Method::getName)
                .containsExactlyInAnyOrder("onlyAdds", "keyedOnly", "isFast", "freeze", "restore");
    }
}
