package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every member holds bundles, as under PBFT. A backup tells its protocol what the primary owes. Bundles stay pending
 * when the primary changes, and the next one proposes them.
 */
final class SharedCustody implements Custody {
    private final ReplicaLoop replica;
    private final Protocol protocol;
    private final WaitingClients clients;
    private final FairQueue queue;
    private final DeadlineWatch deadlines;
    private boolean diskFull;

    SharedCustody(
            ReplicaLoop replica, Protocol protocol, WaitingClients clients, FairQueue queue, DeadlineWatch deadlines) {
        this.replica = replica;
        this.protocol = protocol;
        this.clients = clients;
        this.queue = queue;
        this.deadlines = deadlines;
    }

    /** Reads pass through the log too. They continue while the protocol has room. */
    @Override
    public ClientFrames.@Nullable Refusal refusal(Bundle bundle, Effect.Intake intake) {
        boolean writes = bundle.kind() == Bundle.Kind.COMMANDS || bundle.kind() == Bundle.Kind.OPEN;
        return intake.proposals() == Effect.Proposals.NO_SPACE || (diskFull && writes) ? NO_SPACE : null;
    }

    @Override
    public void follow(long now) {
        if (deadlines.changed(protocol.proposableTime(now))) {
            replica.step(new Event.Due(deadlines.requestedDeadline()));
        }
    }

    @Override
    public void groupLacksSpace() {
        refusePending();
    }

    @Override
    public void diskSpace(boolean full) {
        diskFull = full;
        if (full) {
            refusePending();
        }
    }

    /** Other members may still execute these bundles. */
    private void refusePending() {
        queue.drain();
        clients.refuseAll(new ClientFrames.Refusal(ErrorCode.NO_SPACE, NO_SPACE.message(), 0, false));
    }

    @Override
    public void notProposed(List<Entry> entries, Effect.Intake intake) {
        entries.forEach(this::awaitFromPrimary);
    }

    private void awaitFromPrimary(Entry entry) {
        replica.stepLater(new Event.BundlePending(entry.bundle()));
    }

    @Override
    public Effect.Intake roleChanged(Effect.RoleChanged before, Effect.Intake intake) {
        passOn();
        return intake;
    }

    /**
     * The snapshot may contain pending bundles, whose replies were never sent. Proposed once more, they get the cached
     * reply of their session.
     */
    @Override
    public void snapshotInstalled() {
        clients.skipped();
        passOn();
    }

    private void passOn() {
        queue.drain();
        deadlines.leaderChanged();
        clients.passed().forEach(replica.role().role().leads() ? queue::add : this::awaitFromPrimary);
    }

    @Override
    public boolean leaderAnnouncesCommits() {
        return false;
    }
}
