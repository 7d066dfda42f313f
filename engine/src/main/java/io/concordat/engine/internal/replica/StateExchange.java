package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.DivergenceWatch;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.health.RepairPauses;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.Batcher;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * What a replica exchanges with its peers outside the protocol: fingerprints of the state, and snapshots for transfers
 * and repairs. Methods are for any thread unless they say otherwise.
 */
final class StateExchange {
    /** For one empty batch to be executed, before a snapshot is taken for another member. */
    private static final long NEXT_ENTRY_NANOS = 200_000_000;

    private final ReplicaEpoch epoch;
    private final ReplicaLoop replica;
    private final DivergenceWatch divergence;
    private final ReplicaSnapshots snapshots;
    private final StateRepair repair;
    private final OutvotedReplica outvoted;
    private final AdminRequests admin;
    private final Batcher batcher;
    private final CheckpointRoots roots;
    private final IntPredicate sharesRules;
    private final StateStanding standing;
    private final RepairPauses pauses;
    private final SnapshotServer.Sender peers;
    /** By member, the index that its relay has asked for, and that this one has yet to reach. Confined to the loop. */
    private final Map<Integer, Long> awaitedByRelays = new TreeMap<>();

    /** The parts of the replica that compare, fetch and take snapshots. */
    record Parts(
            DivergenceWatch divergence,
            ReplicaSnapshots snapshots,
            StateRepair repair,
            OutvotedReplica outvoted,
            AdminRequests admin,
            Batcher batcher,
            CheckpointRoots roots,
            IntPredicate sharesRules) {}

    /** {@code peers} is called on the loop. */
    StateExchange(
            ReplicaEpoch epoch, ReplicaHealth health, ReplicaLoop replica, Parts parts, SnapshotServer.Sender peers) {
        this.epoch = epoch;
        this.replica = replica;
        this.divergence = parts.divergence();
        this.snapshots = parts.snapshots();
        this.repair = parts.repair();
        this.outvoted = parts.outvoted();
        this.admin = parts.admin();
        this.batcher = parts.batcher();
        this.roots = parts.roots();
        this.sharesRules = parts.sharesRules();
        this.standing = health.standing;
        this.pauses = health.repairPauses;
        this.peers = peers;
    }

    /** Once a second, on the loop. */
    void compare() {
        outvoted.round();
        divergence.round(peers::send, standing.needsRepair(), standing::compared);
        if (outvoted.holdsOutvotedState()) {
            divergence.concede(standing.quorum(), peers::send);
        }
        repair.applier.sampleHash();
        repair.applier.replay.dropDoubtedState();
        compared();
    }

    private void compared() {
        repair.applier.replay.recordConfirmed();
        repair.applier.listeners.compared();
        roots.compared();
    }

    /** Members whose protocol does not compare states do so by snapshots: equal indexes must have equal states. */
    void taken(SnapshotMark mark) {
        if (!epoch.everyMember()) {
            divergence.snapshotTaken(mark.index(), mark.id().root());
            SnapshotMessage taken =
                    new SnapshotMessage.Taken(mark.index(), mark.id().root());
            replica.post(() -> {
                // An outvoted member must not dispute the state of the others.
                if (!standing.needsRepair()) {
                    divergence.others().forEach(member -> peers.send(member, taken));
                }
            });
        }
    }

    /** A message of the engine whose envelope names {@code epoch}. A transfer may have a source in a later one. */
    void received(int sender, long ofEpoch, Message message) {
        boolean ours = ofEpoch == epoch.groupContext().epoch() || !epoch.changes();
        if (!sharesRules.test(sender)) {
            return;
        }
        if (message instanceof SnapshotMessage piece && (ours || message instanceof SnapshotMessage.Piece)) {
            replica.post(() -> {
                if (piece instanceof Fingerprint wanted && wanted.part() == Fingerprint.KEYED_WANTED) {
                    if (wanted.index() > repair.applier.applied()) {
                        awaitedByRelays.put(sender, wanted.index());
                    }
                    answerRelayOf(sender);
                } else if (piece instanceof Fingerprint theirs) {
                    divergence.received(sender, theirs);
                    compared();
                    outvoted.sources.received(sender, theirs);
                } else if (piece instanceof SnapshotMessage.Taken taken) {
                    long value = Fingerprint.valueOf(taken.manifest());
                    divergence.received(sender, new Fingerprint(Fingerprint.STATE_HASH, taken.index(), value));
                } else {
                    snapshots.received(sender, piece);
                    repair.received(sender, piece);
                }
                if (!(piece instanceof SnapshotMessage.Piece)) {
                    outvoted.check();
                }
            });
            return;
        }
        if (message instanceof EpochMessage.Offers offers && ours) {
            replica.post(() -> outvoted.offered(sender, offers));
        }
        if (message instanceof EpochMessage && ours && !epoch.votes()) {
            replica.stepLater(new Event.Received(sender, message));
        }
    }

    /** On the loop. */
    void applied(long index) {
        for (var awaited = awaitedByRelays.entrySet().iterator(); awaited.hasNext(); ) {
            Map.Entry<Integer, Long> relay = awaited.next();
            if (relay.getValue() <= index) {
                answerRelayOf(relay.getKey());
                awaited.remove();
            }
        }
    }

    /** An outvoted member must not dispute the state of the others. */
    private void answerRelayOf(int member) {
        if (!standing.needsRepair()) {
            divergence.keyedFor(member).forEach(own -> peers.send(member, own));
        }
    }

    /** Takes a snapshot for the repair of {@code member}. It must be newer than the snapshots of that member. */
    void snapshotFor(int member) {
        replica.post(() -> {
            if (epoch.votes() && sharesRules.test(member) && pauses.grants(member, epoch.now())) {
                batcher.spreadCommit();
                replica.loop.schedule(
                        epoch.everyMember() ? 0 : NEXT_ENTRY_NANOS,
                        () -> replica.post(() -> admin.request(new AdminRequest.TakeSnapshot(), outcome -> {})));
            }
        });
    }
}
