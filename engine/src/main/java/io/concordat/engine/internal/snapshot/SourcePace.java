package io.concordat.engine.internal.snapshot;

import io.concordat.pacing.internal.Allowance;

/**
 * Keeps one transfer within the rate that a source has for all groups of this node. A request that waited in the
 * source's {@link TransferQueue} would look like silence, so it waits here, where no timeout runs. Each transfer
 * reserves one piece at a time, which makes them take turns. Confined to one loop.
 */
final class SourcePace {
    private static final int NONE = 0;

    private final PieceWindow shared;
    private final long bytesPerSecond;
    private int source = NONE;
    private long reserved;
    private long dueAt;

    SourcePace(PieceWindow shared, long bytesPerSecond) {
        this.shared = shared;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** The nanoseconds until {@code node} may be asked. The piece stays reserved until it is {@link #asked} for. */
    long delay(int node, long bytes, long now) {
        if (node != source) {
            cancel();
            source = node;
            // A false announcement must not hold up other groups.
            reserved = Math.min(bytes, Manifest.Chunk.MAX);
            dueAt = now + charge(node, reserved, now);
        }
        return Math.max(0, dueAt - now);
    }

    /** Returns the nanoseconds that the earlier charges still need. */
    long charge(int node, long bytes, long now) {
        Allowance rate = shared.rate(node, bytesPerSecond);
        long owed = Math.max(0, -rate.left(now));
        rate.use(bytes);
        return (long) (owed * 1e9 / bytesPerSecond);
    }

    boolean waits() {
        return source != NONE;
    }

    void asked() {
        source = NONE;
    }

    void cancel() {
        if (waits()) {
            shared.rate(source, bytesPerSecond).correct(reserved, 0);
            source = NONE;
        }
    }
}
