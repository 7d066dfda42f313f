package io.concordat.engine.internal.replica.idle;

import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;

/** {@link TurnRule#TO_ELECT}. */
final class TurnToElect implements TurnPolicy {
    private static final long FIRST_NANOS = 5_000_000_000L;
    private static final long LONGEST_NANOS = 64 * FIRST_NANOS;

    /** A group that is still awake by then has work. */
    private static final long UNTIL_SLEEP_NANOS = 6 * FIRST_NANOS;

    /** An election has signatures and syncs, and must end within a timeout on a cold node too. */
    private static final int WEIGHT = 3;

    private final TurnClaim claim;
    private volatile long demandedUntil = Long.MIN_VALUE; // a monotonic clock may be negative

    /** Doubles while no leader is found, so that it exceeds any election timeout in the end. */
    private long length = FIRST_NANOS;

    /** It leads, and has nothing to do but to bring a voter outside the quorum up to date. */
    private boolean awaitsVoter;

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
        boolean needsTurn = seeks || awaitsVoter;
        if (claim.held() ? claim.heldFor(seeks ? length : Math.max(length, UNTIL_SLEEP_NANOS), now) : !needsTurn) {
            length = seeks ? Math.min(2 * length, LONGEST_NANOS) : FIRST_NANOS;
            claim.release();
        }
        if (seeks) {
            claim.take(now, WEIGHT);
        }
        return !seeks || claim.held() || now < demandedUntil;
    }

    @Override
    public boolean sleeps(long now, Protocol.Status status, AgreeingVoters agreement) {
        awaitsVoter = agreement == AgreeingVoters.QUORUM && status.role() == Protocol.Role.LEADER;
        if (awaitsVoter) {
            claim.takeSpare(now, WEIGHT);
        } else if (agreement != AgreeingVoters.TOO_FEW) {
            claim.release();
        }
        return agreement != AgreeingVoters.TOO_FEW && !claim.held();
    }

    @Override
    public void cannotSleep(long now) {
        if (claim.heldFor(FIRST_NANOS, now)) {
            length = FIRST_NANOS;
            claim.release();
        }
    }
}
