package io.concordat.engine.internal.order.peers;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Which incarnation of each peer this node is connected to. Nodes store each other's latest signed start, so that a
 * node whose disk was rolled back gets its own newer start from a peer. Thread-safe.
 */
public final class PeerIncarnations {

    private final HostSetup setup;
    private final SignedStart own;
    private final OwnIncarnations stored;
    private final ConcurrentMap<Integer, PeerHello> current = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, SignedStart> latest = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, PeerHello> connected = new ConcurrentSkipListMap<>();
    private volatile @Nullable EpochHistory history;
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

    /** Starts are signed by the keys of this history from now on. */
    public void follow(EpochHistory newest) {
        history = newest;
    }

    /** A start may be older than the rotation of its key. */
    private boolean signedBy(int node, SignedStart start) {
        Set<Bytes> keys = new LinkedHashSet<>();
        EpochHistory known = history;
        for (long epoch = known == null ? -1 : known.epoch(); known != null && epoch >= 0; epoch--) {
            known.roster(epoch).member(node).ifPresent(member -> keys.add(member.key()));
        }
        setup.genesis().member(node).ifPresent(member -> keys.add(member.publicKey()));
        return keys.stream().anyMatch(key -> start.signedBy(setup.verifier(), key, setup.cluster(), node));
    }

    public OwnIncarnations starts() {
        return stored;
    }

    /** The nodes with a connection, ascending. */
    public List<Integer> connected() {
        return List.copyOf(connected.keySet());
    }

    /** Null without a connection. */
    public @Nullable PeerHello connection(int node) {
        return connected.get(node);
    }

    public void disconnected(int node) {
        connected.remove(node);
    }

    public long incarnation() {
        return own.incarnation();
    }

    public PeerHello helloTo(int node) {
        return new PeerHello(own, latest.getOrDefault(node, SignedStart.NONE));
    }

    /** Takes note of a new connection. */
    public void greeted(int node, PeerHello theirs) {
        current.put(node, theirs);
        connected.put(node, theirs);
    }

    /** The latest hello of {@code node}; null if it was never connected. */
    public @Nullable PeerHello helloOf(int node) {
        return current.get(node);
    }

    /** Returns the peer's start for the disk, or null if no known key of the peer has signed it. */
    public @Nullable PeerIncarnation met(int node, PeerHello theirs) {
        if (!signedBy(node, theirs.start())) {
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
        if (!stored.lacks(seen.boot(), seen.incarnation()) || !signedBy(setup.self(), seen)) {
            return null;
        }
        newestAtPeers.accumulateAndGet(seen.boot(), Math::max);
        if (!reported.compareAndSet(false, true)) {
            return null;
        }
        return "node " + node + " has a signed record of this node's start number " + seen.boot()
                + ", but this node's disk, which is at start number " + stored.boot()
                + ", has no record of that start: the disk was rolled back, or a copy of it has run as this node";
    }

    /**
     * The loss has been recovered: this start raises no further suspicion, whichever earlier starts peers have stored.
     * Returns the highest of them, 0 for none.
     */
    public long recovered() {
        reported.set(true);
        return newestAtPeers.get();
    }

    /** The highest start of this node that a peer has and this disk lacks; 0 for none. */
    public long newestAtPeers() {
        return newestAtPeers.get();
    }

    /** The incarnation of {@code node} we are or were last connected to; 0 for none. */
    public long incarnationOf(int node) {
        PeerHello hello = current.get(node);
        return hello == null ? 0 : hello.incarnation();
    }
}
