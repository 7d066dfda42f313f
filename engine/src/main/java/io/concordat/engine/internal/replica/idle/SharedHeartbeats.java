package io.concordat.engine.internal.replica.idle;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One timer, and one heartbeat per peer, for all quiescent groups of a node. A group is woken when a peer stops
 * reporting its state, falls silent or disconnects, and after a pause of this node. While nothing changes, the cost
 * does not depend on the number of groups. No vote, commit or read depends on these heartbeats. Thread-safe.
 */
public final class SharedHeartbeats {
    private static final SortedMap<Integer, Long> NONE = Collections.emptySortedMap();

    /** Roughly the CPU time that it takes to wake a group and to put it to sleep again. */
    private static final long WAKING_NANOS = 5_000_000L;

    private final HostSetup setup;
    private final PeerIncarnations incarnations;
    private final GroupContext context;
    private final AtomicInteger unansweredLoops = new AtomicInteger();

    /** Peers that have fallen silent and have sent no frame since, with whether a group has done without them. */
    private final Map<Integer, Boolean> silent = new ConcurrentSkipListMap<>();

    // All under this.
    private final SortedMap<Integer, QuiescentGroup> own = new TreeMap<>();
    private final SortedMap<Integer, Peer> peers = new TreeMap<>();
    private final Set<Loop> groupLoops = new LinkedHashSet<>();
    private @Nullable Loop timer;
    private boolean running;
    private long digest;
    private long periodNanos;
    private long ranAt;

    /** A connected node whose shared heartbeats arrive. */
    private static final class Peer {
        private SortedMap<Integer, Long> states = NONE;
        private long digest;
        private long heardAt;
        /** The digests of the own states: that the peer holds, and that it was sent last. */
        private long held;

        private long sent;
    }

    public SharedHeartbeats(HostSetup setup, PeerIncarnations incarnations) {
        this.setup = setup;
        this.incarnations = incarnations;
        this.context = new GroupContext(setup.cluster(), SharedHeartbeat.GROUP, 0);
    }

    /** Reports {@code group}, which runs on {@code loop}, to the peers every {@code nanos}. */
    synchronized void announce(QuiescentGroup group, Loop loop, long nanos) {
        QuiescentGroup replaced = own.put(group.id, group);
        digest += group.state - (replaced == null ? 0 : replaced.state);
        groupLoops.add(loop);
        periodNanos = nanos;
        if (!running) {
            running = true;
            ranAt = now();
            schedule();
        }
    }

    synchronized void withdraw(QuiescentGroup group) {
        if (own.remove(group.id, group)) {
            digest -= group.state;
        }
    }

    /** The peers that report the state of {@code group}; null if the group was woken and has not taken the news. */
    synchronized @Nullable Set<Integer> agreeing(QuiescentGroup group) {
        return group.disturbed() ? null : reports(group).keySet();
    }

    synchronized QuiescentGroup.Missed missed(QuiescentGroup group) {
        return group.take(reports(group), ranAt);
    }

    private SortedMap<Integer, Long> reports(QuiescentGroup group) {
        SortedMap<Integer, Long> reports = new TreeMap<>();
        peers.forEach((node, peer) -> {
            if (Objects.equals(peer.states.get(group.id), group.state)) {
                reports.put(node, peer.heardAt);
            }
        });
        return reports;
    }

    /** Whether {@code node} has fallen silent, as a frozen process does. If so, its next frame wakes all groups. */
    boolean doWithout(int node) {
        return silent.replace(node, true) != null;
    }

    private synchronized void wakeAll() {
        own.values().forEach(group -> group.disturb(ranAt));
    }

    /** On an I/O thread. Returns false if the frame is no shared heartbeat. */
    public boolean received(int node, Frame frame) {
        if (!silent.isEmpty() && Objects.equals(silent.remove(node), true)) {
            wakeAll();
        }
        if (frame.group() != SharedHeartbeat.GROUP) {
            return false;
        }
        try {
            Envelope envelope = Envelope.parse(frame);
            Envelope.Route route = new Envelope.Route(
                    context, node, incarnations.incarnationOf(node), setup.self(), incarnations.incarnation());
            if (envelope.cameAlong(route)) {
                received(node, (SharedHeartbeat) envelope.decode(SharedHeartbeat::decode, setup.limits()));
            }
        } catch (MalformedException | BadSignatureException e) {
            setup.facts().refused(node, "malformed");
        }
        return true;
    }

