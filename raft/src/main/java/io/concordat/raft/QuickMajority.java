package io.concordat.raft;

import io.concordat.config.internal.FaultModel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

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

    /** Whoever has answered a later round comes first, and then whoever has answered it sooner. */
    private final List<Integer> ranking;
    /** By follower, the newest round that it has answered. */
    private final TreeMap<Integer, Long> answered = new TreeMap<>();
    /** By round, when it should have ended. Only rounds since all followers were last asked. */
    private final TreeMap<Long, Long> lateAt = new TreeMap<>();

    private final int needed;
    private final long raceEveryNanos;
    private long race;
    private long beganAt;
    private int missingAnswers;
    private long nextRaceAt = Long.MIN_VALUE;
    private long patience = LEAST_SLACK_NANOS;

    QuickMajority(List<Integer> followers, long heartbeatNanos) {
        this.ranking = new ArrayList<>(followers);
        this.needed = FaultModel.CRASH.quorum(followers.size() + 1) - 1;
        this.raceEveryNanos = heartbeatNanos;
    }

    boolean raceIsDue(long now) {
        return now >= nextRaceAt;
    }

    void beginRace(long round, long now) {
        nextRaceAt = now + raceEveryNanos;
        // Across a long distance races overlap, and none would be timed to its end.
        if (missingAnswers == 0) {
            race = round;
            beganAt = now;
            missingAnswers = needed;
        }
    }

    /** Returns whom to ask. If {@code asker} is a follower, it has confirmed all reads of the round already. */
    List<Integer> beginRound(long round, int asker, long now) {
        lateAt.put(round, now + patience);
        List<Integer> others = new ArrayList<>(ranking);
        boolean confirmed = others.remove(Integer.valueOf(asker));
        return others.subList(0, confirmed ? needed - 1 : needed);
    }

    /** {@code follower} has answered {@code round}, perhaps not for the first time. */
    void answered(int follower, long round, long now) {
        long before = answered.getOrDefault(follower, 0L);
        if (round <= before) {
            return;
        }
        answered.put(follower, round);
        ranking.sort(Comparator.comparingLong(each -> -answered.getOrDefault(each, 0L)));
        if (before < race && round >= race && missingAnswers > 0) {
            missingAnswers--;
            long took = now - beganAt;
            patience = took + Math.max(LEAST_SLACK_NANOS, took / 4);
        }
    }

    /** Whether {@code round} should have ended by now, and has not asked all followers yet. */
    boolean isLate(long round, long now) {
        return now >= lateAt.getOrDefault(round, Long.MAX_VALUE);
    }

    void askedAll() {
        lateAt.clear();
    }

    /** A connection has ended, so neither the rounds in flight nor the next can rely on the ranking. */
    void disconnected(long now) {
        nextRaceAt = now;
        lateAt.replaceAll((round, later) -> now);
    }
}
