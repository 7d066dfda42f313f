package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.error.StartRefused;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark;
import io.concordat.transport.internal.InProcessNetwork;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots from the freezing of a state to the start from one, through the replica that does it in production. */
@Tag("slow")
class SnapshotReplicaTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Settings OFTEN = Settings.of(Map.of("snapshot.every-bytes", "500"));
    private final InProcessNetwork network = new InProcessNetwork(8 << 20);
    private final StepStage stage = new StepStage();
    private final AtomicInteger machines = new AtomicInteger();
    private @Nullable WeakReference<Bytes> entry;
    private boolean released;

    private static InMemoryDisk fresh(int node) throws Exception {
        InMemoryDisk disk = new InMemoryDisk();
        RecordLog.format(disk, ContractNode.MAIN, ContractNode.GENESIS, node);
        return disk;
    }

    private ReplicaHost start(int node, InMemoryDisk disk, SoleProtocol.Order order) throws StartRefused {
        return ReplicaHost.start(new HostSetup(
                node,
                ContractNode.CLUSTER,
                ContractNode.GENESIS,
                false,
                EpochStart.PLAIN.withSettings(OFTEN),
                Limits.DEFAULTS,
                order,
                List.of(new HostSetup.HostedGroup(0, "main", this::machine)),
                disk,
                network.transport(node, stage.newLoop("net")),
                stage,
                ContractNode.NODE,
                new Ed25519Verifier(),
                new PlainFacts()));
    }

    private StateMachine machine() {
        machines.incrementAndGet();
        return new Kept();
    }

    /** Has one entry of state, and looks at each opening whether the entry of the machine before is released. */
    private final class Kept implements StateMachine {
        @Override
        public void open(KeyedState state) {
            released = entry == null || Released.is(entry);
            if (state.get(KEY) == null) {
                state.put(KEY, Bytes.utf8("value"));
            }
            entry = new WeakReference<>(state.get(KEY));
        }

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Runs a node until it has executed {@code goal}, and returns what it marked. */
    private List<SnapshotMark> run(InMemoryDisk disk, SoleProtocol.Order order) throws Exception {
        return run(1, disk, order);
    }

    private List<SnapshotMark> run(int node, InMemoryDisk disk, SoleProtocol.Order order) throws Exception {
        ReplicaHost host = start(node, disk, order);
        await(order.reached);
        stop(host);
        return order.marks;
    }

    /** A minute of virtual time is more than any of these stories takes. */
    private void await(CompletableFuture<?> event) {
        for (int i = 0; i < 6_000 && !event.isDone(); i++) {
            stage.advance(Duration.ofMillis(10));
        }
        assertThat(event).isCompleted();
    }

    private void stop(ReplicaHost host) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        host.stop(() -> stopped.complete(null));
        await(stopped);
    }

    @Test
    void R63_aRestartExecutesOnlyWhatFollowsTheSnapshotAndComesToTheSameState() throws Exception {
        InMemoryDisk disk = fresh(1);
        List<SnapshotMark> first = run(disk, new SoleProtocol.Order(60, null));
        assertThat(first).hasSizeGreaterThan(2);

        SoleProtocol.Order again = new SoleProtocol.Order(120, null);
        List<SnapshotMark> second = run(disk.reopen(), again);

        SnapshotMark newest = first.get(first.size() - 1);
        assertThat(Objects.requireNonNull(again.start).executed()).isEqualTo(newest.index());
        assertThat(again.start.boundary().index()).isGreaterThan(1).isLessThan(newest.index());
        // A node that was never restarted has snapshots of the same indexes with the same content.
        List<SnapshotMark> other = run(fresh(1), new SoleProtocol.Order(120, null));
        assertThat(second).isNotEmpty();
        long since = newest.index();
        List<Long> indexes = second.stream().map(SnapshotMark::index).toList();
        assertThat(other.stream().filter(m -> m.index() > since && indexes.contains(m.index())))
                .isNotEmpty()
                .allMatch(second::contains);
    }

    @Test
    void aDamagedSnapshotIsPassedOverForTheOneBefore() throws Exception {
        InMemoryDisk disk = fresh(1);
        List<SnapshotMark> marks = run(disk, new SoleProtocol.Order(60, null));
        disk = disk.reopen();
        flipNewest(disk.snapshots(0));

        SoleProtocol.Order again = new SoleProtocol.Order(60, null);
        run(disk, again);

        assertThat(Objects.requireNonNull(again.start).executed())
                .isEqualTo(marks.get(marks.size() - 2).index());
    }

    @Test
    void withoutAnyWholeSnapshotItSaysSoAndDoesNotStart() throws Exception {
        InMemoryDisk disk = fresh(1);
        run(disk, new SoleProtocol.Order(60, null));
        InMemoryDisk damaged = disk.reopen();
        InMemoryFolder folder = damaged.snapshots(0);
        for (String file : folder.list()) {
            folder.flip(file, 99);
        }
        assertThatThrownBy(() -> start(1, damaged, new SoleProtocol.Order(60, null)))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("no intact snapshot covers the earlier entries");
    }

    /** Putting back the right chunk must help, and {@code verify} must still find the damage. */
    @Test
    void D3_aRefusedStartLeavesTheDamagedSnapshotsAsTheyAre() throws Exception {
        InMemoryDisk disk = fresh(1);
        run(disk, new SoleProtocol.Order(60, null));
        InMemoryDisk damaged = disk.reopen();
        InMemoryFolder folder = damaged.snapshots(0);
        for (String file : folder.list()) {
            if (file.startsWith("chunk-")) {
                folder.flip(file, 99);
            }
        }
        List<String> before = folder.list();

        assertThatThrownBy(() -> start(1, damaged, new SoleProtocol.Order(60, null)))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("hash mismatch");
        assertThat(folder.list()).isEqualTo(before);

        for (String file : before) {
            if (file.startsWith("chunk-")) {
                folder.flip(file, 99);
            }
        }
        run(damaged.reopen(), new SoleProtocol.Order(60, null));
    }

    /** The joining node starts from a snapshot of its own: its start must not keep that state either. */
    @Test
    void F23_theHeapNeverHoldsTheStateThatASnapshotReplaces() throws Exception {
        InMemoryDisk disk = fresh(1);
        List<SnapshotMark> marks = run(disk, new SoleProtocol.Order(120, null));
        SnapshotMark newest = marks.get(marks.size() - 1);
        InMemoryDisk behind = fresh(2);
        run(2, behind, new SoleProtocol.Order(60, null));
        ReplicaHost serving = start(1, disk.reopen(), new SoleProtocol.Order(120, null));
        SoleProtocol.Order order = new SoleProtocol.Order(Long.MAX_VALUE, newest.id());
        ReplicaHost joining = start(2, behind.reopen(), order);
        released = false;
        await(order.installed);
        assertThat(order.installed).isCompletedWithValue(new Event.SnapshotInstalled(newest.id()));
        assertThat(released).isTrue();
        stop(joining);
        stop(serving);
    }

    private static void flipNewest(InMemoryFolder folder) throws Exception {
        String newest = folder.list().stream()
                .filter(f -> f.startsWith("manifest-"))
                .reduce((a, b) -> b)
                .orElseThrow();
        folder.flip(newest, 8 * 100);
    }

    @Test
    void F06_aMemberWithoutStateInstallsOneFromAnotherAndOpensANewMachineOnIt() throws Exception {
        InMemoryDisk disk = fresh(1);
        List<SnapshotMark> marks = run(disk, new SoleProtocol.Order(60, null));
        SnapshotMark newest = marks.get(marks.size() - 1);
        InMemoryDisk empty = fresh(2);
        SoleProtocol.Order order = new SoleProtocol.Order(Long.MAX_VALUE, newest.id());
        ReplicaHost serving = start(1, disk.reopen(), new SoleProtocol.Order(60, null));
        ReplicaHost joining = start(2, empty, order);
        int opened = machines.get();
        await(order.installed);
        assertThat(order.installed).isCompletedWithValue(new Event.SnapshotInstalled(newest.id()));
        assertThat(machines).hasValue(opened + 1);
        stop(joining);
        stop(serving);
        assertThat(empty.snapshots(0).list()).noneMatch(f -> f.startsWith("pending-"));

        SoleProtocol.Order again = new SoleProtocol.Order(Long.MAX_VALUE, newest.id());
        stop(start(2, empty.reopen(), again));
        assertThat(Objects.requireNonNull(again.start).snapshot()).isEqualTo(newest);
        assertThat(again.start.tail()).isEqualTo(newest.id().position());
    }
}
