package io.concordat.client.internal.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.Threshold;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.Proposal;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.internal.survey.Survey;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one Byzantine member reports deceives no approver. */
class HeldApprovalsTest {
    private static final Bytes A = key(11);
    private static final Bytes B = key(12);
    private static final Configuration PRESENT = Configuration.first(
            new Roster(
                    "pbft",
                    IntStream.rangeClosed(1, 4)
                            .mapToObj(HeldApprovalsTest::voter)
                            .toList()),
            List.of(new EnrolledClient("a", A, true), new EnrolledClient("b", B, true)),
            List.of(),
            Settings.of(Map.of(Threshold.KEY, "2")),
            Threshold.REVISION);
    private static final Configuration NEXT = PRESENT.next();
    private static final Approvals NONE = new Approvals(new TreeMap<>());
    private static final Approvals BOTH = new Approvals(new TreeMap<>(Map.of(A, NEXT.digest(), B, NEXT.digest())));

    private static Bytes key(int number) {
        return Hash.of(Bytes.utf8("key " + number)).bytes();
    }

    private static ClusterMember voter(int node) {
        return new ClusterMember(node, key(node), true, "", 0, 0, "");
    }

    @Test
    void oneMemberCannotInventApprovals() {
        HeldApprovals held = new HeldApprovals(PRESENT, new TreeMap<>(Map.of(1, BOTH, 2, NONE, 3, NONE)));
        assertThat(held.digests()).isEmpty();
        assertThat(held.pending(NEXT).approvers()).isEmpty();
    }

    @Test
    void aMemberWithoutThemMattersOnlyIfTheChangeNeedsIt() {
        HeldApprovals held = new HeldApprovals(PRESENT, new TreeMap<>(Map.of(1, NONE, 2, BOTH, 3, BOTH)));
        held.requireEnough(new Proposal(NEXT, 0, false), false);
        assertThatThrownBy(() -> held.requireEnough(new Proposal(NEXT, 0, true), false))
                .isInstanceOf(ApprovalsNeeded.class)
                .hasMessageContaining("the nodes [1] have missed some");
    }

    @Test
    void oneMemberCannotAddToTheConfigurationOnWhichTheFirstChangeBuilds() {
        assertThat(Survey.difference(PRESENT, PRESENT.withMember(voter(1).at("other", 1, 2))))
                .isNull();
        assertThat(Survey.difference(PRESENT, PRESENT.withMember(voter(5).asVoter(false))))
                .isNotNull();
        assertThat(Survey.difference(PRESENT, PRESENT.withRights(A, List.of()))).isNotNull();
    }
}
