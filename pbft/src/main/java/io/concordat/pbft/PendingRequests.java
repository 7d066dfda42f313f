package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.SlotWindow.Slot;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests of clients at a backup. After a while they are forwarded, because the primary may not have received them.
 * After the request timeout the primary is suspected. Each request has its own timer, so that a primary cannot ignore
 * one client while it serves the others. Clients take turns, so that one cannot delay the timers of another.
 */
final class PendingRequests {
    private static final int FORWARDS_PER_TICK = 32;
    /** The rate at which a proposal is expected to arrive at least. */
    private static final long PROPOSAL_BYTES_PER_SECOND = 1 << 20;

    private final PbftCore core;
    private final Map<Hash, Pending> pending = new LinkedHashMap<>();
    /** Not forwarded in view {@link #sentIn} yet, by client key. The first key has the next turn. */
    private final Map<Bytes, Set<Pending>> unsent = new LinkedHashMap<>();
    /** The others, in the order in which their timers started. */
    private final Set<Pending> sent = new LinkedHashSet<>();

    private long sentIn = -1;
    private long pendingBytes;

    private final Forwarded forwarded;
    private final Allowance allowance;
    /** The cluster time at which the state machine has something to do. */
    private long due = Long.MAX_VALUE;

    private long executedAt = Long.MIN_VALUE; // a monotonic clock may be negative

    private static final class Pending {
        private final Bundle bundle;
        private final long since;
        private long forwardedIn = -1;
        private long forwardedAt;
        /** When it was first forwarded in that view. */
        private long firstForwardedAt;

        private Pending(Bundle bundle, long since) {
            this.bundle = bundle;
            this.since = since;
        }
    }

    PendingRequests(PbftCore core, Forwarded forwarded) {
        this.core = core;
        this.forwarded = forwarded;
        this.allowance = new Allowance(Forwarded.MAX_BYTES / 2);
    }

    void wanted(Bundle bundle) {
        Pending request = new Pending(bundle, core.now());
        if (pending.putIfAbsent(bundle.digest(), request) == null) {
            pendingBytes += bundle.encoded().length();
            enqueue(request);
        }
    }

    private void enqueue(Pending request) {
        unsent.computeIfAbsent(request.bundle.clientKey(), key -> new LinkedHashSet<>())
                .add(request);
    }

    /** Its client gets the last turn. */
    private void dequeue(Pending request) {
        Set<Pending> queue = unsent.remove(request.bundle.clientKey());
        if (queue != null && queue.remove(request) && !queue.isEmpty()) {
            unsent.put(request.bundle.clientKey(), queue);
        }
    }

    void due(long clusterNanos) {
        due = clusterNanos == 0 ? core.time.agreed() + 1 : clusterNanos;
    }

    /** The requests may be executed in an installed snapshot. Clients that still wait send theirs again. */
    void clear() {
        pending.clear();
        pendingBytes = 0;
        unsent.clear();
        sent.clear();
        forwarded.clear();
    }

    void executed(Batch batch) {
        for (Bundle bundle : batch.bundles()) {
            Pending request = pending.remove(bundle.digest());
            pendingBytes -= request == null ? 0 : request.bundle.encoded().length();
            if (request != null && !sent.remove(request)) {
                unsent.computeIfPresent(
                        bundle.clientKey(), (key, queue) -> queue.remove(request) && queue.isEmpty() ? null : queue);
            }
        }
        forwarded.executed(batch);
        executedAt = core.now();
    }

    /** Whether a request or a deadline waits. Beats are then more frequent. */
    boolean waiting() {
        return !pending.isEmpty() || dueSince() != Long.MAX_VALUE;
    }

    /**
     * Since when the primary should have proposed a batch with a cluster time of at least the deadline. Batches with
     * earlier times do not end this wait, or a primary could stop the time.
     */
    private long dueSince() {
        long late = core.time.expected(core.now()) - due;
        boolean waits = late >= 0 && due > core.time.agreed() && !core.view.leads();
        return waits ? core.now() - late : Long.MAX_VALUE;
    }

