package io.concordat.raft;

import io.concordat.config.internal.FaultModel;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the followers that a round of reads asks. The choice affects only speed: {@link LeaderReads} counts the
 * answers.
 *
 * <p>Once in each heartbeat interval a round is a <em>race</em>: it asks all followers, in place of the next heartbeat,
 * and shows who is quick and how long a majority takes. So no round relies on what was true before a pause or a sleep.
 * The other rounds ask those who answered first, and all when an answer takes a quarter longer than in the race.
 */
final class QuickMajority {
    /** On a fast network, the scheduling of threads delays answers by more than a round trip. */
    private static final long LEAST_SLACK_NANOS = 2_000_000;

    private static final long NEVER = Long.MAX_VALUE;

    /** The quickest first. The first {@link #answers} of them have answered the present round. */
    private final List<Integer> ranking;

    private final int needed;
    private final long raceEveryNanos;
    private int answers;
    private boolean racing;
    private long beganAt;
    private long nextRaceAt = Long.MIN_VALUE;
    private long patience = LEAST_SLACK_NANOS;
    private long lateAt = NEVER;

    QuickMajority(List<Integer> followers, long heartbeatNanos) {
        this.ranking = new ArrayList<>(followers);
        this.needed = FaultModel.CRASH.quorum(followers.size() + 1) - 1;
        this.raceEveryNanos = heartbeatNanos;
    }

    boolean raceIsDue(long now) {
        return now >= nextRaceAt;
    }

    void beginRace(long now) {
        answers = 0;
        racing = true;
        beganAt = now;
        nextRaceAt = now + raceEveryNanos;
    }

    /** Returns whom to ask. If {@code asker} is a follower, it has confirmed all reads of the round already. */
    List<Integer> beginRound(int asker, long now) {
        answers = 0;
        racing = false;
        lateAt = now + patience;
        List<Integer> others = new ArrayList<>(ranking);
        boolean confirmed = others.remove(Integer.valueOf(asker));
        return others.subList(0, confirmed ? needed - 1 : needed);
    }

    /** {@code follower} has answered the present round, perhaps not for the first time. */
    void answered(int follower, long now) {
        int rank = ranking.indexOf(follower);
        if (rank >= answers) {
            ranking.add(answers++, ranking.remove(rank));
            if (racing && answers <= needed) {
                long took = now - beganAt;
                patience = took + Math.max(LEAST_SLACK_NANOS, took / 4);
            }
        }
    }

    /** Whether the present round should have ended by now, and has not asked all followers yet. */
    boolean isLate(long now) {
        return now >= lateAt;
    }

    void askedAll() {
        lateAt = NEVER;
    }

    /** A connection has ended, so neither this round nor the next can rely on the ranking. */
    void disconnected(long now) {
        nextRaceAt = now;
        if (lateAt != NEVER) {
            lateAt = now;
        }
    }
}
