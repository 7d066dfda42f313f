package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What late proposals cost a group of correct members. The first primary is node 1, and the request timeout is 2 s. */
class LostClusterTimeTest {
    private static final long SECOND = 1_000_000_000L;

    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void oneBatch() {
        group.settle();
        group.requests(1);
        group.pass(600);
    }

    @Test
    void proposalsThatAreLateByLessThanHalfASecondCostNoView() {
        proposeWithDelay(400);

        awaitDeadline();

        assertThat(group.member(2).view()).isZero();
    }

    @Test
    void theTimeLostOnASlowLinkCostsOneViewAtMost() {
        proposeWithDelay(650);

        awaitDeadline();
        awaitDeadline();

        assertThat(group.member(2).view()).isLessThanOrEqualTo(1);
    }

    @Test
    void theTimeLostInAPauseWhileAnotherMemberIsDownCostsOneViewAtMost() {
        group.member(4).crash();
        group.pass(2_000);
        group.sent.clear();
        group.member(3).down = true;
        group.propose(1, 100);
        group.pass(4_000);
        group.member(3).down = false;
        group.sent.stream().filter(f -> f.to() == 3).toList().forEach(group::deliver);
        group.settle();
        assertThat(group.executed()).containsOnly(3L);

        awaitDeadline();
        awaitDeadline();

        assertThat(group.member(2).view()).isLessThanOrEqualTo(1);
    }

    @Test
    void aPrimaryThatWakesUpStillProposesATimeThatItsBackupsAccept() {
        proposeWithDelay(650);
        group.pass(600);
        // A sleeping group has no ticks and no beats, and its members wake up one by one.
        group.now += 10 * SECOND;
        group.member(2).step(new Event.Tick());
        group.settle();

        group.requests(1);

        assertThat(group.executed()).containsOnly(63L);
    }

    /** Backups that were away or have restarted accept more, so the primary may be the only one to keep the bound. */
    @Test
    void aPrimaryRegainsNoMoreThanTheSurplusWhateverItsBackupsAccept() {
        proposeWithDelay(650);
        group.requests(1);
        long proposed = time(primary());

        for (int backup : List.of(3, 4)) {
            group.deliver(new Flight(
                    backup, 1, new PbftMessage.Beat(0, 63, 0, true, false, false, false, proposed + 60 * SECOND)));
        }

        assertThat(time(primary()) - proposed).isBetween(0L, SECOND / 2);
    }

    /** The primary takes its fastest proposal for the round trip, and here the only ones so far have stalled. */
    @ParameterizedTest
    @ValueSource(ints = {1_500, 8_000})
    void aViewThatBeginsWithSlowProposalsDoesNotStaySlow(int stalledMillis) {
        group.member(2).step(new Event.Received(3, TestSignatures.complaints(0, 3, 4)));
        group.settle();
        group.pass(600);
        group.lose(f -> f.message() instanceof PrePrepare);
        group.sent.clear();
        group.propose(2, 100);
        group.settle();
        List<Flight> stalled = group.sent.stream()
                .filter(f -> f.message() instanceof PrePrepare)
                .toList();
        group.pass(stalledMillis);
        group.loseNothing();
        stalled.forEach(group::deliver);
        group.pass(600);

        long began = group.now;
        for (int request = 0; request < 100; request++) {
            long before = group.member(2).executed();
            group.propose(2, 101 + request);
            group.settle();
            while (group.member(2).executed() == before && group.now - began < 60 * SECOND) {
                group.pass(10);
            }
        }

        assertThat(group.member(2).view()).isOne();
        assertThat(group.now - began).as("the time for 100 slots").isLessThan(10 * SECOND);
    }

    /** Only the primary gets the requests. Backups that held them would replace it as plainly slow. */
    private void proposeWithDelay(long millis) {
        group.lose(f -> f.message() instanceof PrePrepare);
        for (int batch = 0; batch < 60; batch++) {
            group.sent.clear();
            group.propose(1, 200 + batch);
            group.settle();
            List<Flight> proposals = group.sent.stream()
                    .filter(f -> f.message() instanceof PrePrepare)
                    .toList();
            group.pass(millis);
            proposals.forEach(group::deliver);
            group.settle();
        }
        group.loseNothing();
        assertThat(group.executed()).containsOnly(62L);
    }

    /** As the engine does, tells each backup when a deadline is due, until the primary may propose that time. */
    private void awaitDeadline() {
        group.pass(600);
        long deadline = time(primary()) + 5 * SECOND;
        long latest = group.now + 60 * SECOND;
        while (time(primary()) < deadline) {
            assertThat(group.now).as("the clock, while the deadline waits").isLessThan(latest);
            for (TestMember member : group.all) {
                if (!member.down && member != primary() && time(member) >= deadline) {
                    member.step(new Event.Due(deadline));
                }
            }
            group.pass(10);
        }
        group.requests(1);
    }

    private TestMember primary() {
        return group.member(1 + (int) (group.member(2).view() % group.all.size()));
    }

    private long time(TestMember member) {
        return member.protocol.proposableTime(group.now);
    }
}
