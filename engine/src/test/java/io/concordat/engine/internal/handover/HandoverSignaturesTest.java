package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Handover;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which signatures make the certificate of a handover. */
class HandoverSignaturesTest {
    private final Configuration first = TestEpochs.first("pbft", 4);
    private final RecordedLinks links = new RecordedLinks();
    private final HandoverSignatures signatures = new HandoverSignatures(first.roster(), TestEpochs.VERIFIER, links);
    private final Handover own = endingAt(7);

    private Handover endingAt(long index) {
        Configuration next = first.next();
        return new Handover(
                TestEpochs.origin(first).context(0),
                index,
                Hash.ZERO,
                1,
                next.roster(),
                next.digest(),
                new TreeMap<>(),
                1);
    }

    private void signs(int node, Handover handover) {
        signatures.add(node, TestEpochs.signer(node).sign(handover.signedBytes()));
    }

    @Test
    void aCertificateNeedsAQuorumOfDistinctVoters() {
        signs(1, own);
        signs(2, own);
        signs(2, own);
        signs(9, own);
        assertThat(signatures.certificate(own)).isNull();

        signs(4, own);

        assertThat(signatures.certificate(own).signatures()).containsOnlyKeys(1, 2, 4);
    }

    @Test
    void aSignatureOfAnotherEndDoesNotCountAndIsReported() {
        signs(1, own);
        signs(2, endingAt(8));
        signs(3, own);

        assertThat(signatures.certificate(own)).isNull();
        assertThat(links.forgers).containsExactly(2);
    }
}
