package io.concordat.pbft;

/**
 * Detects that this replica does not keep up although slots arrive. A Byzantine member could supply it just often
 * enough that it asks nobody else. It would then never catch up, and under rotation the following turns would be spent
 * waiting for it.
 *
 * <p>What f+1 others have executed becomes a goal, to be reached within a period of real time. The period doubles with
 * each miss, so a replica that is merely slow asks for few further copies.
 */
final class LagWatch {
    private final PbftConfig config;
    private long goal;
    private long period;
    private long dueAt;

    LagWatch(PbftConfig config) {
        this.config = config;
    }

    /** Whether to ask a further member now. */
    boolean missesGoal(long executed, long executedByOthers, long now) {
        if (executed >= goal) {
            goal = executedByOthers - config.open();
            period = config.rotates() ? config.beatNanos() : config.requestNanos();
            dueAt = now + period;
        }
        if (now < dueAt) {
            return false;
        }
        period = Math.min(2 * period, config.longestNanos());
        dueAt = now + period;
        return true;
    }
}
