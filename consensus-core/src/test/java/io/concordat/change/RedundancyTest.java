package io.concordat.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Redundancy;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RedundancyTest {
    private static final Set<String> READY = Set.of();
    private static final Set<String> BEHIND = Set.of(Condition.BEHIND);

    @Test
    void aVoterThatIsBehindIsNoSpareAndNeitherIsAReadyLearner() {
        Redundancy three = new Redundancy(raft(3), Map.of(1, READY, 2, READY, 3, BEHIND, 4, READY));
        assertThat(three.spareVoters()).hasValue(0);
        assertThat(three.warning("main").orElseThrow()).contains("no redundancy, because node 3 is behind");
    }

    @Test
    void theWarningComesOnlyWhenNoVoterIsSpare() {
        Redundancy one = new Redundancy(raft(5), Map.of(1, READY, 2, READY, 3, READY, 4, READY, 5, BEHIND));
        assertThat(one.spareVoters()).hasValue(1);
        assertThat(one.warning("main")).isEmpty();

        Redundancy withOneDown = new Redundancy(raft(5), Map.of(1, READY, 2, READY, 4, BEHIND, 5, BEHIND));
        assertThat(withOneDown.spareVoters()).hasValue(-1);
        assertThat(withOneDown.warning("main").orElseThrow()).contains("nodes 4, 5 are behind");
    }

    @Test
    void aLearnerThatIsBehindIsNoReasonToWarn() {
        assertThat(new Redundancy(raft(1), Map.of(1, READY, 2, BEHIND)).warning("main"))
                .isEmpty();
    }

    @Test
    void nothingIsClaimedForAPluggedInProtocol() {
        Roster roster = new Roster("fixed-leader", raft(3).members());
        Redundancy unknown = new Redundancy(roster, Map.of(1, READY, 2, READY, 3, BEHIND));
        assertThat(Redundancy.quorum(roster)).isEmpty();
        assertThat(unknown.spareVoters()).isEmpty();
        assertThat(unknown.warning("main")).isEmpty();
    }

    /** So many voters, and a learner. */
    private static Roster raft(int voters) {
        return new Roster(
                "raft",
                IntStream.rangeClosed(1, voters + 1)
                        .mapToObj(node -> new ClusterMember(
                                node, Bytes.utf8(("" + node).repeat(32)), node <= voters, "h", node, 0, ""))
                        .toList());
    }
}
