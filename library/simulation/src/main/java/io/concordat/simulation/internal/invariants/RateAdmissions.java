package io.concordat.simulation.internal.invariants;

import io.concordat.protocol.ClusterTime;
import io.concordat.services.limiter.RateLimit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Rate limits as their users see them: in any period, all clients together are admitted at most the burst and what
 * flows back in that period. A call counts for a period if it was both made and answered in it.
 */
public final class RateAdmissions {
    /** Limits count in cluster time, which may run so much faster than real time. */
    private static final double PACE = 1.092;

    /** It may also jump ahead: between two decisions, and while a client holds reserved tokens. */
    private static final long AHEAD_NANOS = 2 * ClusterTime.SURPLUS_NANOS;

    private final Checks checks;
    private final LongSupplier now;

    /** For each name: the tokens that were admitted, by the time of the call. */
    private final TreeMap<String, TreeMap<Long, Long>> admitted = new TreeMap<>();

    private boolean judged = true;

    RateAdmissions(Checks checks, LongSupplier now) {
        this.checks = checks;
        this.now = now;
    }

    /**
     * A client makes a call. Run the result if it is admitted.
     *
     * @param limit no limit that is stored for {@code name} has a higher rate or another burst
     */
    public Runnable asks(String name, long cost, RateLimit limit) {
        long askedAt = now.getAsLong();
        return () -> {
            TreeMap<Long, Long> calls = admitted.computeIfAbsent(name, same -> new TreeMap<>());
            calls.merge(askedAt, cost, Long::sum);
            if (judged) {
                check(name, calls, limit);
            }
        };
    }

    /** Every enrolled client may store limits, and return the tokens of a holder that it knows. */
    public void hostileClientUsesServices() {
        judged = false;
    }

    private void check(String name, NavigableMap<Long, Long> calls, RateLimit limit) {
        long tokens = 0;
        for (Map.Entry<Long, Long> call : calls.descendingMap().entrySet()) {
            tokens += call.getValue();
            long nanos = now.getAsLong() - call.getKey();
            double most = limit.burst() + (PACE * nanos + AHEAD_NANOS) * limit.rate() / limit.perNanos();
            if (tokens > most) {
                checks.violated(
                        "limit-holds",
                        tokens + " tokens of " + name + " were admitted within " + nanos / 1_000_000 + " ms under "
                                + limit);
                return;
            }
        }
    }
}
