package io.concordat.engine.internal.idle;

import io.concordat.protocol.Protocol;

/**
 * One replica's use of the {@link ElectionTurns}. It keeps its turn after the election until it sleeps, because its
 * heartbeats cost as much as the votes. A replica that a client asks for needs no turn.
 *
 * <p>A PBFT replica always knows its primary, and has no timeout while it is idle. So an idle one needs a turn for all
 * that it does between a start or a wake-up and its sleep: beats, and the change of a dead primary. It takes one at
 * once when a peer is awake, because that peer can neither sleep nor stay ready alone. Confined to the loop.
 */
final class ElectionTurn {
    private static final long FIRST_NANOS = 5_000_000_000L;
    private static final long LONGEST_NANOS = 64 * FIRST_NANOS;

    /** A group that is still awake by then has work. */
    private static final long UNTIL_SLEEP_NANOS = 6 * FIRST_NANOS;

    /** Long, because the replica then stays awake: on a slow node each further one would keep more from sleeping. */
    private static final long UNTIL_PBFT_SLEEPS_NANOS = 12 * FIRST_NANOS;

    /** Under PBFT each member sends beats to each other one. */
    private static final int PBFT_WEIGHT = 2;

    private final ElectionTurns turns;
    private final Runnable granted;
    private boolean asked;
    private boolean held;
    /** False for a replica that has used a whole turn without falling asleep. */
    private boolean expectsSleep = true;

    /** Once between two sleeps, so that a peer that never sleeps cannot keep the other groups waiting. */
    private boolean mayFollowPeer = true;

    private long heldSince;
    private volatile long demandedUntil = Long.MIN_VALUE; // a monotonic clock may be negative

    /** Doubles while no leader is found, so that it exceeds any election timeout in the end. */
    private long length = FIRST_NANOS;

    /** {@code granted} runs on any thread when a wait has ended. */
    ElectionTurn(ElectionTurns turns, Runnable granted) {
        this.turns = turns;
        this.granted = granted;
    }

    /** Any thread. */
    void demanded(long now) {
        demandedUntil = now + FIRST_NANOS;
    }

    /** A message of a peer has arrived while the replica waits. */
    void peerIsAwake(long now, Protocol.Status status) {
        if (isPbft(status) && mayFollowPeer && turns.takeAhead(granted, PBFT_WEIGHT)) {
            mayFollowPeer = false;
            asked = true;
            held = true;
            heldSince = now;
        }
    }

    /** The replica has a leader and no work, and still has no state in which it could sleep, as with leases. */
    void cannotSleep(long now, Protocol.Status status) {
        if (held && !isPbft(status) && now - heldSince >= FIRST_NANOS) {
            length = FIRST_NANOS;
            release();
        }
    }

    static boolean isPbft(Protocol.Status status) {
        return status.role() == Protocol.Role.PRIMARY || status.role() == Protocol.Role.BACKUP;
    }

    /** Whether the replica may tick. Otherwise it waits for its turn. {@code idle}: it has no work. */
    boolean permits(long now, Protocol.Status status, boolean idle) {
        if (isPbft(status)) {
            return permitsUnderPbft(now, idle, status.leader() != 0);
        }
        boolean seeks = status.leader() == 0
                && (status.role() == Protocol.Role.FOLLOWER || status.role() == Protocol.Role.CANDIDATE);
        if (held ? now - heldSince >= (seeks ? length : Math.max(length, UNTIL_SLEEP_NANOS)) : !seeks) {
            length = seeks ? Math.min(2 * length, LONGEST_NANOS) : FIRST_NANOS;
            release();
        }
        if (seeks && !held) {
            asked = true;
            held = turns.take(granted, 1);
            heldSince = now;
        }
        return !seeks || held || now < demandedUntil;
    }

    private boolean permitsUnderPbft(long now, boolean idle, boolean inView) {
        if (held && now - heldSince >= UNTIL_PBFT_SLEEPS_NANOS) {
            // One that has left its view alone ticks often, and would do so for ever.
            expectsSleep = !inView;
            release();
        }
        boolean needsTurn = idle && (expectsSleep || !inView);
        if (needsTurn && !held) {
            asked = true;
            held = turns.take(granted, PBFT_WEIGHT);
            heldSince = now;
        } else if (!held) {
            release();
        }
        return !needsTurn || held;
    }

    void slept() {
        expectsSleep = true;
        mayFollowPeer = true;
        release();
    }

    void release() {
        if (asked) {
            asked = false;
            held = false;
            turns.release(granted);
        }
    }
}
