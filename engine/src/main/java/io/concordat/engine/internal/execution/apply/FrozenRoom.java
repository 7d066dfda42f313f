package io.concordat.engine.internal.execution.apply;

import io.concordat.engine.internal.context.NodeShares;
import io.concordat.engine.internal.context.ReplicaContext;

/** The heap in which a group's snapshots and readers may keep values that commands have replaced. Thread-safe. */
final class FrozenRoom {
    private final ReplicaContext context;
    private final long stateLimit;

    FrozenRoom(ReplicaContext context) {
        this.context = context;
        this.stateLimit = context.setup().epoch().limitsOf(context.groupId()).state();
    }

    long bytes(long stateBytes) {
        NodeShares shares = context.shares();
        // The protocol uses the other half of the cache for entries.
        return shares.cacheBytes() / 2
                + context.setup().facts().spareHeapBytes() / shares.groups()
                + Math.max(0, stateLimit - stateBytes);
    }
}
