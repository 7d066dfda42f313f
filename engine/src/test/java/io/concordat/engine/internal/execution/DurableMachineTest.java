package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.UserMachine.ApplyFailedException;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.MemoryStore;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob.Metadata;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.snapshot.StoreTraces;
import io.concordat.error.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A machine with a durable store, driven batch by batch through snapshots and restarts. */
class DurableMachineTest {
    private static final long LIFE = 1_000_000_000L;

    private final TestClient client = TestGroup.client("a");
    private final List<String> warnings = new ArrayList<>();
    private InMemoryFolder folder = new InMemoryFolder();
    private final MemoryStore store = new MemoryStore();
    private Supplier<StateMachine> machines = Appender::new;
    private SnapshotStore snapshots;
    private GroupMachine group;
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);

    private class Appender implements StateMachine {
        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public Bytes apply(Command command) {
            store.value = Bytes.concat(store.value, command.bytes());
            if (command.bytes().toUtf8().equals("throw")) {
                throw new IllegalStateException("the disk is gone");
            }
            return store.value;
        }

        @Override
        public long nextDeadline() {
            if (store.value.toUtf8().endsWith("timer")) {
                throw new IllegalStateException("the disk is gone");
            }
            return Long.MAX_VALUE;
        }

        @Override
        public Bytes query(Query query) {
            return store.value;
        }
    }

    @BeforeEach
    void begin() throws IOException {
        startEmpty(1);
        group.apply(last);
        run(client.open(LIFE));
    }

    private MachineSource process(int node) throws IOException {
        StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, node);
        checkpoints.findWith(() -> store);
        checkpoints.noteIn(new StoreTraces(folder, 3, last.index()));
        warnings.clear();
        checkpoints.warnThrough(warnings::add);
        snapshots = SnapshotStore.open(folder, checkpoints);
        return new MachineSource(machines, new MachineCalls("test"), false, checkpoints);
    }

    private void startEmpty(int node) throws IOException {
        group = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), process(node));
    }

    private void restart(Manifest from) throws IOException {
        MachineSource source = process(1);
        group = LoadedSnapshot.load(snapshots, from)
                .restore(OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), source);
    }

    private String run(Bundle bundle) {
        last = LogChain.append(last.hash(), 1, Batch.of(last.index() + 1, 0, 0, List.of(bundle)), TestGroup.CONTEXT);
        return TestGroup.describe(group.apply(last).results().get(0));
    }

    private Manifest write(FrozenGroup frozen) throws IOException {
        return SnapshotWriter.writeNow(snapshots, frozen, new Metadata(1, last.hash(), TestGroup.GENESIS, Pace.NONE));
    }

    private Manifest snapshot() throws IOException {
        return write(group.freezeDurably());
    }

    @Test
    void aStoreThatIsAheadOfTheLogGoesBackWithTheSessions() throws IOException {
        run(client.commands(1, "a"));
        Manifest manifest = snapshot();
        LogEntry kept = last;
        run(client.commands(2, "lost"));
        snapshot();

        restart(manifest);
        last = kept;

        assertThat(run(client.commands(1, "a", "b"))).isEqualTo("a ab");
    }

    @Test
    void beforeTheFirstSnapshotARestartEmptiesTheStore() throws IOException {
        run(client.commands(1, "a"));
        startEmpty(1);
        assertThat(store.value).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void hashesSnapshotsAndRestartsReadNoContent() throws IOException {
        run(client.commands(1, "a"));
        FrozenGroup.Content content = group.freeze().content();
        Manifest manifest = snapshot();
        restart(manifest);

        assertThat(content).isEqualTo(new FrozenGroup.Content(manifest.root(), manifest.bytes()));
        assertThat(store.streams + store.received).isZero();
    }

    @Test
    void theStateHashCoversTheStore() throws IOException {
        Manifest manifest = snapshot();
        run(client.keepAlive(1, 0, 0));
        FrozenGroup correct = group.freeze();

        restart(manifest);
        store.value = Bytes.utf8("damage");
        group.apply(last);

        assertThat(group.freeze().root()).isNotEqualTo(correct.root());
    }

    @Test
    void aCheckpointGoesWithItsSnapshotAndNotBeforeThatIsWritten() throws IOException {
        snapshot();
        run(client.commands(1, "a"));
        snapshot();
        run(client.commands(2, "b"));
        FrozenGroup unwritten = group.freezeDurably();

        snapshots.prune(1, Set.of());

        assertThat(store.saved.values()).map(Bytes::toUtf8).containsExactly("", "a", "ab");
        restart(write(unwritten));
        assertThat(store.value.toUtf8()).isEqualTo("ab");
    }

    @Test
    void anOlderLogKeepsTheCheckpointsOfTheRightOneUntilAnOperatorGivesThemUp() throws IOException {
        run(client.commands(1, "a"));
        Manifest shared = snapshot();
        InMemoryFolder copy = folder.copy();
        LogEntry endOfCopy = last;
        run(client.commands(2, "b"));
        snapshot();

        folder = copy;
        last = endOfCopy;
        Manifest newest = shared;
        for (int command = 2; command < 5; command++) {
            restart(newest);
            assertThat(warnings).singleElement().asString().contains("concordat discard other-log");
            run(client.commands(command, "x"));
            newest = snapshot();
            snapshots.prune(1, Set.of());
        }
        assertThat(store.saved.values()).map(Bytes::toUtf8).containsExactlyInAnyOrder("", "a", "ab", "axxx");

        folder.delete("other-log");
        restart(newest);
        snapshots.sweep();
        assertThat(warnings).isEmpty();
        assertThat(store.saved.values()).map(Bytes::toUtf8).containsExactly("", "axxx");
    }

    @Test
    void aStoreThatReturnsInAnEarlierStateOfThisLogCausesNoWarning() throws IOException {
        run(client.commands(1, "a"));
        snapshot();
        Map<String, Bytes> copy = Map.copyOf(store.saved);
        for (int command = 2; command < 5; command++) {
            run(client.commands(command, "b"));
            restart(snapshot());
            snapshots.prune(1, Set.of());
        }

        returns(copy);

        assertThat(warnings).isEmpty();
    }

    @Test
    void aVolumeThatWasAwayCausesNoWarningHoweverLateItReturns() throws IOException {
        run(client.commands(1, "a"));
        snapshot();
        Map<String, Bytes> volume = Map.copyOf(store.saved);
        returns(Map.of());
        last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
        group.apply(last);
        run(client.open(LIFE));
        for (int command = 1; command < 150; command++) {
            run(client.commands(command, "b"));
            snapshot();
            snapshots.prune(1, Set.of());
        }

        returns(volume);

        assertThat(warnings).isEmpty();
    }

    private void returns(Map<String, Bytes> checkpoints) throws IOException {
        store.saved.clear();
        store.saved.putAll(checkpoints);
        store.value = Bytes.EMPTY;
        startEmpty(1);
    }

    @Test
    void theRemovalOfAGroupKeepsTheCheckpointsOfAnotherLogThatNoRunHasNoticedYet() throws IOException {
        snapshot();
        InMemoryFolder copy = folder.copy();
        run(client.commands(1, "a"));
        snapshot();

        assertThatThrownBy(() -> erase(copy)).hasMessageContaining("another data directory has used it");
        assertThat(store.saved.values()).map(Bytes::toUtf8).contains("a");
        assertThat(StoreTraces.keepsOtherLog(copy)).isTrue();

        erase(folder);
        assertThat(store.saved).isEmpty();
    }

    private void erase(InMemoryFolder ofGroup) throws IOException {
        StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, 1);
        checkpoints.noteIn(new StoreTraces(ofGroup, 3, Long.MAX_VALUE));
        checkpoints.discard(store);
    }

    @Test
    void aNoteOfALaterFormatIsRefused() throws IOException {
        Bytes text = Bytes.utf8("concordat/store-traces/2\nrun 7\n");
        folder.write("store-traces", Bytes.concat(text, Hash.of(text).bytes()));

        assertThatThrownBy(() -> startEmpty(1)).hasMessageContaining("written by a newer version");
    }

    @Test
    void anOlderLogDoesNotReplaceACheckpointThatItReachesToo() throws IOException {
        Manifest shared = snapshot();
        InMemoryFolder copy = folder.copy();
        LogEntry endOfCopy = last;
        run(client.commands(1, "a"));
        snapshot();
        Bytes original = store.saved.lastEntry().getValue();

        folder = copy;
        last = endOfCopy;
        restart(shared);
        run(client.commands(1, "a"));
        snapshot();

        assertThat(store.saved.lastEntry().getValue()).isSameAs(original);
    }

    @Test
    void withoutANoteOnlyACheckpointBeyondTheLogIsKept() throws IOException {
        Manifest manifest = snapshot();
        LogEntry shorter = last;
        run(client.commands(1, "a"));
        group.freezeDurably();
        folder.delete("store-traces");
        InMemoryFolder copy = folder.copy();

        restart(manifest);
        assertThat(warnings).isEmpty();

        folder = copy;
        last = shorter;
        restart(manifest);
        snapshots.sweep();
        assertThat(warnings).hasSize(1);
        assertThat(store.saved.values()).map(Bytes::toUtf8).containsExactly("", "", "a");
    }

    /** PBFT executes an entry before its log has it, and a transfer imports a store before the log moves. */
    @Test
    void aCheckpointThatACrashLeavesBeyondTheLogIsDeletedWithoutAWarning() throws IOException {
        Manifest manifest = snapshot();
        LogEntry durable = last;
        run(client.commands(1, "a"));
        group.freezeDurably();

        last = durable;
        restart(manifest);
        snapshots.sweep();

        assertThat(warnings).isEmpty();
        assertThat(store.saved.values()).map(Bytes::toUtf8).containsExactly("", "");
    }

    @Test
    void aSnapshotWhoseVolumeIsMissingKeepsItsFilesUntilTheStartSucceeds() throws IOException {
        run(client.commands(1, "a"));
        Manifest manifest = snapshot();
        List<String> files = List.copyOf(folder.list());
        store.saved.values().remove(Bytes.utf8("a"));

        process(1);
        assertThat(LoadedSnapshot.keepIfIntact(snapshots, manifest)).isFalse();
        snapshots.sweep();
        assertThat(snapshots.manifests()).isEmpty();
        assertThat(folder.list()).containsExactlyElementsOf(files);

        snapshots.condemnPassedOver();
        assertThat(SnapshotStore.open(folder).manifests()).isEmpty();
    }

    @Test
    void aDeletedStoreIsNamed() throws IOException {
        Manifest manifest = snapshot();
        store.saved.clear();
        assertThatThrownBy(() -> restart(manifest)).hasMessageContaining("check the path of the store");
    }

    @Test
    void aCheckpointWithOtherContentIsNamed() throws IOException {
        Manifest manifest = snapshot();
        store.saved.put(store.saved.lastKey(), Bytes.utf8("other"));
        assertThatThrownBy(() -> restart(manifest)).hasMessageContaining("move it out of the store");
    }

    @Test
    void theStoreOfAnotherMemberIsRefusedAndStaysAsItIs() {
        run(client.commands(1, "a"));
        assertThatThrownBy(() -> startEmpty(2))
                .hasMessageContaining("belongs to node 1 in group 3")
                .isInstanceOfSatisfying(
                        MachineFailure.class,
                        e -> assertThat(e.refusal().code()).isEqualTo(ErrorCode.WRONG_IDENTITY));
        assertThat(store.value.toUtf8()).isEqualTo("a");
    }

    @Test
    void dataThatNoCommandHasWrittenIsRefusedAndStays() {
        store.saved.clear();
        store.value = Bytes.utf8("mine");
        assertThatThrownBy(() -> startEmpty(1)).hasMessageContaining("holds data but no checkpoint");
        assertThat(store.value.toUtf8()).isEqualTo("mine");
    }

    @Test
    void aMachineWithoutTheStoreIsRefused() throws IOException {
        Manifest manifest = snapshot();
        machines = Journal::new;
        assertThatThrownBy(() -> restart(manifest)).hasMessageContaining("this state machine has no store");
    }

    @Test
    void anExceptionStopsTheReplicaAndARestartUndoesItsWrites() throws IOException {
        run(client.commands(1, "a"));
        Manifest manifest = snapshot();
        LogEntry kept = last;
        for (String command : List.of("throw", "timer")) {
            assertThatThrownBy(() -> run(client.commands(2, command)))
                    .isInstanceOf(ApplyFailedException.class)
                    .hasMessageContaining("the disk is gone");
            restart(manifest);
            last = kept;
            assertThat(store.value.toUtf8()).isEqualTo("a");
        }
    }

    @Test
    void writesOutsideACommandAreRefused() {
        store.value = Bytes.utf8("from a query");
        assertThatThrownBy(this::snapshot).hasMessageContaining("written outside a command");

        machines = () -> new Appender() {
            @Override
            public void open(KeyedState state) {
                store.value = Bytes.utf8("first value");
            }
        };
        assertThatThrownBy(() -> startEmpty(1)).hasMessageContaining("written outside a command");
    }
}
