package io.concordat.pbft;

import java.util.Set;
import java.util.TreeSet;

/**
 * After a restart, a replica does not blame the primary for requests that wait only because it lags itself. It would
 * leave the view alone, and be missing from every quorum until the next view. The grace ends after a fixed time,
 * because a Byzantine primary can keep a replica behind.
 */
final class StartGrace {
    private static final int REQUEST_TIMEOUTS = 15;

    private final long nanos;
    /** So many others must have been heard to know whether this replica lags. */
    private final int witnesses;

    private final Set<Integer> heard = new TreeSet<>();
    private boolean started;
    private long endsAt;
    private long excusedAt = Long.MIN_VALUE; // a monotonic clock may be negative

    /** {@code restarted}: it has executed slots of this epoch before. All members begin an epoch level. */
    StartGrace(PbftCore core, boolean restarted) {
        this.witnesses = Math.min(core.quorums.oneCorrect(), core.quorums.size() - 1);
        this.nanos = restarted ? REQUEST_TIMEOUTS * core.config.requestNanos() : 0;
    }

    void heard(int member) {
        if (heard.size() < witnesses) {
            heard.add(member);
        }
    }

    /** {@code lags}: others are far ahead. */
    void tick(long now, boolean lags) {
        if (!started) {
            started = true;
            endsAt = now + nanos;
        }
        if ((lags || heard.size() < witnesses) && now < endsAt) {
            excusedAt = now;
        }
    }

    /** No wait counts from earlier than this. */
    long excusedAt() {
        return excusedAt;
    }
}
