package io.concordat.engine.internal.epoch.kept;

import io.concordat.config.Settings;
import io.concordat.engine.internal.snapshot.SnapshotSchedule;
import io.concordat.pacing.internal.LargeStates;

/**
 * How much log a member keeps for others, so that they need not fetch its large store.
 *
 * @param usualBytes what the log may hold without any absence
 */
public record LogBudget(GroupStorage storage, long usualBytes) {
    /** For an absent voter. A log in segments takes heap for each entry. */
    public static final long MOST_ENTRIES = 2_000_000;

    public static LogBudget of(GroupStorage storage, Settings settings) {
        return new LogBudget(storage, usualBytes(settings));
    }

    public static long usualBytes(Settings settings) {
        return 2 * SnapshotSchedule.intervalBytes(settings);
    }

    public long forAbsentVoter() {
        return withinRoom(LargeStates.logWorthATransfer(storage.storeBytes()));
    }

    long forTransfer() {
        return withinRoom(LargeStates.logDuringATransfer(storage.storeBytes()));
    }

    private long withinRoom(long bytes) {
        return Math.min(bytes, room());
    }

    /**
     * The free space above the level of the alerts, which the store may share. The log must stay smaller than what it
     * leaves free, because deleted entries give their space back only later.
     */
    private long room() {
        long free =
                Math.min(storage.node.freeBytes, storage.storeSpace.spareBytes().orElse(Long.MAX_VALUE));
        return free - 2 * storage.node.setup.disk().reserveBytes() - usualBytes;
    }
}
