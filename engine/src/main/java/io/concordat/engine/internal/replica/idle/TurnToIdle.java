package io.concordat.engine.internal.replica.idle;

import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;

/**
 * {@link TurnRule#TO_IDLE}, from one sleep to the next. The turn covers heartbeats and the change of a dead primary. A
 * replica takes a turn at once when a peer is awake, because that peer can neither sleep nor stay ready alone.
 */
final class TurnToIdle implements TurnPolicy {
    /** Long, because the replica then stays awake: on a slow node each further one would keep more from sleeping. */
    private static final long UNTIL_SLEEP_NANOS = 60_000_000_000L;

    /** Several beats of an idle peer. */
    private static final long PEER_SILENCE_NANOS = 2_000_000_000L;

    /** Enough for the starts of several members. A faulty peer gains no more than this by falling silent. */
    private static final long MOST_IN_VAIN_NANOS = 10_000_000_000L;

    /** Each member sends heartbeats to each other member. */
    private static final int WEIGHT = 2;

    private final TurnClaim claim;

    /** It has used a whole turn without falling asleep, and ticks on without a turn while it has a primary. */
    private boolean sleepless;

    /** It does so only once, so that a peer that never sleeps cannot keep the other groups waiting. */
    private boolean followedPeer;

    /** How long it has held such turns that it gave back. They do not count as that one time. */
    private long inVain;

    private long followedAt;
    private long heardAt;

    TurnToIdle(TurnClaim claim) {
        this.claim = claim;
    }

    @Override
    public boolean permits(long now, Protocol.Status status, boolean idle) {
        boolean inView = status.leader() != 0;
        if (claim.heldFor(UNTIL_SLEEP_NANOS, now)) {
            // A replica that has left its view alone ticks often, and would do so for ever.
            sleepless = inView;
            claim.release();
        }
        boolean peersAreSilent = followedPeer && claim.held() && now - heardAt >= PEER_SILENCE_NANOS;
        if (peersAreSilent && inVain + now - followedAt <= MOST_IN_VAIN_NANOS) {
            // A member that starts sends a message in every group. The turns that this causes differ from node to
            // node, and would leave no room to follow the peers that really are awake.
            inVain += now - followedAt;
            followedPeer = false;
            claim.release();
        }
        boolean needsTurn = idle && !(sleepless && inView);
        if (needsTurn) {
            claim.take(now, WEIGHT);
        } else if (!claim.held()) {
            claim.release();
        }
        return !needsTurn || claim.held();
    }

    @Override
    public boolean sleeps(long now, Protocol.Status status, AgreeingVoters agreement) {
        if (agreement != AgreeingVoters.ALL) {
            return false;
        }
        sleepless = false;
        followedPeer = false;
        inVain = 0;
        claim.release();
        return true;
    }

    @Override
    public void peerIsAwake(long now) {
        if (!followedPeer) {
            followedPeer = claim.takeAhead(now, WEIGHT);
            followedAt = now;
        }
        heardAt = now;
    }

    /** A message has arrived while the replica was not waiting for a turn. */
    void peerStaysAwake(long now) {
        heardAt = now;
    }
}
