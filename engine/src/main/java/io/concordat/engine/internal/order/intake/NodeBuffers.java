package io.concordat.engine.internal.order.intake;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.RecentEntries;
import io.concordat.pacing.internal.Budget;

/** The memory that the groups of a node divide among them. Thread-safe. */
public final class NodeBuffers {
    public final RecentEntries recent = new RecentEntries();
    private final Budget pending = new Budget(0);
    private long pendingBound; // under this
    private volatile NodeShares shares;

    /** {@code whole}: as for {@link #divide}. */
    public NodeBuffers(HostSetup whole) {
        divide(whole);
    }

    /** Divides the buffers among the groups of {@code whole}, which is a setup with all groups, as that of group 0. */
    public synchronized void divide(HostSetup whole) {
        shares = NodeShares.of(whole);
        long ofNode = whole.epoch().pendingOfNode();
        pendingBound = ofNode == 0 ? whole.limits().pendingBytes() : ofNode;
        pending.resize(pendingBound);
        pending.separateParts(ofNode == 0);
    }

    public NodeShares shares() {
        return shares;
    }

    /** What one group may hold for clients in the epoch of {@code setup}. */
    public synchronized Budget pending(HostSetup setup) {
        // A group may enter an epoch with larger commands before group 0 does.
        pendingBound = Math.max(pendingBound, setup.limits().pendingBytes());
        pending.resize(pendingBound);
        return pending.part();
    }
}
