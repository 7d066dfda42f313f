package io.concordat.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StateEvidenceTest {
    private static final StatusReply FRESH = StatusReply.getDefaultInstance();
    private static final StatusReply OUTVOTED =
            StatusReply.newBuilder().setDifferedAt(7).build();

    private static StatusReply differedFrom(int peer) {
        return StatusReply.newBuilder().putDifferedFrom(peer, 7).build();
    }

    @Test
    void aPeerShowsTheDifferenceOfAMemberThatHasLostItsDisk() {
        assertThat(StateEvidence.difference(Map.of(1, differedFrom(3), 3, FRESH), Set.of()))
                .get()
                .asString()
                .contains("node 1 from node 3 at index 7");
    }

    @Test
    void anOutvotedMemberShowsItAfterAllHaveRestarted() {
        assertThat(StateEvidence.difference(Map.of(1, FRESH, 3, OUTVOTED), Set.of()))
                .get()
                .asString()
                .contains("node 3 from a quorum at index 7");
    }

    @Test
    void aCorruptedMemberNeitherAccusesNorIsAccused() {
        assertThat(StateEvidence.difference(Map.of(1, differedFrom(3), 3, differedFrom(1)), Set.of(3)))
                .isEmpty();
        assertThat(StateEvidence.difference(Map.of(3, OUTVOTED), Set.of(3))).isEmpty();
    }

    @Test
    void aCorruptedMemberExcusesNoOther() {
        assertThat(StateEvidence.difference(Map.of(1, differedFrom(2)), Set.of(3)))
                .isPresent();
    }
}
