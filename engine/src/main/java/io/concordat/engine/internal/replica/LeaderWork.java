package io.concordat.engine.internal.replica;

import io.concordat.batch.LogEntry;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.intake.Batcher;
import io.concordat.engine.internal.order.leading.Tenures;
import io.concordat.protocol.Protocol;
import java.util.List;

/** Shows a replica to the {@link Tenures} of its group, and proposes the entries they need. Confined to the loop. */
final class LeaderWork {
    /** How long a tenure outlasts its epoch if the next one has no leader here. */
    private static final long HANDOVER_NANOS = 5_000_000_000L;

    private final ReplicaEpoch epoch;
    private final GroupLoops loops;
    private final StateStanding standing;
    private final Protocol protocol;
    private final Applier applier;
    private final Batcher batcher;
    private final Readiness readiness;
    private final Tenures tenures;
    private final long first;

    record Parts(Protocol protocol, Applier applier, Batcher batcher, Readiness readiness) {}

    LeaderWork(ReplicaEpoch epoch, Tenures tenures, GroupLoops loops, Parts parts) {
        this.epoch = epoch;
        this.loops = loops;
        this.standing = parts.applier().standing;
        this.protocol = parts.protocol();
        this.applier = parts.applier();
        this.batcher = parts.batcher();
        this.readiness = parts.readiness();
        this.tenures = tenures;
        this.first = epoch.boundary().index() + 1;
    }

    /** Before the batches of clients, which could otherwise keep the protocol's window full. */
    void afterInputs(long term) {
        if (tenures.isEmpty()) {
            return;
        }
        observe(term);
        long index = tenures.needsEntry() ? batcher.proposeEmpty() : 0;
        if (index != 0) {
            tenures.proposed(index);
        }
    }

    private void observe(long term) {
        boolean serves = readiness.leader() == epoch.self();
        boolean inDoubt = !standing.allows(Use.ACT_ALONE);
        Tenures.Standing now = new Tenures.Standing(term, protocol.leadsFrom(), serves, inDoubt, applier.applied());
        tenures.observe(new Tenures.Epoch(first, applier.floor()), now);
    }

    /**
     * The replica leaves its epoch.
     *
     * @param fetched the last entries of the epoch, which the protocol has not decided here
     * @param keepsState false if it skips entries, and takes the state of others
     */
    void leave(long term, List<LogEntry> fetched, boolean keepsState) {
        observe(term);
        if (!keepsState || !fetched.stream().allMatch(protocol::hasProposed)) {
            tenures.endAll();
            return;
        }
        long handover = tenures.handOver();
        if (tenures.hasWork()) {
            loops.protocol.schedule(HANDOVER_NANOS, () -> tenures.handoverTakesTooLong(handover));
        }
    }
}
