package io.concordat.pbft;

import io.concordat.change.internal.settings.Rotation;
import org.jspecify.annotations.Nullable;

/**
 * Ends the view of a primary that no timer can convict, such as one that serves just in time: an administrator has
 * dismissed it, or its turn in the rotation is over. Both only make this replica complain, so the view ends when f+1
 * replicas have such a reason, and a single one cannot pretend it.
 *
 * <p>A turn begins when a quorum has left the view before, and is measured in real time. The primary controls neither.
 * A turn that is used up ends as soon as the group has work, so an idle group keeps its view and can sleep.
 */
final class Incumbency {
    private static final long NOTHING = 0;
    private static final long NEW_VIEW = -1;

    private final PbftCore core;
    private final PeerContact contact;
    private final TurnLength length;
    private long dismissedView = -1;
    /** Between views, the last turn stays here until a quorum has left. */
    private Turn turn = new Turn(-1, 0);

    private long handsOverUntil = Long.MIN_VALUE;
    private boolean ledLastTurn;

    /** What this replica has seen of one turn. */
    private static final class Turn {
        private final long view;
        private final long since;
        /** The last decision, or the last moment of a wait beyond its grace. */
        private long busyAt;

        /** The number of a round of requests, {@link #NEW_VIEW} or {@link #NOTHING}. */
        private long awaited = NOTHING;

        private long waited;
        private long tickedAt;
        private long graceUntil;
        private long longestWait;
        private long waitForNewView;

        private Turn(long view, long since) {
            this.view = view;
            this.since = since;
            this.busyAt = since;
            this.tickedAt = since;
        }
    }

    Incumbency(PbftCore core, PeerContact contact) {
        this.core = core;
        this.contact = contact;
        this.length = new TurnLength(core.config, core.quorums);
    }

    void dismiss(long dismissed) {
        if (dismissed == core.view.number()) {
            dismissedView = core.view.number();
        }
    }

    /** After each step in a view that has begun, or for which a quorum has left. */
    void stepped(boolean decided) {
        if (!core.config.rotates()) {
            return;
        }
        if (!isCurrent()) {
            if (turn.view >= 0) {
                length.ended(core.quorums.primary(turn.view), turn.longestWait, turn.waitForNewView);
            }
            turn = new Turn(core.view.number(), core.now());
        }
        if (decided) {
            turn.busyAt = core.now();
            turn.graceUntil = core.now();
        }
    }

    /**
     * @param round the number of the round of requests that waits; 0 for none
     * @param machineBusy such time does not make turns grow. A busy backup forwards late, so any client could cause a
     *     long wait by bypassing the primary
     */
    void tick(long round, boolean machineBusy) {
        if (!isCurrent()) {
            return;
        }
        long now = core.now();
        long awaited = core.view.active() ? round : NEW_VIEW;
        if (turn.awaited == NOTHING) {
            // A view change drops the cluster time since the last decision. So after a quiet spell the primary gets
            // as long again to decide a batch. Otherwise no deadline further away than one turn might ever be reached.
            turn.graceUntil = now + Math.min(length.nanos(), now - turn.busyAt);
        }
        if (awaited != turn.awaited && turn.awaited != NEW_VIEW) {
            turn.waited = 0;
        } else if (!machineBusy) {
            turn.waited += now - turn.tickedAt;
        }
        if (awaited == NEW_VIEW) {
            turn.waitForNewView = now - turn.since;
        }
        turn.tickedAt = now;
        turn.awaited = awaited;
        if (awaited != NOTHING) {
            turn.longestWait = Math.max(turn.longestWait, turn.waited);
            turn.busyAt = now >= turn.graceUntil ? now : turn.busyAt;
        }
    }

    private boolean isCurrent() {
        return turn.view == core.view.number();
    }

    /** Why the primary must go, as the rest of a sentence; null if it may stay. */
    @Nullable
    String over() {
        int primary = core.view.primary();
        if (dismissedView == core.view.number()) {
            return "was dismissed by an administrator";
        } else if (!isCurrent()) {
            return null;
        } else if (!core.view.active() && primary != core.self && !contact.hears(primary)) {
            return "is down, so its turn is skipped";
        }
        // The last decision may have come just too early for the others. A lone complaint must not keep all awake.
        boolean busy = core.now() - turn.busyAt < core.config.requestNanos();
        return busy && turn.busyAt - turn.since >= length.nanos() ? Rotation.HAD_ITS_TURN : null;
    }

    /** Whether the view is about to end as planned. The turn has begun a little earlier at some replicas. */
    boolean nearlyOver() {
        return isCurrent() && core.now() - turn.since >= length.nanos() - core.config.beatNanos();
    }

    /** This replica is about to leave its view. */
    void leaves() {
        if (core.view.active()) {
            ledLastTurn = isCurrent() && core.view.leads();
            handsOverUntil = nearlyOver() ? core.now() + core.config.requestNanos() / 2 : Long.MIN_VALUE;
        }
    }

    /** Whether this replica is between two turns, and has not waited unusually long. */
    boolean handsOver() {
        return !core.view.active() && core.now() < handsOverUntil;
    }

    boolean ledLastTurn() {
        return ledLastTurn;
    }

    long turnNanos() {
        return length.nanos();
    }
}
