package io.concordat.engine.internal.idle;

import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;

/** {@link TurnRule#TO_ELECT}. */
final class TurnToElect implements TurnPolicy {
    private static final long FIRST_NANOS = 5_000_000_000L;
    private static final long LONGEST_NANOS = 64 * FIRST_NANOS;

    /** A group that is still awake by then has work. */
    private static final long UNTIL_SLEEP_NANOS = 6 * FIRST_NANOS;

    private final TurnClaim claim;
    private volatile long demandedUntil = Long.MIN_VALUE; // a monotonic clock may be negative

    /** Doubles while no leader is found, so that it exceeds any election timeout in the end. */
    private long length = FIRST_NANOS;

    TurnToElect(TurnClaim claim) {
        this.claim = claim;
    }

    /** A client has asked for the group, so it needs no turn for a while. Any thread. */
    void demanded(long now) {
        demandedUntil = now + FIRST_NANOS;
    }

    @Override
    public boolean permits(long now, Protocol.Status status, boolean idle) {
        boolean seeks = status.leader() == 0
                && (status.role() == Protocol.Role.FOLLOWER || status.role() == Protocol.Role.CANDIDATE);
        if (claim.held() ? claim.heldFor(seeks ? length : Math.max(length, UNTIL_SLEEP_NANOS), now) : !seeks) {
            length = seeks ? Math.min(2 * length, LONGEST_NANOS) : FIRST_NANOS;
            claim.release();
        }
        if (seeks) {
            claim.take(now, 1);
        }
        return !seeks || claim.held() || now < demandedUntil;
    }

    @Override
    public void cannotSleep(long now) {
        if (claim.heldFor(FIRST_NANOS, now)) {
            length = FIRST_NANOS;
            claim.release();
        }
    }
}
