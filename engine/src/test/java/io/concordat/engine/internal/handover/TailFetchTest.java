package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Handover;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The last entries of an epoch are proved by its certificate, not by the member that sends them. */
class TailFetchTest {
    private final Configuration first = TestEpochs.first("pbft", 4);
    private final EpochHistory origin = TestEpochs.origin(first);
    private final List<LogEntry> chain = TestEpochs.chain(origin, 0, 4);
    private final List<LogEntry> missing = chain.subList(1, 4);
    private final RecordedLinks links = new RecordedLinks();
    private TailFetch fetch;

    @BeforeEach
    void askNodeTwoAndThenNodeThree() throws MalformedException {
        Handover handover = TestEpochs.ended(origin, TestEpochs.position(chain.get(3)), first.next())
                .into(1)
                .handover();
        fetch = new TailFetch(handover, TestEpochs.position(chain.get(0)), 1 << 20, List.of(2, 3), links);
        fetch.tick(0, node -> false);
    }

    private List<LogEntry> answers(int node, List<LogEntry> entries) {
        List<EpochMessage.ProvedEntry> proved = entries.stream()
                .map(entry -> new EpochMessage.ProvedEntry(entry, Bytes.EMPTY))
                .toList();
        return fetch.received(node, new EpochMessage.Entries(0, 4, 0, proved), 0);
    }

    @Test
    void aChainThatLeadsToAnotherEndIsRefusedAndTheNextSourceIsAsked() {
        assertThat(answers(2, TestEpochs.chain(origin, 5, 4).subList(1, 4))).isNull();

        assertThat(links.forgers).containsExactly(2);
        assertThat(links.receivers).containsExactly(2, 3);
        assertThat(answers(3, missing)).isEqualTo(missing);
    }

    @Test
    void anotherBatchUnderTheRightHashIsRefused() {
        LogEntry replaced = new LogEntry(0, chain.get(2).hash(), Batch.of(3, 99, 0, List.of()));

        assertThat(answers(2, List.of(chain.get(1), replaced, chain.get(3)))).isNull();

        assertThat(links.forgers).containsExactly(2);
    }
}
