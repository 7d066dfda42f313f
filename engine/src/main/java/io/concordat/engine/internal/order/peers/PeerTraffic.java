package io.concordat.engine.internal.order.peers;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochCodec;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.snapshot.SnapshotMessage.SnapshotCodec;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Message;
import io.concordat.protocol.Message.Relevance;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One group's messages from and to its peers.
 *
 * <p>Received frames are verified off the loop, in order per peer and lane. Those of a protocol reach only the replica
 * of their epoch; those of the engine arrive in any epoch.
 *
 * <p>Sent messages get their route here, and leave through the {@link PeerOutbox}.
 */
public final class PeerTraffic implements PeerOutput {
    private static final Logger LOG = Logs.of(PeerTraffic.class);

    private final NodePeers members;
    private final NodeCrypto crypto;
    private final boolean changes;
    private final HostSetup setup;
    private final Envelope.Opener engineOpener;
    private final EarlyFrames early = new EarlyFrames();
    private volatile EpochHistory known;
    private volatile @Nullable Gate gate;
    private volatile EngineSink engine = (sender, epoch, message, taken) -> taken.run();
    private final ConcurrentMap<Integer, PeerInbox> inboxes = new ConcurrentHashMap<>();
    private final TreeMap<Integer, Long> byzantineReports = new TreeMap<>(); // the loop's
    private final TreeMap<Integer, Long> drops = new TreeMap<>(); // the loop's

    private final PeerOutbox outbox;

    /** Takes verified messages; {@code taken} must run when the loop has the message. */
    public interface MessageSink {
        void take(int sender, Message message, Runnable taken);
    }

    /** As {@link MessageSink}; {@code epoch} is the one that the envelope names. */
    public interface EngineSink {
        void take(int sender, long epoch, Message message, Runnable taken);
    }

    /** The way in and out for the replica of one epoch. */
    public record Gate(
            GroupContext context,
            EnrolledKeys keys,
            Envelope.Opener opener,
            @Nullable Signer signer,
            MessageSink sink) {}

    public PeerTraffic(HostSetup setup, NodePeers members, NodeCrypto crypto, boolean changes, EpochHistory known) {
        this.members = members;
        this.crypto = crypto;
        this.changes = changes;
        this.setup = setup;
        this.known = known;
        this.outbox = new PeerOutbox(setup.transport(), setup.runtime().pool(), members.seals);
        this.engineOpener = new Envelope.Opener(
                setup.signing(),
                crypto.verifier,
                new SnapshotCodec(new EpochCodec()),
                setup.limits(),
                Relevance.OF_EVERYTHING);
    }

    public void engineMessagesTo(EngineSink sink) {
        engine = sink;
    }

    /** The newest history of the group. Its keys sign the messages of the engine. */
    public void know(EpochHistory newest) {
        known = newest;
    }

    /** A replica begins, and gets the frames that have waited for its epoch. */
    public void open(Gate next) {
        gate = next;
        for (EarlyFrames.Held held : early.open(next.context().epoch())) {
            held.from().retry(held.lane(), held.frame());
        }
    }

    /** The replica leaves its epoch. Its unsent messages are dropped: the records that they rest on will be deleted. */
    public void close() {
        gate = null;
    }

    /** On an I/O thread. */
    public void received(int sender, Lane lane, Frame frame, Flow flow) {
        if (guard(sender).cutOff(setup.runtime().clock().monotonicNanos())
                || (!changes && !setup.genesis().contains(sender))) {
            setup.facts().refused(sender, "cut off or not enrolled");
            return;
        }
        inbox(sender).received(lane, frame, flow);
    }

    private PeerInbox inbox(int sender) {
        PeerInbox present = inboxes.get(sender);
        return present == null ? inboxes.computeIfAbsent(sender, this::newInbox) : present;
    }

    private PeerInbox newInbox(int sender) {
        return new PeerInbox(members.peer(sender), setup.runtime(), new PeerInbox.Check() {
            @Override
            public void run(Lane lane, Frame frame, Runnable taken) {
                open(sender, lane, frame, taken);
            }

            @Override
            public boolean isCostly(Frame frame) {
                Gate now = gate;
                try {
                    return now != null && now.opener().holdsManySignatures(Envelope.parse(frame));
                } catch (MalformedException e) {
                    return false; // the check ends at once, and reports it
                }
            }
        });
    }

    /** Returns whether a sink has taken the message. */
    private boolean deliver(int sender, Lane lane, Frame frame, Runnable settled)
            throws MalformedException, BadSignatureException {
        Envelope envelope = Envelope.parse(frame);
        if (envelope.kind() >= (changes ? EpochMessage.FIRST_KIND : SnapshotCodec.FIRST_KIND)) {
            return deliverToEngine(sender, lane, envelope, settled);
        }
        Gate now = gate;
        if (now == null || now.context().epoch() != envelope.epoch()) {
            if (early.hold(envelope.epoch(), new EarlyFrames.Held(sender, inbox(sender), lane, frame))) {
                return false;
            }
            now = gate;
        }
        Bytes key = now == null ? null : now.keys().memberKey(sender);
        Message message =
                now == null || key == null ? null : now.opener().open(envelope, from(sender, now.context()), key);
        if (now != null && message != null) {
            MessageSink sink = now.sink();
            inbox(sender).verified(lane, () -> sink.take(sender, message, settled));
        }
        return message != null;
    }

