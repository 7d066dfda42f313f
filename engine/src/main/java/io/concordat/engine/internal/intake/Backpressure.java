package io.concordat.engine.internal.intake;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.GroupCounters;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.Budget;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds what a group holds for clients. A refused client gets a time for its retry: when half of the bytes that are
 * pending now will be answered, at the recent rate. {@link #answered} and {@link #tick} are confined to the loop; the
 * rest is thread-safe.
 */
public final class Backpressure {
    private static final long WINDOW_NANOS = 100_000_000;
    private static final long SHORTEST_MILLIS = 5;
    private static final long LONGEST_MILLIS = 1_000;
    /** Few, because each request for a proof reads the log. */
    private static final int OPEN_PROOFS = 64;

    private final Budget pending;
    private final Budget receiving;
    private final Budget reads;
    private final Budget proofs = new Budget(OPEN_PROOFS);
    private final Map<Bytes, ClientShare> shares = new LinkedHashMap<>(); // under itself
    private final GroupCounters counters;

    private long answered;
    private long windowBegan;
    private double bytesPerMilli;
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

        private int connections;

        private ClientShare(Backpressure of) {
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
    void answered(long bytes, long nanos) {
        answered += bytes;
        counters.requests.increment();
        counters.requestNanos.add(nanos);
        counters.requestTimes.accept(nanos);
    }

    void tick(long now) {
        if (now - windowBegan < WINDOW_NANOS) {
            return;
        }
        double seen = answered * 1e6 / (now - windowBegan);
        bytesPerMilli = (bytesPerMilli + seen) / 2;
        answered = 0;
        windowBegan = now;
        double wait = bytesPerMilli < 1 ? LONGEST_MILLIS : pending.taken() / 2.0 / bytesPerMilli;
        retryMillis = (int) Math.max(SHORTEST_MILLIS, Math.min(LONGEST_MILLIS, wait));
    }

    /** Counts and describes a request for which there is no room. */
    ClientFrames.Refusal busy(String why) {
        counters.busy.increment();
        return new ClientFrames.Refusal(ErrorCode.BUSY, why, 0, true, retryMillis);
    }

    /** Counts and describes requests whose clients no longer wait for an answer. */
    ClientFrames.Refusal late(int requests) {
        counters.expired.add(requests);
        return new ClientFrames.Refusal(
                ErrorCode.BUSY, "its client no longer waits for the answer", 0, true, retryMillis);
    }

    /** {@code late}: the client of the request no longer waits. */
    ClientFrames.Refusal noRoom(boolean late) {
        return late ? late(1) : busy("too many bytes of requests are pending in this group");
    }
}
