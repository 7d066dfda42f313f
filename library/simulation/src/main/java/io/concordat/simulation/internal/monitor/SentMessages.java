package io.concordat.simulation.internal.monitor;

import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Message;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;
import io.concordat.simulation.internal.invariants.ReplicationInvariants;
import io.concordat.simulation.internal.invariants.ReplicationInvariants.Ballot;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;

/** Compares what one replica sends with its synced disk and with its earlier votes, at the moment when it leaves. */
public final class SentMessages {
    private final SimulatedWorld world;
    private final ReplicaMonitor monitor;
    private final int node;

    SentMessages(SimulatedWorld world, ReplicaMonitor monitor) {
        this.world = world;
        this.monitor = monitor;
        this.node = monitor.node();
    }

    public void sent(int to, Frame frame) {
        boolean correct = !world.byzantine.contains(node);
        if (!correct && !world.tracer.on()) {
            return;
        }
        try {
            Envelope envelope = Envelope.parse(frame);
            if (!world.decisions.exists(envelope.epoch())) {
                throw new MalformedException("there is no epoch " + envelope.epoch());
            }
            ObservedEpoch epoch = monitor.epoch(envelope.epoch());
            if (world.tracer.on()) {
                String where = (envelope.epoch() == 0 ? "" : " epoch=" + envelope.epoch());
                monitor.trace("send", "to=" + to + where + " " + epoch.decode(envelope));
            }
            if (correct) {
                audit(to, envelope, epoch);
            }
        } catch (MalformedException | BadSignatureException e) {
            if (correct) {
                world.invariants.checks.violated(
                        "frames-well-formed", "node " + node + " sends a malformed frame: " + e.getMessage());
            } else {
                monitor.trace("send", "to=" + to + " a malformed frame: " + e.getMessage());
            }
        }
    }

    private void audit(int to, Envelope envelope, ObservedEpoch epoch)
            throws MalformedException, BadSignatureException {
        long synced = monitor.image().epoch();
        if (envelope.kind() >= EpochMessage.FIRST_KIND) {
            Message message = epoch.decode(envelope);
            if (message instanceof EpochMessage.Epochs epochs) {
                world.certificates.holds(node, monitor.group(), epochs.update());
            } else if (message instanceof EpochMessage.Ended ended) {
                world.decisions.signs(node, monitor.group(), ended.epoch(), monitor.image());
                monitor.signed();
            }
            return;
        }
        world.decisions.speaks(node, envelope.epoch(), synced);
        ReplicationInvariants replication = epoch.replication();
        if (replication.isPromise(envelope.kind())) {
            Message message = epoch.decode(envelope);
            // A disk in a later epoch supports any promise: this instance never runs again.
            if (envelope.epoch() == synced) {
                replication.sent(node, message, monitor.image());
            }
            countVote(message, replication);
            if (message instanceof NewView begun) {
                countNewView(to, begun);
            }
        }
    }

    /** A Byzantine member may ask for it again and again. */
    private void countNewView(int to, NewView message) {
        long connection = world.network.reliableConnection(node, to);
        if (world.plan.load != null && connection != 0 && !world.byzantine.contains(to)) {
            monitor.invariants().progress.sendsNewView(node, to, message.term(), connection);
        }
    }

    private void countVote(Message message, ReplicationInvariants replication) {
        if (message instanceof RequestVote own) {
            replication.casts(new Ballot(node, "election", own.term(), 0), node);
        } else if (message instanceof VoteReply reply && reply.granted()) {
            replication.casts(new Ballot(node, "election", reply.term(), 0), reply.candidate());
        } else if (message instanceof Vote vote && vote.statement().signer() == node) {
            replication.casts(
                    new Ballot(node, vote.statement().phase().name(), vote.term(), vote.index()),
                    vote.statement().digest());
        }
    }
}
