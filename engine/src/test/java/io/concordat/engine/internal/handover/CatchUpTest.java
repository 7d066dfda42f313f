package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that has missed the end of an epoch believes no single source. */
class CatchUpTest {
    private final Configuration raft = TestEpochs.first("raft", 4);
    private final EpochHistory origin = TestEpochs.origin(raft);
    private final List<LogEntry> chain = TestEpochs.chain(origin, 3, 6);
    private final List<String> sent = new ArrayList<>();
    private final EpochLinks links = new EpochLinks() {
        @Override
        public void send(int to, Message message) {
            sent.add(to + " after " + message.index());
        }

        @Override
        public List<Integer> connected() {
            return List.of(2, 3);
        }

        @Override
        public void forged(int node, String what) {
            sent.add(node + " forged");
        }
    };

    private EpochHistory switched() throws MalformedException {
        return TestEpochs.ended(
                origin, TestEpochs.position(chain.get(4)), raft.next().withProtocol("pbft"));
    }

    private TailFetch tailAfterTwo(long mostBytes) throws MalformedException {
        TailFetch fetch = new TailFetch(
                switched().into(1).handover(), TestEpochs.position(chain.get(1)), mostBytes, links.connected(), links);
        fetch.tick(0, node -> false);
        return fetch;
    }

    private static EpochMessage.Entries answer(List<LogEntry> entries) {
        return new EpochMessage.Entries(
                0,
                9,
                1,
                entries.stream()
                        .map(entry -> new EpochMessage.ProvedEntry(entry, Bytes.EMPTY))
                        .toList());
    }

    @Test
    void entriesAreTakenOnlyUpToTheCertifiedEnd() throws Exception {
        TailFetch fetch = tailAfterTwo(1_000);
        assertThat(fetch.received(2, answer(chain.subList(2, 4)), 0)).isNull();
        assertThat(fetch.received(2, answer(chain.subList(4, 6)), 0)).isEqualTo(chain.subList(2, 5));
    }

    @Test
    void aSourceWithAnotherHistoryIsReplaced() throws Exception {
        TailFetch fetch = tailAfterTwo(1_000);
        List<LogEntry> forged = new ArrayList<>(chain.subList(2, 5));
        forged.set(1, new LogEntry(3, forged.get(1).hash(), Batch.of(4, 99, 0, List.of())));
        assertThat(fetch.received(2, answer(forged), 0)).isNull();
        assertThat(sent).containsExactly("2 after 2", "2 forged", "3 after 2");
        assertThat(fetch.received(3, answer(chain.subList(2, 5)), 0)).isEqualTo(chain.subList(2, 5));
    }

    @Test
    void aTailThatIsTooLongOrTooSlowIsGivenUp() throws Exception {
        TailFetch fetch = tailAfterTwo(10);
        assertThat(fetch.received(2, answer(chain.subList(2, 4)), 0)).isNull();
        assertThat(fetch.failed()).isFalse();
        fetch.tick(3_000_000_000L, node -> false);
        assertThat(fetch.failed()).isTrue();
    }

    @Test
    void afterASwitchToPbftOneFormerRaftVoterDoesNotVouchForTheBase() throws Exception {
        SnapshotOffers offers = new SnapshotOffers(switched());
        SnapshotId base = new SnapshotId(5, 0, chain.get(4).hash(), Hash.ZERO, Hash.ZERO, 1, 1);
        offers.put(1, List.of(base, base));
        offers.put(9, List.of(base));
        offers.put(2, List.of(new SnapshotId(5, 0, base.hash(), base.hash(), Hash.ZERO, 1, 1)));
        assertThat(offers.best(id -> true)).isNull();
        offers.put(3, List.of(base));
        assertThat(offers.best(id -> true).id()).isEqualTo(base);
    }
}