    private synchronized void received(int node, SharedHeartbeat beat) {
        if (incarnations.connection(node) == null) {
            return;
        }
        Peer peer = peers.computeIfAbsent(node, same -> new Peer());
        if (beat.digest() != peer.digest) {
            replace(node, peer, beat.states());
        }
        peer.heardAt = now();
        peer.held = beat.held();
    }

    /** Call this before the groups get the event. */
    public synchronized void disconnected(int node) {
        Peer peer = peers.remove(node);
        if (peer != null) {
            replace(node, peer, NONE);
        }
    }

    private void replace(int node, Peer peer, SortedMap<Integer, Long> states) {
        peer.states.forEach((id, before) -> {
            QuiescentGroup group = own.get(id);
            if (group != null && group.state == before && !before.equals(states.get(id))) {
                group.lastReports.put(node, peer.heardAt);
                group.disturb(ranAt);
            }
        });
        states.forEach((id, state) -> {
            QuiescentGroup group = own.get(id);
            if (group != null && group.state == state) {
                group.confirm(node);
            }
        });
        peer.states = states;
        peer.digest = states.values().stream().mapToLong(Long::longValue).sum();
    }

    private void schedule() {
        if (timer == null) {
            timer = setup.runtime().newLoop("heartbeats");
        }
        timer.schedule(periodNanos, this::run);
    }

    /** A loop that hangs sends no heartbeats of its own, so the shared one waits until each loop has run a task. */
    private void run() {
        List<Loop> loops = watch();
        if (unansweredLoops.compareAndSet(0, loops.size())) {
            loops.forEach(loop -> loop.executeHereWhenIdle(() -> {
                if (unansweredLoops.decrementAndGet() == 0) {
                    send();
                }
            }));
        }
    }

    /**
     * How long a peer may be silent. With few groups, a silence is detected after at most three and a half periods.
     * Raft's shortest election timeout is at least four, so a follower is awake before its timer ends. Many groups wait
     * as long as it would take to wake them, because a false alarm would delay the next heartbeats and so cause another
     * one. A group that gets a request wakes by itself.
     */
    private long patienceNanos() {
        return Math.max(5 * periodNanos / 2, own.size() * WAKING_NANOS);
    }

    private synchronized List<Loop> watch() {
        long now = now();
        if (now - ranAt > 2 * periodNanos) {
            wakeAll();
        }
        ranAt = now;
        for (int node : new ArrayList<>(peers.keySet())) {
            if (now - Objects.requireNonNull(peers.get(node)).heardAt > patienceNanos()) {
                silent.putIfAbsent(node, false);
                disconnected(node);
            }
        }
        running = !own.isEmpty();
        if (running) {
            schedule();
        }
        return List.copyOf(groupLoops);
    }

    private void send() {
        for (int node : incarnations.connected()) {
            Envelope.Route route = new Envelope.Route(
                    context, setup.self(), incarnations.incarnation(), node, incarnations.incarnationOf(node));
            setup.transport().send(node, Lane.CONTROL, Envelope.seal(route, beatFor(node), null));
        }
    }

    /** A node that sends no shared heartbeats gets no states: it may be of a release that ignores them. */
    private synchronized SharedHeartbeat beatFor(int node) {
        Peer peer = peers.get(node);
        if (peer == null) {
            return new SharedHeartbeat(digest, 0, NONE);
        }
        SortedMap<Integer, Long> states = new TreeMap<>();
        if (peer.held != digest || peer.sent != digest) {
            own.forEach((id, group) -> states.put(id, group.state));
            peer.sent = digest;
        }
        return new SharedHeartbeat(digest, peer.digest, states);
    }

    private long now() {
        return setup.runtime().clock().monotonicNanos();
    }
}
