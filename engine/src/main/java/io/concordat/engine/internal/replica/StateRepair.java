package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ApplyGate;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.SnapshotOffers;
import io.concordat.engine.internal.health.Outvoted;
import io.concordat.engine.internal.health.RepairPauses;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.DurableProgress;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces the state of an outvoted replica. It fetches a snapshot of the quorum from after the difference, and
 * executes its own log from there. The protocol only hears of a new snapshot at the end, so votes, log and promises
 * stay as they are, and a crash at any step leads back to the old snapshot and the next attempt. Confined to the loop.
 */
final class StateRepair {
    private static final Logger LOG = Logs.of(StateRepair.class);

    final ReplicaEpoch epoch;
    final ReplicaHealth health;
    private final GroupStorage storage;
    final Applier applier;
    private final ReplicaLoop replica;

    private final ApplyGate gate;
    private final DurableProgress log;
    private final ReplicaSnapshots snapshots;
    private final SnapshotOffers offers;
    final PeerOutput peers;
    private final StateStanding standing;
    private final RepairPauses pauses;

    /** Snapshots that became ready during an attempt. The protocol would remove entries that the attempt needs. */
    private final List<Runnable> held = new ArrayList<>();

    private @Nullable Outvoted quorum;
    private @Nullable SnapshotFetch fetch;
    private boolean replacing;
    private @Nullable SnapshotId source;
    private long replacedAt;
    private boolean fresh;

    record Parts(PeerOutput peers, ApplyGate gate, DurableProgress log, ReplicaSnapshots snapshots) {}

    StateRepair(ReplicaEpoch epoch, ReplicaHealth health, GroupStorage storage, ReplicaLoop replica, Parts parts) {
        this.epoch = epoch;
        this.health = health;
        this.storage = storage;
        this.replica = replica;
        this.applier = parts.gate().applier;
        this.gate = parts.gate();
        this.log = parts.log();
        this.snapshots = parts.snapshots();
        this.peers = parts.peers();
        this.standing = health.standing;
        this.pauses = health.repairPauses;
        this.offers = new SnapshotOffers(epoch.history());
    }

    /** Once a second. {@code found} is null while no quorum of equal states is known: then nothing is replaced. */
    void round(@Nullable Outvoted found) {
        if (found == null || quorum == null || !found.by().equals(quorum.by())) {
            offers.clear();
        }
        // A node without epochs knows no offers.
        quorum = epoch.changes() ? found : null;
        long now = epoch.now();
        if (quorum != null && !underWay() && pauses.transfers.over(now)) {
            boolean wishes = pauses.wishes.take(now);
            for (int voter : quorum.by()) {
                peers.send(voter, new EpochMessage.AskOffers());
                if (wishes) {
                    peers.send(voter, new SnapshotMessage.AskForNew(standing.differsAt()));
                }
            }
        }
    }

    void offered(int from, EpochMessage.Offers offered) {
        if (quorum == null || !quorum.by().contains(from) || underWay()) {
            return;
        }
        offers.put(from, offered.snapshots());
        // The entries before the difference could lead to it again.
        long least = Math.max(standing.differsAt(), snapshots.firstIndex() - 1);
        SnapshotOffers.Choice choice = offers.best(id -> id.index() >= least && id.index() <= applier.applied());
        if (choice != null) {

            SnapshotId id = choice.id();
            storage.snapshots.keepForRepair(id);
            fetch = snapshots.newFetch(id, choice.sourcesAmong(quorum.by()), outcome -> fetched(id, outcome));
            fetch.start();
        }
    }

    void received(int from, SnapshotMessage piece) {
        if (fetch != null) {
            fetch.received(from, piece);
        }
    }

    private void fetched(SnapshotId id, Event outcome) {
        if (fetch == null || !fetch.id().equals(id)) {
            return;
        }
        fetch = null;
        if (outcome instanceof Event.SnapshotFailed failed) {
            LOG.warn("group {}: the repair begins again: {}", epoch.group().name(), failed.reason());
            ended();
            return;
        }
        // The log is read, so all that was executed must be on the disk. PBFT executes before that.
        replacing = true;
        gate.hold(true);
        storage.writer.flush();
        log.afterAll(() -> {
            if (snapshots.firstIndex() - 1 <= id.index()) {
                applier.repair(id, index -> replica.post(() -> replaced(outcome, id, index)));
            } else {
                replica.post(() -> replaced(outcome, id, 0));
            }
            gate.hold(false);
        });
    }

    /** {@code index} is 0 if the state was left as it is. */
    private void replaced(Event ready, SnapshotId id, long index) {
        replacing = false;
        if (index > 0) {
            source = id;
            replacedAt = index;
            fresh = true;
            LOG.warn(
                    "group {}: the state was replaced by the snapshot of a quorum at index {}, and the log is executed"
                            + " up to {}",
                    epoch.group().name(),
                    id.index(),
                    index);
            if (id.index() > epoch.boundary().index()) {
                // It now counts as a snapshot of this replica. Under PBFT a machine that keeps diverging gets no other
                // one proved.
                replica.step(ready);
            }
        }
        ended();
    }

    private void ended() {
        storage.snapshots.keepForRepair(null);
        pauses.transfers.begin(epoch.now());
        quorum = null;
        offers.clear();
        held.forEach(replica::post);
        held.clear();
    }

    /** The state is right again, or the replica leaves its epoch. */
    void abandon() {
        quorum = null;
        if (fetch != null) {
            fetch.abandon();
            fetch = null;
            ended();
        }
    }

    private boolean underWay() {
        return fetch != null || replacing;
    }

    /** Runs {@code task}, which may move the beginning of the log, as soon as no attempt needs the log. */
    void whenLogMayMove(Runnable task) {
        if (underWay()) {
            held.add(() -> whenLogMayMove(task));
        } else {
            task.run();
        }
    }

    boolean replacing() {
        return replacing;
    }

    /** The index that was executed when the state was last replaced; 0 for never. */
    long replacedAt() {
        return replacedAt;
    }

    /** A quorum differs from the present state, even if that came from a repair. */
    void differs() {
        fresh = false;
    }

    /** Whether this replica has replaced its state since it last differed. False after a restart. */
    boolean replacedSinceDifference() {
        return fresh;
    }

    /** The snapshot that has last replaced the state. */
    @Nullable
    SnapshotId source() {
        return source;
    }

    /** The newest snapshot that the log marks; 0 for none. */
    long markedIndex() {
        return snapshots.snapshotIndex();
    }

    /** For operators. */
    String progress() {
        if (fetch != null) {
            return "it has fetched " + fetch.progress();
        } else if (replacing) {
            return "it is replacing the state";
        } else if (quorum == null) {
            return "it waits until it has compared its state with a quorum";
        }
        return pauses.transfers.over(epoch.now())
                ? "it waits for a snapshot from nodes " + quorum.by()
                : "the last repair had no lasting effect, so it pauses before it tries again";
    }
}
