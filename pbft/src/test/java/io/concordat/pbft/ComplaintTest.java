package io.concordat.pbft;

import static io.concordat.pbft.TestSignatures.complaints;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.GroupContext;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.Complaints.Complaint;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that suspects its primary goes on voting until f+1 complain. Node 1 is the first primary. */
class ComplaintTest {
    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void exchangeBeats() {
        group.pass(600);
    }

    @Test
    void P72_aBackupThatWaitsInVainGoesOnVotingAndStopsComplaining() {
        group.lose(f -> f.isForward());
        group.member(4).step(new Event.BundlePending(TestMember.request(1)));
        group.pass(4_000);
        assertThat(group.sent).anyMatch(f -> f.from() == 4 && f.message() instanceof Complaints);

        group.member(3).crash();
        group.request(2);
        group.settle();
        assertThat(group.executed()).containsOnly(2L);

        group.loseNothing();
        group.pass(2_100);
        group.sent.clear();
        group.pass(1_000);
        assertThat(group.sent).noneMatch(f -> f.message() instanceof Complaints);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void P76_oneByzantineMemberEndsNoView() {
        for (int to = 1; to <= 3; to++) {
            for (long view = 0; view < 3; view++) {
                group.deliver(new Flight(4, to, complaints(view, 4)));
            }
        }
        group.pass(100);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void P72_complaintsOfDifferentTimesDoNotAddUp() {
        group.deliver(new Flight(3, 2, complaints(0, 3)));
        group.pass(700);
        group.deliver(new Flight(4, 2, complaints(0, 4)));
        group.deliver(new Flight(4, 2, complaints(0, 3)));
        group.pass(100);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void P77_complaintsAboutDifferentViewsDoNotAddUp() {
        group.deliver(new Flight(3, 2, complaints(0, 3)));
        group.deliver(new Flight(4, 2, complaints(7, 4)));
        assertThat(group.member(2).view()).isZero();
    }

    /** Node 4 is Byzantine, and shows its complaint to one member only. */
    @Test
    void P72_whoLeavesTakesTheOthersAlong() {
        group.member(4).crash();
        group.deliver(new Flight(4, 3, complaints(0, 3, 4)));
        group.settle();
        assertThat(group.all.subList(0, 3))
                .allMatch(member -> member.protocol.status().leader() == 2);
    }

    @Test
    void aMemberThatDoesNotVoteIsNotReadyAndRepeatsItsProof() {
        group.leavesAlone(3);
        group.lose(f -> f.message() instanceof Complaints);
        group.pass(1_000);
        assertThat(group.member(3).protocol.servingLeader()).isZero();
        assertThat(group.member(4).protocol.servingLeader()).isOne();

        group.loseNothing();
        group.pass(200);
        assertThat(group.all).allMatch(member -> member.protocol.servingLeader() == 2);
    }

    @Test
    void P87_aMemberThatHasLeftUnheardTakesTheOthersAlongAfterItsRestart() {
        group.leavesAlone(3);
        group.member(3).crash();
        group.member(3).start();
        group.loseNothing();
        group.pass(200);
        assertThat(group.all).allMatch(member -> member.protocol.status().leader() == 2);
    }

    @Test
    void aMemberThatHasLeftWithoutAProofCountsAsComplaining() {
        group.requests(1);
        group.lose(f -> f.from() == 1 && f.matches(Phase.VIEW_CHANGE));
        group.member(1).crash();
        group.member(1).start();
        group.pass(1_000);
        assertThat(group.all).extracting(TestMember::view).containsExactly(1L, 0L, 0L, 0L);

        group.deliver(new Flight(4, 2, complaints(0, 4)));
        group.settle();
        assertThat(group.all).allMatch(member -> member.protocol.status().leader() == 2);
    }

    @Test
    void P77_aProofOfAnEarlierViewChangesNothing() {
        group.deliver(new Flight(4, 3, complaints(0, 3, 4)));
        group.settle();
        group.all.forEach(member -> group.deliverForged(new Flight(4, member.node, complaints(0, 3, 4))));
        assertThat(group.all).allMatch(member -> member.protocol.status().leader() == 2);
    }

    @Test
    void P78_forgedProofsAreRejected() {
        Complaint own = complaints(0, 4).complaints().get(0);
        GroupContext here = TestSignatures.CONTEXT;
        GroupContext later = new GroupContext(here.cluster(), here.group(), here.epoch() + 1);
        List<Complaints> forged = List.of(
                new Complaints(0, List.of()),
                new Complaints(0, List.of(own, own)),
                complaints(0, 4, 5),
                complaints(0, 2, 3, 4),
                new Complaints(0, List.of(Complaint.sign(TestSignatures.signer(4), here, 0, 3), own)),
                new Complaints(0, List.of(Complaint.sign(TestSignatures.signer(3), later, 0, 3), own)),
                new Complaints(1, complaints(0, 3, 4).complaints()));

        assertThat(forged).noneMatch(message -> group.deliverForged(new Flight(4, 2, message)));
    }

    /** The bound on the views of a member that lost its state relies on it. */
    @Test
    void P79_aViewThatNoQuorumHasLeftForIsNotComplainedAbout() {
        group.leavesAlone(3);
        group.member(3).step(new Event.PeerUnreachable(2, true));
        group.pass(1_000);
        assertThat(group.sent)
                .noneMatch(f -> f.message() instanceof Complaints && f.message().term() > 0);
    }

    @Test
    void P74_theViewOfADeadMemberIsSkippedAtOnce() {
        group.member(2).crash();
        group.all.forEach(member -> member.step(new Event.PeerUnreachable(2, true)));
        group.pass(100);
        group.member(1).crash();
        group.member(1).start();
        group.member(1).step(new Event.PeerUnreachable(2, true));
        group.deliver(new Flight(4, 3, complaints(0, 3, 4)));
        group.pass(100);
        assertThat(group.member(4).protocol.status().leader()).isEqualTo(3);
    }

    @Test
    void P74_aPrimaryThatIsFarBehindGivesUpItsView() {
        group.lose(f -> f.to() == 2 && !(f.message() instanceof PbftMessage.Beat || f.matches(Phase.VIEW_CHANGE)));
        group.requests(200);
        group.pass(600);
        group.deliver(new Flight(4, 3, complaints(0, 3, 4)));
        group.pass(100);
        assertThat(group.member(4).protocol.status().leader()).isEqualTo(3);
    }
}