    /** Since when the oldest request has waited for the primary of this view; MAX_VALUE for none. */
    long oldestSince() {
        long oldest = pending.isEmpty() ? dueSince() : Math.min(dueSince(), since(oldest()));
        return oldest == Long.MAX_VALUE ? oldest : Math.max(oldest, core.view.since());
    }

    /** The request whose timer started first, or else the one that arrived first. */
    private Pending oldest() {
        return (sent.isEmpty() || sentIn != core.view.number() ? pending.values() : sent)
                .iterator()
                .next();
    }

    /**
     * The timer of a request starts when it is forwarded. Otherwise a client could depose a correct primary by sending
     * more requests to the backups than they can forward.
     */
    private long since(Pending request) {
        if (core.view.leads()) {
            return stuck() ? Math.max(request.since, executedAt) : Long.MAX_VALUE;
        }
        return request.forwardedIn == core.view.number()
                ? request.firstForwardedAt - core.config.forwardAfterNanos()
                : Long.MAX_VALUE;
    }

    /**
     * Whether this primary has a proposal that is not decided. Only then it leaves its own view. A pending request
     * alone is no reason, because its client may have given up.
     */
    private boolean stuck() {
        long view = core.view.number();
        return core.slots.all().stream().anyMatch(slot -> slot.proposalOf(view) != null && slot.decided() == null);
    }

    /**
     * Forwards requests that have waited for a while.
     *
     * @param view the view whose primary can propose now, even if this replica alone has left it; -1 for none
     */
    void tick(long view) {
        int primary = view < 0 ? core.self : core.quorums.primary(view);
        if (primary == core.self) {
            return;
        }
        if (view != sentIn) {
            sentIn = view;
            sent.clear();
            unsent.clear();
            pending.values().forEach(this::enqueue);
        }
        int left = FORWARDS_PER_TICK;
        for (Pending request : sent) {
            if (left > 0
                    && core.now() - request.forwardedAt > core.config.forwardAgainNanos()
                    && allowance.any(core.now())
                    && mayRepeat(request, view)) {
                forward(request, view);
                left--;
            }
        }
        for (Pending next = nextTurn(); next != null && left-- > 0 && allowance.any(core.now()); next = nextTurn()) {
            forward(next, view);
        }
    }

    private @Nullable Pending nextTurn() {
        for (Set<Pending> queue : unsent.values()) {
            Pending first = queue.iterator().next();
            if (core.now() - first.since >= core.config.forwardAfterNanos()) {
                return first;
            }
        }
        return null;
    }

    private void forward(Pending request, long view) {
        boolean first = sent.add(request);
        if (first) {
            dequeue(request);
            request.firstForwardedAt = core.now();
        }
        request.forwardedIn = view;
        request.forwardedAt = core.now();
        Bundle bundle = request.bundle;
        int bytes = bundle.encoded().length();
        int primary = core.quorums.primary(view);
        if (isLarge(bundle) && proposed(bundle, view)) {
            return;
        }
        if (first) {
            core.copies.first(primary, bundle.digest(), bytes, false, core.now());
        }
        if (first || core.copies.take(primary, bundle.digest(), bytes, core.now())) {
            allowance.use(bytes);
            core.out.send(primary, new Forward(bundle));
        }
    }

    private boolean mayRepeat(Pending request, long view) {
        return core.copies.due(core.quorums.primary(view), request.bundle.digest(), core.now());
    }

    static boolean isLarge(Bundle bundle) {
        return bundle.encoded().length() >= LargeCopies.LEAST_BYTES;
    }

