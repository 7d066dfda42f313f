package io.concordat.engine.internal.execution;

/**
 * A state machine in a test whose cluster time and date differ from the agreed ones. The protocol and the sessions keep
 * the agreed time, so skipping an hour starts no election and ends no session.
 */
public interface SkipsTime {
    /** What is skipped in the batch {@code index}. It is the same on all members for ever. */
    Skipped skipped(long index);

    /** {@code leavesTimers}: whether more timers are due than the batch {@code index} has run. */
    default void executed(long index, boolean leavesTimers) {}

    /**
     * How far the machine's clocks are ahead.
     *
     * @param clusterNanos never decreases
     * @param dateMillis may be negative
     */
    record Skipped(long clusterNanos, long dateMillis) {
        public static final Skipped NOTHING = new Skipped(0, 0);
    }
}
