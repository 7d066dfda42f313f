package io.concordat.engine.internal.snapshot;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.EpochRules;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.TreeState;

/**
 * At which indexes a snapshot is due: after so many commands or bytes of batches since the last such index. Depends on
 * the log and the agreed configuration alone, so that replicas have snapshots of the same indexes; one that is busy
 * defers its snapshot to an index that {@linkplain #endsInterval ends an interval}. Confined to the applying loop.
 */
public final class SnapshotSchedule {
    private static final long LARGE_BYTES = 16 << 20;

    private final long everyBytes;
    private final long everyCommands;
    private final int stride;
    private final int entriesPerCommand;
    private Pace pace;
    private boolean stretched;
    private boolean intervalPassed;
    private boolean endsInterval;

    /** {@code stride}: one that is due waits for the next multiple of this index. */
    public SnapshotSchedule(Settings settings, EpochRules rules, int stride, Pace since) {
        this.stride = stride;
        this.entriesPerCommand = rules.entriesPerCommand();
        this.everyBytes = intervalBytes(settings);
        this.everyCommands = settings.number("snapshot.every-commands", 200_000, 1, Long.MAX_VALUE);
        this.pace = since;
        if (everyBytes < 1) {
            throw new IllegalArgumentException("snapshot.every-bytes is at least 1");
        }
    }

    public static long intervalBytes(Settings settings) {
        return settings.bytes("snapshot.every-bytes", "64MiB");
    }

    /** The entry was executed and has given {@code state}; returns whether a snapshot is due at its index. */
    public boolean executed(LogEntry entry, FrozenState state) {
        long commands = pace.commands();
        for (Bundle bundle : entry.batch().bundles()) {
            commands = sum(commands, bundle.count());
        }
        long bytes = sum(pace.bytes(), entry.size());
        intervalPassed |= bytes / everyBytes > pace.bytes() / everyBytes
                || commands / everyCommands > pace.commands() / everyCommands;
        endsInterval = intervalPassed && entry.index() % stride == 0;
        intervalPassed &= !endsInterval;
        pace = new Pace(bytes, commands);
        stretched = false;
        boolean enough = pace.bytes() >= everyBytes || pace.commands() >= everyCommands;
        if (state instanceof TreeState tree && tree.bytes() > LARGE_BYTES) {
            stretched = true;
            // A snapshot reads the whole state. This bounds its share of the cost of a write, and of a restart.
            enough = enough && (pace.bytes() >= tree.bytes() || pace.commands() >= tree.count() / entriesPerCommand);
        }
        boolean due = enough && entry.index() % stride == 0;
        pace = due ? Pace.NONE : pace;
        return due;
    }

    /** Whether the size of the state spaces the due indexes, and thereby bounds the cost of snapshots. */
    public boolean stretched() {
        return stretched;
    }

    /** Whether the last entry has completed another interval of the settings, however large the state is. */
    public boolean endsInterval() {
        return endsInterval;
    }

    /** Does not overflow: no proof covers the pace in a manifest, so a Byzantine replica can choose it. */
    private static long sum(long before, int more) {
        return Math.min(before, Long.MAX_VALUE - more) + more;
    }

    /** What was executed since the last due index. */
    public Pace pace() {
        return pace;
    }

    /** Another snapshot's state has replaced what was executed here. */
    public void restored(Pace since) {
        pace = since;
    }

    /** What was executed since the last index at which a snapshot is due: a function of the log alone. */
    public record Pace(long bytes, long commands) {
        public static final Pace NONE = new Pace(0, 0);
    }
}
