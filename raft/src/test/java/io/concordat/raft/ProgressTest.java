package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.raft.FollowerProgress.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader records about a follower, and what it sends next. */
class ProgressTest {
    private static final List<LogEntry> CHAIN = Bench.chain(1, 1, 1, 1, 1, 1);

    private static List<LogEntry> entries(int from, int to) {
        return CHAIN.subList(from - 1, to);
    }

    private static void sent(FollowerProgress p, List<LogEntry> entries, long now) {
        p.sent(Bench.at(CHAIN, p.next() - 1), entries, now);
    }

    private static FollowerProgress replicating(int window) {
        FollowerProgress p = new FollowerProgress(2, window, 0);
        sent(p, List.of(), 0);
        p.arrived(1, true, 0);
        return p;
    }

    @Test
    void aFollowerIsProbedUntilItAcknowledgesAndAgainAfterARefusal() {
        FollowerProgress p = new FollowerProgress(2, 1_000, 0);
        assertThat(p.state()).isEqualTo(State.PROBE_DUE);
        sent(p, List.of(), 0);
        assertThat(p.state()).isEqualTo(State.PROBE_SENT);
        assertThat(p.admits(30, 30)).isFalse();
        p.arrived(1, true, 1);
        sent(p, entries(2, 4), 1);
        assertThat(p.askAgain(5, 7)).isNull();
        assertThat(p.state()).as("a late answer changes no state").isEqualTo(State.REPLICATING);
        p.refused(3, 1);
        assertThat(p.state()).isEqualTo(State.PROBE_DUE);
    }

    @Test
    void R36_aStaleRefusalMovesNothing() {
        FollowerProgress p = replicating(1_000);
        sent(p, entries(2, 4), 1);
        p.arrived(3, true, 2);
        p.refused(2, 0);
        assertThat(p.next()).isEqualTo(5);
        assertThat(p.match()).isEqualTo(3);
        p.reconnected();
        p.refused(2, 0);
        assertThat(p.next()).isEqualTo(4);
    }

    /** Whatever the hints say, each refusal of the newest probe is followed by one further back. */
    @Test
    void R38_everyRefusedProbeIsFollowedByOneFurtherBack() {
        for (long hint = 0; hint <= 9; hint++) {
            FollowerProgress p = new FollowerProgress(7, 1_000, 0);
            long probes = 0;
            while (p.next() > 1) {
                sent(p, List.of(), probes);
                long asked = p.next() - 1;
                p.refused(asked, hint);
                assertThat(p.next()).isBetween(1L, asked);
                assertThat(p.admits(0, 30)).isTrue();
                assertThat(++probes).isLessThan(8);
            }
        }
    }

    @Test
    void R40_R48_theWindowIsCountedInBytesAndReleasedWhenLost() {
        FollowerProgress p = replicating(100);
        sent(p, entries(2, 4), 1);
        assertThat(p.bytesInFlight()).isEqualTo(90);
        assertThat(p.admits(30, 30)).isFalse();
        p.arrived(2, true, 2);
        assertThat(p.bytesInFlight()).isEqualTo(90);
        p.arrived(4, true, 3);
        assertThat(p.bytesInFlight()).isZero();
        sent(p, entries(5, 6), 4);
        assertThat(p.overdue(9, 6)).isFalse();
        assertThat(p.overdue(10, 6)).isTrue();
        p.reconnected();
        assertThat(p.bytesInFlight()).isZero();
        assertThat(p.next()).isEqualTo(5);
        assertThat(p.admits(0, 30)).isTrue();
    }

    @Test
    void F10_anOverdueAnswerStillCounts() {
        FollowerProgress p = replicating(1_000);
        sent(p, entries(2, 4), 1);
        assertThat(p.askAgain(0, 7)).isEqualTo(Bench.at(CHAIN, 4));
        assertThat(p.overdue(12, 6)).isFalse();
        assertThat(p.session()).isEqualTo(1);
        assertThat(p.bytesInFlight()).isEqualTo(90);
        p.arrived(4, true, 14);
        assertThat(p.match()).isEqualTo(4);
    }

    @Test
    void F10_aProbeBeforeTheBeginningOfTheLogIsNotRepeated() {
        FollowerProgress p = new FollowerProgress(5, 1_000, 0);
        sent(p, List.of(), 1);
        assertThat(p.askAgain(5, 7)).isNull();
        assertThat(p.admits(0, 30)).as("the snapshot may be offered").isTrue();
    }

    @Test
    void aBatchLargerThanTheWindowIsSentAlone() {
        FollowerProgress p = replicating(10);
        assertThat(p.admits(30, 30)).isTrue();
        sent(p, entries(2, 2), 1);
        assertThat(p.admits(30, 30)).isFalse();
    }

    @Test
    void R37_aNewIncarnationReportsItsLogAgainButItsAcknowledgementsRemain() {
        FollowerProgress p = replicating(1_000);
        sent(p, entries(2, 4), 1);
        p.arrived(4, true, 2);
        long session = p.session();
        p.restarted(6);
        assertThat(p.session()).isGreaterThan(session);
        assertThat(p.match()).isZero();
        assertThat(p.acknowledged()).isEqualTo(4);
        assertThat(p.next()).isEqualTo(6);
    }

    @Test
    void aFollowerThatLostAcknowledgedEntriesIsProbedFurtherBack() {
        FollowerProgress p = replicating(1_000);
        sent(p, entries(2, 4), 1);
        p.arrived(4, true, 2);
        p.reconnected();
        p.refused(4, 1);
        assertThat(p.match()).isZero();
        assertThat(p.next()).isEqualTo(2);
        assertThat(p.acknowledged()).isEqualTo(4);
    }

    @Test
    void entriesStoredDuringARecoveryDoNotCountTowardsACommit() {
        FollowerProgress p = replicating(1_000);
        sent(p, entries(2, 4), 1);
        p.arrived(4, false, 2);
        assertThat(p.match()).isEqualTo(1);
        assertThat(p.bytesInFlight()).isZero();
        assertThat(p.next()).isEqualTo(5);
    }
}
