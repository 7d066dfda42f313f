package io.concordat.raft;

import io.concordat.pacing.internal.TransitClock;

/**
 * What a leader concludes from the work of one follower. Heartbeats travel on a lane of their own, so they say nothing
 * about it: they still arrive when a wrong MTU lets no entry pass.
 */
final class FollowerHealth {
    private static final long NEVER = Long.MIN_VALUE;

    /** When the leader first asked in vain whether its entries have arrived. */
    private long unansweredSince = NEVER;

    private long unfitAt;
    /** A commit index that the follower has yet to reach. */
    private long goal;

    private long goalAt;

    FollowerHealth(long now) {
        this.unfitAt = now;
    }

    /** An answer on the lane of the entries is overdue. */
    void asked(long now) {
        if (unansweredSince == NEVER) {
            unansweredSince = now;
        }
    }

    /** The follower has answered for its log, or is out of contact, so that its silence has another cause. */
    void expectNoAnswer() {
        unansweredSince = NEVER;
    }

    /** Entries were in transit for the last {@code nanos}, so no answer to them could come. */
    void inTransit(long nanos, long now) {
        if (unansweredSince != NEVER) {
            unansweredSince = Math.min(now, unansweredSince + nanos - nanos / TransitClock.SLOWEST);
        }
    }

    /** Whether nothing on the lane of the entries has been answered for {@code nanos}. */
    boolean starved(long nanos, long now) {
        return unansweredSince != NEVER && now - unansweredSince >= nanos;
    }

    /** A follower is unfit to lead if it needs more than {@code nanos} to reach a commit index. */
    void compare(long match, long commit, long nanos, long now) {
        if (match >= goal) {
            goal = commit;
            goalAt = now;
        } else if (now - goalAt > nanos) {
            unfit(now);
        }
    }

    void unfit(long now) {
        unfitAt = now;
    }

    boolean fitFor(long nanos, long now) {
        return now - unfitAt >= nanos;
    }

    /** See {@link OwnClock}. */
    void postpone(long nanos) {
        goalAt += nanos;
        if (unansweredSince != NEVER) {
            unansweredSince += nanos;
        }
    }
}
