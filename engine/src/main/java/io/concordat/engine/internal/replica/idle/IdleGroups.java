package io.concordat.engine.internal.replica.idle;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import java.util.concurrent.atomic.AtomicInteger;

/** What the groups of a node share so that idle ones cost little. Thread-safe. */
public final class IdleGroups {
    final ElectionTurns turns;
    final ReadingDelay readingDelay;

    /** The groups that are {@link Activity#BUSY}. */
    final AtomicInteger busyGroups = new AtomicInteger();

    final PeerIncarnations incarnations;
    final NodeBuffers buffers;
    private final SharedHeartbeats heartbeats;

    public IdleGroups(HostSetup setup, PeerIncarnations incarnations, NodeBuffers buffers, int electionTurns) {
        this.incarnations = incarnations;
        this.buffers = buffers;
        this.turns = new ElectionTurns(electionTurns);
        this.readingDelay = new ReadingDelay(setup.runtime().clock(), setup.transport()::afterReading);
        this.heartbeats = new SharedHeartbeats(setup, incarnations);
    }

    public SharedHeartbeats heartbeats() {
        return heartbeats;
    }
}
