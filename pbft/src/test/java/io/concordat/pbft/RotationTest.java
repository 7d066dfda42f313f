package io.concordat.pbft;

import static io.concordat.pbft.BusyGroup.NEVER;
import static io.concordat.pbft.BusyGroup.isProposal;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.settings.Rotation;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code pbft.rotation-interval} guarantees. Node 1 has the first turn. */
class RotationTest {
    private BusyGroup busy;
    private TestGroup group;

    private void start(int size, String interval) {
        group = new TestGroup(size);
        busy = new BusyGroup(group, Map.of(Rotation.KEY, interval));
    }

    private void assertTurns(long from, long to, long millis) {
        assertThat(LongStream.rangeClosed(from, to).map(busy::millisOf))
                .allSatisfy(turn -> assertThat(turn).isBetween(millis - 20, millis + 250));
    }

    @ParameterizedTest
    @CsvSource({"PRE_PREPARE, 1000000", "PRE_PREPARE, 1800", "NEW_VIEW, 1000000", "NEW_VIEW, 1800"})
    void aPrimaryThatDelaysAndClaimsTransitDoesNotProlongItsTurn(Phase delayed, long millis) {
        start(4, "2s");
        group.all.forEach(member -> member.protocol.inTransit(Set.of(2)));
        busy.delay(f -> f.from() == 2 && f.matches(delayed) ? millis : 0);

        busy.pass(14_000);

        assertTurns(0, 5, 2_000);
        assertThat(busy.reasons(4)).allMatch(reason -> reason.endsWith("has had its turn"));
    }

    @Test
    void twoFaultyNeighboursOfSevenDoNotMakeTheTurnsGrow() {
        start(7, "1s");
        busy.delay(f -> f.from() <= 2 && isProposal(f) ? NEVER : 0);

        busy.pass(11_000);

        assertTurns(0, 8, 1_000);
    }

    @Test
    void allTurnsGrowAlikeWhileTheyAreTooShortForAProposalAndShrinkAfterwards() {
        start(4, "1s");
        group.all.forEach(member -> member.protocol.inTransit(Set.of(1, 2, 3, 4)));
        busy.delay(f -> isProposal(f) ? 2_500 : 0);
        busy.pass(32_000);
        assertThat(busy.answers).isGreaterThanOrEqualTo(5);
        assertTurns(busy.witness.view() - 4, busy.witness.view() - 1, 4_000);

        busy.delay(f -> 0);
        busy.pass(42_000);
        assertTurns(busy.witness.view() - 4, busy.witness.view() - 1, 1_000);
    }

    @Test
    void turnsGrowWhileNewViewsAreSlowUnderMoreThanFPrimaries() {
        start(4, "4s");
        long slow = 750;
        busy.delay(f -> f.matches(Phase.NEW_VIEW) && f.from() == 2 ? slow : 0);
        busy.pass(40_000);
        assertThat(busy.witness.view()).isGreaterThanOrEqualTo(9);

        busy.delay(f -> f.matches(Phase.NEW_VIEW) ? slow : 0);
        busy.pass(24_000);
        long before = busy.witness.view();
        busy.pass(32_000);

        assertThat(busy.witness.view() - before).isEqualTo(2);
    }

    @Test
    void aClientThatBypassesThePrimariesOfABusyGroupDoesNotMakeTheTurnsGrow() {
        start(4, "1s");
        group.all.forEach(member -> member.machineBlocked = true);
        busy.pass(100);
        busy.reachesPrimary = false;

        busy.pass(6_000);

        assertTurns(0, 4, 1_000);
    }

    @Test
    void theTurnOfAMemberThatHangsCostsNoTimeout() {
        start(4, "2s");
        busy.pass(500);
        group.member(3).crash();

        busy.pass(7_000);

        assertThat(busy.millisOf(2)).isLessThanOrEqualTo(20);
        assertTurns(3, 3, 2_000);
        assertThat(busy.reasons(4)).contains("its primary, node 3, is down, so its turn is skipped");
    }

    @Test
    void pretendedLossesShortenTheTurnOfEachPrimaryOnlyOnce() {
        start(4, "12s");
        group.member(3).crash();

        busy.passWithPretendedLosses(3, 55_000);

        assertThat(busy.millisOf(1)).isLessThan(11_000);
        assertTurns(4, 5, 12_000);
    }

    @Test
    void aWipedMemberReturnsWhileThePrimariesTakeTurns() {
        start(4, "1s");
        busy.pass(1_500);
        group.member(3).wipe();
        group.member(3).start();

        busy.pass(5_000);

        assertThat(group.member(3).protocol.status().stateLost()).isFalse();
    }

    @Test
    void aBackupKeepsUpAlthoughThePrimaryTricklesProposalsToIt() {
        start(4, "5s");
        busy.thinkMillis = 0;
        group.member(2).protocol.inTransit(Set.of(1));
        Deque<Flight> held = new ArrayDeque<>();
        group.lose(f -> f.from() == 1 && f.to() == 2 && isProposal(f) && held.add(f));

        for (int slot = 0; slot < 20; slot++) {
            busy.pass(100);
            group.deliver(held.removeFirst());
        }

        assertThat(busy.witness.executed()).isGreaterThan(150);
        assertThat(group.member(2).executed()).isGreaterThan(busy.witness.executed() - 40);
    }

    @Test
    void aRequestAfterAQuietSpellIsDecidedBeforeTheTurnEndsSoNoClusterTimeIsLost() {
        start(4, "1s");
        busy.thinkMillis = 3_000;
        busy.delay(f -> isProposal(f) ? 100 : 0);

        busy.pass(10_000);

        assertThat(busy.witness.view()).isEqualTo(3);
        assertThat(busy.witness.protocol.proposableTime(group.now)).isBetween(9_300_000_000L, 10_000_000_000L);
    }

    @Test
    void theLastPrimaryForwardsAtOnceWhatClientsStillSendToIt() {
        start(4, "1s");
        busy.pass(1_300);
        long before = busy.witness.executed();

        group.member(1).step(new Event.BundlePending(TestMember.request(1_000)));
        group.pass(30);

        assertThat(busy.witness.executed()).isEqualTo(before + 1);
    }

    @Test
    void theLastPrimaryDoesNotHurryToForwardWhileItsStateMachineIsBusy() {
        start(4, "1s");
        group.member(1).machineBlocked = true;
        busy.pass(1_300);
        long before = busy.witness.executed();

        group.member(1).step(new Event.BundlePending(TestMember.request(1_000)));
        group.pass(30);

        assertThat(busy.witness.executed()).isEqualTo(before);
    }

    @Test
    void aMemberStaysReadyBetweenTwoTurnsUnlessTheNextOneDoesNotBegin() {
        start(4, "2s");
        busy.delay(f -> f.matches(Phase.NEW_VIEW) ? NEVER : 0);

        busy.pass(2_500);
        assertThat(busy.witness.protocol.status().leader()).isZero();
        assertThat(busy.witness.protocol.servingLeader()).isEqualTo(2);

        busy.pass(1_000);
        assertThat(busy.witness.protocol.servingLeader()).isZero();
    }
}
