package io.concordat.engine.internal.replica;

import io.concordat.config.Membership.Member;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which incarnation of each peer this node is connected to. Nodes store each other's latest signed start, so that a
 * node whose disk was rolled back gets its own newer start from a peer. Thread-safe.
 */
public final class PeerIncarnations {
    private static final Logger LOG = LoggerFactory.getLogger(PeerIncarnations.class);

    private final HostSetup setup;
    private final SignedStart own;
    private final OwnIncarnations stored;
    private final ConcurrentMap<Integer, PeerHello> current = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, SignedStart> latest = new ConcurrentHashMap<>();
    private final AtomicBoolean reported = new AtomicBoolean();
    private final AtomicLong newestAtPeers = new AtomicLong();

    /**
     * @param stored this node's starts on disk, the current one included
     * @param met the peers' starts on disk
     */
    public PeerIncarnations(HostSetup setup, long incarnation, OwnIncarnations stored, List<PeerIncarnation> met) {
        this.setup = setup;
        this.own = SignedStart.sign(setup.signer(), setup.cluster(), setup.self(), stored.boot(), incarnation);
        this.stored = stored;
        met.forEach(peer -> keep(peer.node(), peer.start()));
    }

    private void keep(int node, SignedStart start) {
        latest.merge(node, start, (a, b) -> a.boot() >= b.boot() ? a : b);
    }

    long incarnation() {
        return own.incarnation();
    }

    public PeerHello helloTo(int node) {
        return new PeerHello(own, latest.getOrDefault(node, SignedStart.NONE));
    }

    /** Takes note of a new connection. Returns the peer's start for the disk, or null if the peer did not sign it. */
    public @Nullable PeerIncarnation met(int node, PeerHello theirs) {
        current.put(node, theirs);
        boolean signed = setup.genesis()
                .member(node)
                .map(Member::publicKey)
                .filter(key -> theirs.start().signedBy(setup.verifier(), key, setup.cluster(), node))
                .isPresent();
        if (!signed) {
            return null;
        }
        keep(node, theirs.start());
        return new PeerIncarnation(node, theirs.start());
    }

    /**
     * Returns why our own disk was rolled back, or null without a proof. Only our own signature counts: a number that
     * a peer invents must not silence this replica. Once per start, because one recovery covers every witness.
     */
    public @Nullable String rolledBack(int node, SignedStart seen) {
        if (!stored.lacks(seen.boot(), seen.incarnation())
                || !seen.signedBy(setup.verifier(), setup.signer().publicKey(), setup.cluster(), setup.self())) {
            return null;
        }
        newestAtPeers.accumulateAndGet(seen.boot(), Math::max);
        if (!reported.compareAndSet(false, true)) {
            return null;
        }
        return "node " + node + " has stored start " + seen.boot() + " of this node, signed by this node, and the disk,"
                + " at start " + stored.boot() + ", does not contain it: the disk was rolled back";
    }

    /**
     * The loss has been recovered: this start raises no further suspicion, whichever earlier starts peers have stored.
     * Returns the highest of them, 0 for none.
     */
    private long recovered() {
        reported.set(true);
        return newestAtPeers.get();
    }

    /** The incarnation of {@code node} we are or were last connected to; 0 for none. */
    long incarnationOf(int node) {
        PeerHello hello = current.get(node);
        return hello == null ? 0 : hello.incarnation();
    }

    /**
     * Whether a replica has lost promises that it made. The disk stores a loss, so that a restart does not hide it, and
     * the operator is warned, because a second loss may be one too many. Confined to the replica's loop.
     */
    static final class StateLossMonitor {
        private final ReplicaContext context;
        private final Protocol protocol;
        private boolean lost;

        /** Begins with a loss that the log or the protocol has detected at the start. */
        StateLossMonitor(ReplicaContext context, Protocol protocol) {
            this.context = context;
            this.protocol = protocol;
            if (protocol.status().stateLost() && !(context.opened().recovery() instanceof Recovery.StateLoss)) {
                suspected();
            }
            settle();
        }

        /** Stores a loss on disk. A rollback is stored before the protocol learns of it. */
        void suspected() {
            context.writer().stateLost(context.opened().log());
        }

        /** The protocol has taken the suspicion, or has stopped. */
        void settle() {
            if (!lost && !whole()) {
                begin();
            }
        }

        /** The protocol has detected the loss from a message. */
        void noticed() {
            if (!lost) {
                suspected();
                begin();
            }
        }

        /** After each step. */
        void stepped() {
            if (lost && whole()) {
                lost = false;
                context.writer()
                        .recovered(
                                context.opened().log(), context.incarnations().recovered());
                LOG.info(
                        "group {}: this replica has recovered its state and takes part again",
                        context.group().name());
            }
        }

        private void begin() {
            lost = true;
            if (context.setup().genesis().members().size() == 1) {
                LOG.error(
                        "group {}: its only member lost its disk state ({}), and has no other to recover from. Mount"
                                + " its volume, restore a backup, or create a new group",
                        context.group().name(),
                        protocol.status().recovery());
                return;
            }
            LOG.warn(
                    "group {}: this replica lost its disk state ({}). It does not count towards the quorum until the"
                            + " other members have confirmed its recovery. Avoid taking another disk offline",
                    context.group().name(),
                    protocol.status().recovery());
        }

        private boolean whole() {
            return protocol.status().recovery().isEmpty();
        }
    }
}
