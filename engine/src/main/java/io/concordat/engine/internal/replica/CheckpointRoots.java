package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;

/** Gives a protocol the state hashes for its checkpoints, and tells it which it may sign. Confined to the loop. */
final class CheckpointRoots {
    private static final long WAIT_NANOS = 60_000_000_000L;

    private final Applier applier;
    private final ReplicaLoop replica;
    private final Protocol protocol;

    CheckpointRoots(Applier applier, ReplicaLoop replica, Protocol protocol) {
        this.applier = applier;
        this.replica = replica;
        this.protocol = protocol;
        compared();
    }

    /** Fingerprints have been compared. */
    void compared() {
        protocol.stateConfirmedAt(applier.divergence.confirmedIndex());
    }

    /**
     * Hashes a frozen view off the loop. An index that is not reached in time is skipped: the protocol asks for later
     * ones.
     */
    void read(long index) {
        applier.freezeCheckpoint(index, WAIT_NANOS, (frozen, signable) -> {
            if (frozen != null || applier.applied() == index) {
                applier.hasher.hash(frozen, FrozenGroup::content, content -> {
                    applier.blocking.checkpoint(content != null);
                    if (content != null) {
                        replica.post(() ->
                                replica.step(new Event.RootRead(index, content.root(), content.bytes(), signable)));
                    }
                });
            }
        });
    }
}