    /** Whether the primary has shown that it has the bundle. */
    private boolean proposed(Bundle bundle, long view) {
        for (Slot slot : core.slots.all()) {
            Statement proposal = slot.decided() == null ? slot.proposalOf(view) : null;
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            if (batch != null
                    && batch.bundles().stream().anyMatch(each -> each.digest().equals(bundle.digest()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the primary has had a pending request for longer than {@code grace}. Forwards the request if it may not.
     */
    boolean ignored(long grace) {
        if (pending.isEmpty()) {
            return false;
        }
        Pending oldest = oldest();
        boolean wasSent = oldest.forwardedIn == core.view.number();
        long since = wasSent ? oldest.forwardedAt : Math.max(oldest.since, core.view.since());
        if (core.now() - since <= grace) {
            return false;
        }
        // One message may be lost.
        boolean again = wasSent && oldest.forwardedAt != oldest.firstForwardedAt;
        // The primary ignores requests that were just executed. A client that lost its reply repeats its request.
        boolean repeated = forwarded.executedWithin(oldest.bundle.digest(), core.config.forwardAfterNanos());
        // The primary drops what exceeds its allowance and must not be suspected for that.
        if (!again && !repeated && allowance.any(core.now())) {
            if (!wasSent || mayRepeat(oldest, core.view.number())) {
                forward(oldest, core.view.number());
            }
            return false;
        }
        return wasSent && core.now() - since > grace + proposalNanos();
    }

    /** How long a proposal of the pending requests may be under way before its last byte arrives. */
    private long proposalNanos() {
        long bytes = Math.min(pendingBytes, core.limits.batchBytes());
        return Math.min(core.config.requestNanos() / 2, bytes * 1_000_000_000L / PROPOSAL_BYTES_PER_SECOND);
    }

    /**
     * Detects a primary that proposes each request just before its timeout (after Clement et al., NSDI'09). A primary
     * is too slow if it has forwarded requests and proposes nothing for half of a time window, while nothing is in
     * flight. The time that it has for a proposal depends on how long an agreement takes here, which a primary cannot
     * influence alone. Clients cannot make a primary look slow, because only the time after forwarding counts.
     */
    static final class PrimaryLatencyMonitor {
        private static final long LONGEST_TICK = 50_000_000;
        private static final int SMOOTHING = 8;

        private final PbftCore core;
        private final PendingRequests requests;
        private final SortedMap<Long, Long> accepted = new TreeMap<>();
        private long windowFrom;
        private long idle;
        private long last = Long.MIN_VALUE; // a monotonic clock may be negative
        private long executed;

        PrimaryLatencyMonitor(PbftCore core, PendingRequests requests) {
            this.core = core;
            this.requests = requests;
            core.agreementNanos = core.config.requestNanos() / 32;
        }

        /** A proposal of this view was accepted. */
        void accepted(long index) {
            if (core.slots.inWindow(index)) {
                accepted.putIfAbsent(index, core.now());
            }
        }

        /** All slots up to {@code index} are decided. */
        void executed(long index) {
            Long began = accepted.get(index);
            if (began != null) {
                core.agreementNanos += (core.now() - began - core.agreementNanos) / SMOOTHING;
            }
            accepted.headMap(index + 1).clear();
        }

        void viewBegins() {
            accepted.clear();
            windowFrom = core.now();
            idle = 0;
        }

        /**
         * Called with every tick.
         *
         * @param requestTimeout of this view. All limits here grow with it
         * @param unseen whether no proposal can show here: its slot is beyond the window, or this replica is behind
         */
        boolean tooSlow(long executedNow, long requestTimeout, boolean unseen) {
            long now = core.now();
            if (last == Long.MIN_VALUE) {
                last = now;
                windowFrom = now;
            }
            long passed = Math.min(now - last, LONGEST_TICK);
            boolean idleNow = executedNow == executed && accepted.isEmpty() && !unseen;
            last = now;
            executed = executedNow;
            if (!core.view.votes() || core.view.primary() == core.self) {
                return false;
            }
            long window = requestTimeout / 2;
            if (now - windowFrom > window) {
                windowFrom = now;
                idle = 0;
            }
            long scale = requestTimeout / core.config.requestNanos();
            long grace = Math.max(core.config.requestNanos() / 100, 2 * core.agreementNanos) * scale;
            if (idleNow && requests.ignored(grace)) {
                idle += passed;
            }
            return idle > window / 2;
        }
    }
}
