package io.concordat.engine.internal.order.intake;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.Budget;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds what a group holds for clients. Memory is bounded here, and time by the {@link WorkWindow}. {@link #answered}
 * and the window are confined to the loop; the rest is thread-safe.
 */
public final class Backpressure {

    private static final long SHORTEST_MILLIS = 5;
    private static final long LONGEST_MILLIS = 1_000;
    /** Few, because each request for a proof reads the log. */
    private static final int OPEN_PROOFS = 64;

    /** The time of a query is an average over about so many. So many may always wait. */
    private static final int FEW_READS = 32;

    final WorkWindow window = new WorkWindow();

    private final Budget pending;
    private final Budget receiving;
    private final Budget reads;
    private final Budget proofs = new Budget(OPEN_PROOFS);
    private final Map<Bytes, ClientShare> shares = new LinkedHashMap<>(); // under itself
    private final GroupCounters counters;
    private final int mostReads;
    /** Confined to the applying loop. */
    private long queryNanos;

    /** Half of what the last request took. By then, half of the pending ones should be answered. */
    private volatile int retryMillis = (int) (LONGEST_MILLIS / 10);

    /** What the connections of one client key may hold together. */
    public static final class ClientShare {
        /** Bytes admitted and not yet executed. */
        final Budget pending;
        /** Bytes received and not yet taken by the loop. */
        final Budget receiving;
        /** Queries admitted and not yet answered. */
        final Budget reads;

        /** Requests for proofs that are not yet answered. */
        final Budget proofs;

        final Backpressure whole;

        private int connections;

        private ClientShare(Backpressure of) {
            whole = of;
            pending = of.pending.part();
            receiving = of.receiving.part();
            reads = of.reads.part();
            proofs = of.proofs.part();
        }

        private boolean unused() {
            return connections == 0
                    && pending.taken() == 0
                    && receiving.taken() == 0
                    && reads.taken() == 0
                    && proofs.taken() == 0;
        }
    }

    public Backpressure(Limits limits, Budget pending, GroupCounters counters) {
        this.counters = counters;
        this.mostReads = limits.pendingReads();
        this.pending = pending;
        this.receiving = new Budget(limits.receivingBytes());
        this.reads = new Budget(limits.pendingReads());
    }

    /**
     * For one more connection of {@code key}. A share that still holds something outlives its connections, so that
     * reconnecting does not reset it.
     */
    public ClientShare enter(Bytes key) {
        synchronized (shares) {
            if (!shares.containsKey(key)) {
                shares.values().removeIf(ClientShare::unused);
            }
            ClientShare share = shares.computeIfAbsent(key.compact(), k -> new ClientShare(this));
            share.connections++;
            return share;
        }
    }

    void leave(ClientShare share) {
        synchronized (shares) {
            share.connections--;
        }
    }

    /** What the group holds for clients. */
    public long held() {
        return pending.taken() + receiving.taken() + reads.taken();
    }

    /** {@code nanos}: from admission to execution. */
    void answered(long now, long nanos) {
        window.answered(now, nanos);
        retryMillis = (int) Math.max(SHORTEST_MILLIS, Math.min(LONGEST_MILLIS, nanos / 2_000_000));
        counters.requests.increment();
        counters.requestNanos.add(nanos);
        counters.requestTimes.accept(nanos);
    }

    /** On the applying loop. Commands wait there behind the admitted queries, so these are bounded by time too. */
    void queried(long nanos) {
        queryNanos += (nanos - queryNanos) / FEW_READS;
        reads.resize(
                Math.min(mostReads, Math.max(FEW_READS, WorkWindow.COMMANDS_HORIZON_NANOS / Math.max(1, queryNanos))));
    }

    /** Counts and describes a request for which there is no room. */
    ClientFrames.Refusal busy(String why) {
        counters.busy.increment();
        return new ClientFrames.Refusal(ErrorCode.BUSY, why, 0, true, retryMillis);
    }

    /** Counts and describes requests that could no longer be answered in time. */
    ClientFrames.Refusal late(int requests) {
        counters.expired.add(requests);
        return new ClientFrames.Refusal(
                ErrorCode.BUSY, "the group is overloaded, and could not have answered in time", 0, true, retryMillis);
    }

    /** {@code late}: the request has waited too long. */
    ClientFrames.Refusal noRoom(boolean late) {
        return late ? late(1) : busy("too many bytes of requests are pending in this group");
    }
}
