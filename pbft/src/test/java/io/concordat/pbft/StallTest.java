package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertThat(reports()).doesNotContain("");
        group.pass(5_000);

        assertThat(reports()).allMatch(report -> report.contains("concordat recover"));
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
