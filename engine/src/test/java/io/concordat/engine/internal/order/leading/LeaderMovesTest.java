package io.concordat.engine.internal.order.leading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** As node 3 sees it, where the order is 1, 2, 3. */
class LeaderMovesTest {
    private static final long WAIT = 10;
    private static final List<Integer> WANTED = List.of(1, 2);

    private final LeaderMoves moves = new LeaderMoves();

    private int successor(long now, Integer... fit) {
        return moves.successor(WANTED, List.of(fit), WAIT, now);
    }

    @Test
    void aNewLeaderWaitsAndThenChoosesTheBestFitMember() {
        moves.leaderIs(3, WAIT, -100);
        assertThat(successor(-91, 1, 2, 4)).isZero();
        assertThat(successor(-90, 1, 2, 4)).isEqualTo(1);
        assertThat(successor(-90, 2, 4)).isEqualTo(2);
        assertThat(successor(-90, 4)).isZero();
    }

    @Test
    void aMemberMustBeFitForTheWholeWait() {
        moves.leaderIs(3, WAIT, 0);
        assertThat(successor(50)).isZero();
        assertThat(successor(59, 1)).isZero();
        assertThat(successor(60, 1)).isEqualTo(1);
    }

    @Test
    void aMemberThatKeepsLosingTheLeadershipWaitsLongerEachTime() {
        List<Long> waits = new ArrayList<>();
        long now = 0;
        for (int round = 0; round < 9; round++) {
            moves.leaderIs(1, WAIT, now);
            moves.leaderIs(0, WAIT, now);
            moves.leaderIs(3, WAIT, now);
            waits.add(moves.dueAt(1, WAIT) - now);
            now = moves.dueAt(1, WAIT);
        }
        assertThat(waits).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 640L, 640L);

        moves.leaderIs(1, WAIT, now);
        moves.leaderIs(3, WAIT, now + 1_300);
        assertThat(moves.dueAt(1, WAIT)).as("after a long calm").isEqualTo(now + 1_310);
    }

    @Test
    void aHandoverThatKeepsTheLeaderIsNoSetback() {
        moves.leaderIs(3, WAIT, 0);
        moves.leaderIs(0, WAIT, 5);
        moves.leaderIs(3, WAIT, 6);
        assertThat(successor(10, 1)).isEqualTo(1);
    }

    @Test
    void aMemberThatDoesNotTakeOverLetsTheNextOneGoFirst() {
        moves.leaderIs(3, WAIT, 0);
        moves.setback(1, WAIT, 10);
        assertThat(successor(11, 1, 2)).isEqualTo(2);
    }
}
