package io.concordat.engine.internal.intake;

/**
 * Leaves time for a member that catches up. A busy group takes all CPU and bandwidth that there is, so such a member
 * would fall further behind. While it is {@link #slow}, the leader proposes in rounds: all that waits, and then nothing
 * until that is decided and {@link #PAUSE_FACTOR} times as long has passed again.
 *
 * <p>So the group works a quarter of the time. Clients that wait for their answers slow down, and the commands of the
 * others share fewer batches. Pure.
 */
final class CatchUpPace {
    static final int PAUSE_FACTOR = 3;

    private final long longestPause;
    private boolean slow;
    private long newest;
    private boolean undecided;
    private long proposedAt;
    private long decidedAt;
    private long pause;

    CatchUpPace(long longestPauseNanos) {
        this.longestPause = longestPauseNanos;
    }

    /** Returns whether the slowdown begins with this call. */
    boolean slow(boolean memberLags) {
        boolean begins = memberLags && !slow;
        slow = memberLags;
        return begins;
    }

    /** Whether a round may begin; the entries up to {@code decided} are committed. Asked after every input. */
    boolean allows(long now, long decided) {
        if (undecided && newest <= decided) {
            undecided = false;
            decidedAt = now;
            pause = Math.min(longestPause, PAUSE_FACTOR * (now - proposedAt));
        }
        return !slow || (!undecided && pauseLeft(now) == 0);
    }

    /** 0 also while the round is undecided, because its decision is an input. */
    long pauseLeft(long now) {
        return undecided || pause == 0 ? 0 : Math.max(0, pause - (now - decidedAt));
    }

    void accepted(long now, long index) {
        undecided = true;
        newest = index;
        proposedAt = now;
    }

    /** The proposals may be lost. */
    void leaderChanged() {
        slow = false;
        undecided = false;
        pause = 0;
    }
}
