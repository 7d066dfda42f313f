package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.replica.StepStage;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.Event;
import io.concordat.runtime.HostRuntime.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many groups of a node fetch snapshots from the same members, each of which has one rate for all groups. */
@Tag("slow")
class ConcurrentTransfersTest {
    private static final int GROUPS = 12;
    private static final int MIB = 1 << 20;
    private static final long RATE = 128 << 10;

    private final StepStage stage = new StepStage();
    private final Loop loop = stage.newLoop("groups");
    private final PieceWindow window = new PieceWindow();
    private final Map<Integer, TransferQueue> queues = new TreeMap<>();
    private final List<SnapshotFetch> fetches = new ArrayList<>();
    private final List<Event> outcomes = new ArrayList<>();
    private SnapshotStore source;
    private Manifest wanted;
    private long bytesSent;
    private boolean silent;

    private static SnapshotStore open(MemoryStore durable) throws IOException {
        StoreCheckpoints checkpoints = new StoreCheckpoints(Bytes.wrap(new byte[16]), 0, 1);
        checkpoints.findWith(() -> durable);
        return SnapshotStore.open(new InMemoryFolder(), checkpoints);
    }

    private void writeSnapshot(int keyedBytes, int durableBytes) throws IOException {
        MemoryStore durable = new MemoryStore();
        MerkleState state = States.withGroupFacts(50, States.of(1, keyedBytes / 10_000, 10_000));
        source = open(durable);
        if (durableBytes > 0) {
            source.checkpoints().open(durable, 0, null);
            durable.value = Bytes.wrap(new byte[durableBytes]);
            state.put(Bytes.wrap(new byte[] {0, 'd'}), StoreRecord.encode(durable.summary()));
            source.checkpoints().save(50, durable.summary());
        }
        wanted = States.write(source, 50, state);
    }

    private void startFetches(int groups, Integer... members) throws IOException {
        for (int i = 0; i < groups; i++) {
            int group = fetches.size();
            Map<Integer, SnapshotServer> servers = new TreeMap<>();
            SnapshotServer.Sender ask = (node, message) ->
                    servers.computeIfAbsent(node, this::server).asked(group, (SnapshotMessage.Ask) message);
            SnapshotStore store = open(new MemoryStore());
            store.fetchWithin(window);
            var context = new SnapshotFetch.Context(
                    "main", stage.clock(), stage.pool(), loop, loop::execute, ask, RATE, node -> false);
            fetches.add(new SnapshotFetch(context, store, wanted.id(), List.of(members), outcomes::add));
            fetches.get(group).start();
        }
        stage.settle();
    }

    private SnapshotServer server(int node) {
        TransferQueue queue = queues.computeIfAbsent(node, same -> new TransferQueue(stage.clock(), loop, RATE));
        SnapshotServer.Sender answer = (group, message) -> {
            if (!silent) {
                bytesSent += message.payload().stream().mapToLong(Bytes::length).sum();
                loop.execute(() -> fetches.get(group).received(node, message));
            }
        };
        return new SnapshotServer(source, stage.pool(), stage.clock(), answer, group -> queue);
    }

    private void assertThatAllFinish(int groups, int members) {
        long bytes = groups * wanted.id().bytes() * 12 / 10;
        bytesSent = 0;
        stage.advance(Duration.ofSeconds(bytes / (members * RATE) + 10));

        assertThat(outcomes).hasSize(groups).allMatch(Event.SnapshotReady.class::isInstance);
        assertThat(bytesSent).isLessThan(bytes);
    }

    @Test
    void waitingForOtherGroupsEndsNoTransferOfChunks() throws IOException {
        writeSnapshot(4 * MIB, 0);
        startFetches(GROUPS, 2, 3);

        assertThatAllFinish(GROUPS, 2);
    }

    @Test
    void waitingForOtherGroupsRestartsNoDurableStore() throws IOException {
        writeSnapshot(0, 4 * MIB);
        startFetches(GROUPS, 2);

        assertThatAllFinish(GROUPS, 1);
    }

    @Test
    void allTransfersEndWhenTheirSourceFallsSilent() throws IOException {
        writeSnapshot(4 * MIB, 0);
        startFetches(GROUPS, 2);
        silent = true;
        stage.advance(Duration.ofMinutes(15));

        assertThat(outcomes).hasSize(GROUPS).allMatch(Event.SnapshotFailed.class::isInstance);
    }

    @Test
    void abandonedTransfersHoldUpNoLaterOne() throws IOException {
        writeSnapshot(4 * MIB, 0);
        startFetches(2 * GROUPS, 2);
        stage.advance(Duration.ofSeconds(1));
        fetches.forEach(SnapshotFetch::abandon);
        startFetches(1, 2);

        assertThatAllFinish(1, 1);
    }
}
