package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.Certificates.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What members report when their window is used up. */
class StallTest {
    private final TestGroup group = new TestGroup(4);

    private List<String> reports() {
        return group.all.stream()
                .filter(member -> !member.down)
                .map(member -> member.protocol.stall())
                .toList();
    }

    @Test
    void differingSignaturesNameRecoverEvenAfterARestartWithEqualStates() {
        group.member(3).rotten = true;
        group.member(4).rotten = true;
        group.requests(100);
        assertThat(reports()).as("the next checkpoint may still be equal").containsOnly("");
        group.requests(40);
        assertThat(reports()).allMatch(report -> report.contains("concordat recover"));

        for (TestMember member : group.all) {
            member.crash();
            member.rotten = false;
            member.start();
        }
        assertThat(group.all)
                .as("none is ready")
                .allMatch(member -> member.protocol.servingLeader() == 0
                        || !member.protocol.stall().isEmpty());
        group.pass(5_000);

        assertThat(reports()).allMatch(report -> report.contains("concordat recover"));
    }

    @Test
    void aMemberThatRestartsReportsAStallAsSoonAsAQuorumConfirmsIt() {
        group.member(3).rotten = true;
        group.member(4).crash();
        group.requests(140);

        group.member(2).crash();
        group.member(2).start();
        group.pass(1_000);

        assertThat(group.member(2).protocol.stall()).contains("Start the members that are down");
    }

    @Test
    void aMemberThatRestartsWithAFullWindowReportsNoStallOfAGroupThatHasMovedOn() {
        TestMember behind = group.member(4);
        group.lose(flight -> flight.to() == 4
                && !(flight.matches(Phase.PRE_PREPARE)
                        || flight.matches(Phase.PREPARE)
                        || flight.matches(Phase.COMMIT)));
        group.requests(140);
        assertThat(group.executed()).containsExactly(141L, 141L, 141L, 129L);

        behind.crash();
        behind.start();
        group.pass(1_000);
        assertThat(behind.protocol.stall()).as("before it hears the others").isEmpty();

        group.lose(flight -> flight.to() == 4 && !(flight.message() instanceof PbftMessage.Beat));
        group.pass(11_000);
        assertThat(behind.protocol.stall())
                .as("while the proofs are on their way")
                .isEmpty();
    }

    @Test
    void aMemberThatIsDownCanStillCompleteTheQuorum() {
        group.member(3).rotten = true;
        group.member(4).crash();
        group.requests(140);
        assertThat(reports()).as("a short wait is usual").containsOnly("");
        group.pass(10_100);
        assertThat(reports()).allMatch(report -> report.contains("Start the members that are down"));

        group.member(4).start();
        group.pass(5_000);

        assertThat(reports()).containsOnly("");
        assertThat(group.executed()).allMatch(index -> index > 129);
    }
}
