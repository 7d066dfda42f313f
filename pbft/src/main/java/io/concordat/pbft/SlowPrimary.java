package io.concordat.pbft;

import io.concordat.pbft.PbftMessage.StateReply;
import io.concordat.pbft.PbftMessage.StateRequest;

/**
 * Detects a primary that is far slower than its group but causes no timeout. It does not detect a primary that
 * deceives it on purpose. Only rotation bounds that one.
 *
 * <p>While a round of requests waits, this backup either works or is idle. The round is <em>late</em> if the idle time
 * is more than twice the working time, plus what distance and bytes explain. Overload and slow machines give the
 * backups work too, so they make no round late. Lasting lateness makes this backup complain.
 */
final class SlowPrimary {
    static final String REASON = "has long been far slower than the other members";

    /** A correct primary gathers requests for a moment, and the end of a round is noticed only at a tick. */
    private static final long GATHER_NANOS = 30_000_000;
    /** Clients show the backups only a sample of their requests, so a round also stands for this time before it. */
    private static final long SAMPLE_NANOS = 1_000_000_000;

    private static final int TIMEOUTS_OF_TOLERANCE = 8;
    /** One long pause is left to {@link PrimaryMonitor}. */
    private static final int TIMEOUTS_PER_ROUND = 2;

    private static final int MAX_DOUBLINGS = 8;
    /** A primary that became slow only after so many times the tolerance was a good choice. */
    private static final int TOLERANCES_OF_CALM = 16;

    private final PbftCore core;
    private final SlotExecution execution;

    private long view = -1;
    private long viewSince;
    /** The time for which late rounds stand, less half of all other time. */
    private long lateness;

    private long judgedAt;
    private int doublings;
    private long roundTrip;
    private long pingedAt;

    private long round;
    private long roundSince;
    private long bytesBefore;
    private long idleNanos;
    private boolean idle;
    private boolean hindered;
    private long steppedAt;

    SlowPrimary(PbftCore core, SlotExecution execution) {
        this.core = core;
        this.execution = execution;
    }

    /** {@code voting}: whether a slot is in flight. A gap without ticks is this member's own delay. */
    void stepped(boolean voting) {
        if (idle) {
            idleNanos += Math.min(core.now() - steppedAt, PrimaryMonitor.TICK_NANOS);
        }
        steppedAt = core.now();
        idle = !voting && !hindered && execution.applied() >= execution.executed();
    }

    /** {@code current}: the number of the round whose requests wait; 0 for none. */
    void tick(long current, PrimaryMonitor.Standing standing) {
        if (!core.config.replacesSlow()) {
            return;
        }
        hindered = standing != PrimaryMonitor.Standing.CURRENT;
        if (view != core.view.number()) {
            viewChanged();
        }
        if (current == round) {
            return;
        }
        stepped(false);
        if (round != 0) {
            judgeRound();
        }
        round = current;
        roundSince = core.now();
        bytesBefore = execution.appendedBytes();
        idleNanos = 0;
    }

    private void judgeRound() {
        long took = core.now() - roundSince;
        long ofBytes = (execution.appendedBytes() - bytesBefore) * PbftConfig.NANOS_PER_BYTE;
        long unexplained = idleNanos - 2 * (took - idleNanos) - GATHER_NANOS - ofBytes;
        long ofDistance = Math.min(roundTrip / 2 * 3, core.config.requestNanos() / 4);
        long elapsed = core.now() - judgedAt;
        long late = unexplained > ofDistance ? Math.min(elapsed, took + SAMPLE_NANOS) : 0;
        long counted = Math.min(late, TIMEOUTS_PER_ROUND * core.config.requestNanos());
        lateness = Math.min(2 * tolerance(), Math.max(0, lateness - (elapsed - late) / 2) + counted);
        judgedAt = core.now();
        if (unexplained > 0 && core.now() - pingedAt >= core.config.requestNanos() / 2) {
            // A member answers this request without its disk or its queue, so the answer measures the distance.
            pingedAt = core.now();
            core.out.send(core.view.primary(), new StateRequest(pingedAt));
        }
    }

    /** The round trip rises at once, and falls slowly. */
    void received(int sender, StateReply reply) {
        if (sender == core.view.primary() && reply.nonce() == pingedAt) {
            roundTrip = Math.max(core.now() - pingedAt, roundTrip / 4 * 3);
        }
    }

    /** If one primary after the other seems slow, the cause is elsewhere, so each gets twice as long. */
    private void viewChanged() {
        boolean slow = 2 * lateness >= tolerance();
        boolean judged = view >= 0 && core.quorums.primary(view) != core.self;
        if (judged && core.now() - viewSince > (slow ? TOLERANCES_OF_CALM : 2) * tolerance()) {
            doublings = 0;
        }
        if (slow) {
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
        }
        view = core.view.number();
        viewSince = core.now();
        judgedAt = core.now();
        pingedAt = core.now();
        lateness = 0;
        roundTrip = 0;
        round = 0;
    }

    private long tolerance() {
        return (TIMEOUTS_OF_TOLERANCE * core.config.requestNanos()) << doublings;
    }

    /** Whether to forward each round at once. Otherwise a client could frame the primary by bypassing it. */
    boolean doubted() {
        return lateness > TIMEOUTS_PER_ROUND * core.config.requestNanos();
    }

    boolean suspected() {
        return lateness >= tolerance() && core.now() - judgedAt < core.config.requestNanos();
    }
}
