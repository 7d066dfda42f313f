package io.concordat.client.internal.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.approval.internal.Approvals;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.internal.survey.Survey;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
            Revisions.APPROVALS);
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
    void oneReportOfASignatureCountsUntilAQuorumDeniesIt() {
        Approvals signed = new Approvals(new TreeMap<>(), Set.of(NEXT.digest()));
        HeldApprovals three = new HeldApprovals(PRESENT, new TreeMap<>(Map.of(1, signed, 2, NONE, 3, NONE)));
        assertThat(three.leavesDoubt()).isTrue();
        assertThat(three.digests()).containsExactly(NEXT.digest());
        assertThat(three.pending(NEXT).difference()).last().asString().contains("claims to have signed");

        HeldApprovals all = new HeldApprovals(PRESENT, new TreeMap<>(Map.of(1, signed, 2, NONE, 3, NONE, 4, NONE)));
        assertThat(all.leavesDoubt()).isFalse();
        assertThat(all.digests()).isEmpty();
    }

    @Test
    void inventedSignaturesNeitherFloodNorBreakTheList() {
        Set<Hash> invented =
                IntStream.range(0, 1_000).mapToObj(i -> new Hash(key(i))).collect(Collectors.toSet());
        Approvals liar = new Approvals(new TreeMap<>(), invented);
        HeldApprovals held = new HeldApprovals(PRESENT, new TreeMap<>(Map.of(1, liar, 2, BOTH, 3, BOTH)));

        assertThat(held.digests()).hasSize(5).contains(NEXT.digest());
        assertThat(held.listed(NEXT.withSetting(Threshold.KEY, "many"))).isEmpty();
        held.requireEnough(new Proposal(NEXT, 0, false), false);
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
