package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under PBFT no single member decides which state another one installs. */
class SnapshotOffersTest {
    private static final SnapshotId BASE = new SnapshotId(7, 0, Hash.ZERO, Hash.ZERO, Hash.ZERO, 100, 1);

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "raft"})
    void aBaseNeedsTwoOfFourVotersWhateverTheProtocolBeforeWas(String before) throws MalformedException {
        Configuration first = TestEpochs.first(before, 4);
        SnapshotOffers offers = new SnapshotOffers(TestEpochs.ended(
                TestEpochs.origin(first),
                new LogTail(0, BASE.index(), BASE.hash()),
                first.next().withProtocol("pbft")));

        offers.put(2, List.of(BASE));
        offers.put(9, List.of(BASE));
        assertThat(offers.best(any -> true)).isNull();

        offers.put(3, List.of(BASE));
        assertThat(offers.best(any -> true).id()).isEqualTo(BASE);
    }
}
