package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.intake.NodeShares;

/** The heap in which a group's snapshots and readers may keep values that commands have replaced. Thread-safe. */
final class FrozenRoom {
    private final ReplicaEpoch epoch;
    private final NodeBuffers buffers;
    private final long stateLimit;

    FrozenRoom(ReplicaEpoch epoch, NodeBuffers buffers) {
        this.epoch = epoch;
        this.buffers = buffers;
        this.stateLimit = epoch.setup().epoch().limitsOf(epoch.groupId()).state();
    }

    long bytes(long stateBytes) {
        NodeShares shares = buffers.shares();
        // The protocol uses the other half of the cache for entries.
        return shares.cacheBytes() / 2
                + epoch.setup().facts().spareHeapBytes() / shares.groups()
                + Math.max(0, stateLimit - stateBytes);
    }
}
