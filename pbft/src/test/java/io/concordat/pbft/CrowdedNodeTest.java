package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Other groups of the node have work too, so messages wait in queues. The request timeout is 2 s. */
class CrowdedNodeTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void fewBusyGroupsLeaveTheTimeoutAsItIs() {
        withholdARequest(7);
        group.pass(2_500);
        assertThat(group.member(2).view()).isPositive();
    }

    @Test
    void aPrimaryThatRunsGetsMoreTimeButNotForEver() {
        withholdARequest(20);
        group.pass(9_500);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
        group.pass(1_000);
        assertThat(group.member(2).view()).isPositive();
    }

    @Test
    void noNumberOfGroupsGivesMoreThanSixteenTimeouts() {
        withholdARequest(1_000);
        group.pass(33_000);
        assertThat(group.member(2).view()).isPositive();
    }

    @Test
    void aSilentPrimaryIsReplacedAfterThreeTimeouts() {
        withholdARequest(60);
        group.member(1).crash();
        group.pass(6_500);
        assertThat(group.member(2).protocol.status().leader()).isEqualTo(2);
    }

    @Test
    void theLastRequestOfABurstKeepsSomeOfItsTime() {
        withholdARequest(60);
        group.pass(10_000);
        busyGroups(1);
        group.pass(5_000);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
        group.pass(8_000);
        assertThat(group.member(2).view()).isPositive();
    }

    @Test
    void aNewViewThatMayBeQueuedIsRarelySentAgain() {
        busyGroups(60);
        group.pass(1_000);
        group.lose(flight -> flight.to() == 4 && flight.message() instanceof PbftMessage.NewView);
        group.member(1).crash();
        group.all.forEach(member -> member.step(new Event.PeerUnreachable(1, true)));
        group.pass(200);
        group.sent.clear();
        group.pass(8_000);
        assertThat(group.sent)
                .filteredOn(flight -> flight.from() == 2 && flight.message() instanceof PbftMessage.NewView)
                .hasSizeBetween(1, 3);
        group.loseNothing();
        group.pass(4_500);
        assertThat(group.member(4).protocol.status().leader()).isEqualTo(2);
    }

    @Test
    void aProposalThatSeemsEarlyAfterALateOneWaitsInsteadOfBeingDropped() {
        busyGroups(60);
        group.pass(1_000);
        group.lose(flight -> flight.from() == 1 || flight.to() == 1);
        group.sent.clear();
        group.propose(1, 1);
        group.pass(3_000);
        group.propose(1, 2);
        List<TestGroup.Flight> proposals = group.sent.stream()
                .filter(flight -> flight.message() instanceof PbftMessage.PrePrepare)
                .toList();
        long before = group.member(2).executed();

        proposals.forEach(group::deliver);
        group.pass(3_000);

        assertThat(group.member(2).executed()).isEqualTo(before + 2);
    }

    /** The primary restarts, and the next one loses power at that time. */
    @Test
    void theLongerWaitForANewViewEndsWhenItsPrimaryIsSilent() {
        group.requests(1);
        busyGroups(64);
        group.pass(1_000);
        group.member(2).crash();
        group.member(1).crash();
        group.member(1).start();
        busyGroups(64);

        group.pass(8_000);

        assertThat(group.member(3).protocol.status().leader()).isEqualTo(3);
    }

    /** The backups wait for a request whose votes do not arrive. The beats of the primary do. */
    private void withholdARequest(int busyGroups) {
        busyGroups(busyGroups);
        group.pass(1_000);
        group.lose(flight -> flight.message() instanceof PbftMessage.Vote);
        for (int backup : List.of(2, 3, 4)) {
            group.member(backup).step(new Event.BundlePending(TestMember.request(1)));
        }
        group.member(1).step(new Event.Received(2, new PbftMessage.Forward(TestMember.request(1))));
    }

    private void busyGroups(int groups) {
        group.all.forEach(member -> member.protocol.busyGroups(groups));
    }
}
