package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Under PBFT, node 2 offers a snapshot with a valid proof and never supplies it. Nodes 3 and 4 are correct. */
class BaseFetchTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long FALSE_INDEX = 50;
    private static final long TRUE_INDEX = 60;

    private final Configuration first = TestEpochs.first("pbft", 4);
    private final EpochHistory origin = TestEpochs.origin(first);
    private final LogTail boundary =
            TestEpochs.position(TestEpochs.chain(origin, 0, 5).get(4));
    private final DrivenLoop loop = new DrivenLoop();
    private final List<Integer> askedForOffers = new ArrayList<>();
    private final List<Long> fetchedIndexes = new ArrayList<>();
    private long now;

    private final EpochLinks links = new EpochLinks() {
        @Override
        public void send(int to, Message message) {
            askedForOffers.add(to);
        }

        @Override
        public List<Integer> connected() {
            return List.of(2, 3, 4);
        }

        @Override
        public void forged(int node, String what) {
            throw new AssertionError(what);
        }
    };

    @Test
    void theOthersAreAskedAndASlowTransferGivesWayToTheirOffer() throws Exception {
        BaseFetch fetch = fetchingFromTheFaultyVoter();
        assertThat(askedForOffers).contains(3, 4);
        fetch.received(2, later(FALSE_INDEX));
        fetch.received(3, later(TRUE_INDEX));

        // The clock moves and no timer runs, as if the transfer always made a little progress.
        tickAfter(fetch, 29 * SECOND);
        assertThat(fetchedIndexes).doesNotContain(TRUE_INDEX);
        tickAfter(fetch, 2 * SECOND);

        assertThat(fetchedIndexes).endsWith(TRUE_INDEX);
    }

    @Test
    void aTransferGoesOnWhileASecondVoterOffersTheSameSnapshot() throws Exception {
        BaseFetch fetch = fetchingFromTheFaultyVoter();
        fetch.received(3, later(TRUE_INDEX));
        fetch.received(4, later(FALSE_INDEX));

        tickAfter(fetch, 60 * SECOND);

        assertThat(fetchedIndexes).containsOnly(FALSE_INDEX);
    }

    @Test
    void equalOffersOfTheBaseEndTheTransferAtOnce() throws Exception {
        BaseFetch fetch = fetchingFromTheFaultyVoter();
        SnapshotId base = new SnapshotId(boundary.index(), 0, boundary.hash(), Hash.ZERO, Hash.ZERO, 1, 1);

        fetch.received(3, new EpochMessage.Offers(List.of(base)));
        fetch.received(4, new EpochMessage.Offers(List.of(base)));
        loop.runAll();

        assertThat(fetchedIndexes).endsWith(boundary.index());
    }

    private BaseFetch fetchingFromTheFaultyVoter() throws MalformedException, IOException {
        EpochHistory history = TestEpochs.ended(origin, boundary, first.next());
        Clock clock = new Clock() {
            @Override
            public long monotonicNanos() {
                return now;
            }

            @Override
            public long wallMillis() {
                return 0;
            }
        };
        SnapshotFetch.Context context = new SnapshotFetch.Context(
                "main",
                clock,
                loop,
                loop,
                loop::execute,
                (to, message) -> fetchedIndexes.add(message.index()),
                1L << 30,
                node -> false);
        BaseFetch fetch = new BaseFetch(
                new LaterOffers(history, (snapshot, proof) -> List.of()),
                links,
                context,
                SnapshotStore.open(new InMemoryFolder()),
                snapshot -> {
                    throw new AssertionError("nobody has supplied " + snapshot);
                });
        fetch.received(2, later(FALSE_INDEX));
        tickAfter(fetch, 0);
        return fetch;
    }

    private void tickAfter(BaseFetch fetch, long nanos) {
        now += nanos;
        fetch.tick();
        loop.runAll();
    }

    private static EpochMessage.LaterOffer later(long index) {
        return new EpochMessage.LaterOffer(
                1, new SnapshotId(index, 0, Hash.ZERO, Hash.ZERO, Hash.ZERO, 1, 1), Bytes.EMPTY);
    }
}