    /**
     * Only the keys of the newest epoch are trusted, so a signed message counts only if it names that epoch. A node
     * that is unknown here may only exchange certificates: it may have joined in an epoch that this one has missed.
     */
    private boolean deliverToEngine(int sender, Lane lane, Envelope envelope, Runnable settled)
            throws MalformedException, BadSignatureException {
        EpochHistory history = known;
        Bytes key = history.memberAround(history.epoch(), sender)
                .map(ClusterMember::key)
                .orElse(null);
        if (envelope.signed() && (key == null || envelope.epoch() != history.epoch())) {
            return false;
        }
        Message message = engineOpener.open(
                envelope, from(sender, history.context(envelope.epoch())), key == null ? Bytes.EMPTY : key);
        boolean forAnyNode = message instanceof EpochMessage.Known || message instanceof EpochMessage.Epochs;
        if (message == null
                || (key == null && !forAnyNode)
                || (message.signed() && envelope.epoch() != history.epoch())) {
            return false;
        }
        inbox(sender).verified(lane, () -> engine.take(sender, envelope.epoch(), message, settled));
        return true;
    }

    private Envelope.Route from(int sender, GroupContext context) {
        PeerIncarnations incarnations = members.incarnations;
        return new Envelope.Route(
                context, sender, incarnations.incarnationOf(sender), setup.self(), incarnations.incarnation());
    }

    private void open(int node, Lane lane, Frame frame, Runnable settled) {
        boolean handedOver = false;
        try {
            handedOver = deliver(node, lane, frame, settled);
        } catch (MalformedException e) {
            setup.facts().refused(node, "malformed");
            if (guard(node).notable()) {
                LOG.warn("node {} sent a malformed message, which no correct node sends: {}", node, e.getMessage());
            }
        } catch (BadSignatureException e) {
            setup.facts().refused(node, "bad signature");
            if (guard(node).notable()) {
                LOG.warn("node {} sent a message with a wrong signature: {}", node, e.getMessage());
            }
            if (guard(node).bad(setup.runtime().clock().monotonicNanos())) {
                LOG.warn(
                        "node {} is cut off after too many bad signatures: its messages are ignored for a"
                                + " while. The last error was: {}",
                        node,
                        e.getMessage());
            }
        } finally {
            if (!handedOver) {
                settled.run();
            }
        }
    }

    private SenderGuard guard(int node) {
        return inbox(node).guard;
    }

    /** Logs evidence against a member: the first time, the second, fourth, eighth and so on. On the loop. */
    public void byzantine(Effect.ReportByzantine effect) {
        crypto.byzantineReports.increment();
        long count = byzantineReports.merge(effect.member(), 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            LOG.error(
                    "node {} {}; its message is dropped ({} so far). No correct member does this: inspect"
                            + " that node",
                    effect.member(),
                    effect.reason(),
                    count);
        }
    }

    /** As {@link #byzantine}, without an alarm: late messages of correct members are dropped too. On the loop. */
    public void dropped(Effect.Dropped effect) {
        long count = drops.merge(effect.member(), 1L, Long::sum);
        if (Long.bitCount(count) == 1) {
            LOG.info("a message of node {} was dropped ({} so far): {}", effect.member(), count, effect.why());
        }
    }

    /** Sends a message of the replica behind {@code from}, once write {@code afterSeq} is synced. On the loop. */
    public void send(Gate from, int to, Message message, long afterSeq) {
        send(from, List.of(new Effect.Send(to, message, afterSeq)));
    }

    /** As above, for the messages of one step, which share a signature if they can. On the loop. */
    public void send(Gate from, List<Effect.Send> sends) {
        send(new PeerOutbox.Origin(from.signer(), true, () -> from.equals(gate)), from.context(), sends);
    }

    /** Sends a message of the engine. On the loop. */
    @Override
    public void send(int to, Message message) {
        EpochHistory history = known;
        boolean signs = message.signed() && setup.signing();
        Signer signer = signs ? crypto.signer(history, history.epoch()) : null;
        if (!signs || signer != null) {
            PeerOutbox.Origin origin = new PeerOutbox.Origin(signer, false, () -> true);
            send(origin, history.context(history.epoch()), List.of(new Effect.Send(to, message, 0)));
        }
    }

    private void send(PeerOutbox.Origin origin, GroupContext context, List<Effect.Send> sends) {
        PeerIncarnations incarnations = members.incarnations;
        List<PeerOutbox.Outgoing> routed = new ArrayList<>(sends.size());
        for (Effect.Send send : sends) {
            long receiver = incarnations.incarnationOf(send.to());
            // A peer that was never connected has no route. Protocols retransmit.
            if (receiver != 0) {
                Envelope.Route route =
                        new Envelope.Route(context, setup.self(), incarnations.incarnation(), send.to(), receiver);
                routed.add(new PeerOutbox.Outgoing(origin, route, send.message(), send.afterSeq()));
            }
        }
        outbox.send(routed);
    }

    /** This write and all before it are synced. On the log writer's loop: held messages leave from there. */
    @Override
    public void durable(long ioSeq) {
        outbox.durable(ioSeq);
    }

    /**
     * Drops everything that waits, and sends nothing more: after a failed write nothing may be promised. Any thread.
     */
    @Override
    public void stop() {
        outbox.stop();
        early.open(Long.MAX_VALUE).forEach(EarlyFrames.Held::drop);
    }
}
