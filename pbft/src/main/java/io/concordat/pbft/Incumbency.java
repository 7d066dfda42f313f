package io.concordat.pbft;

import org.jspecify.annotations.Nullable;

/**
 * Ends the view of a primary that no timer can convict, such as one that serves just in time: an administrator has
 * dismissed it, or its turn in the rotation is over. Both only make this replica complain, so the view ends when f+1
 * replicas have such a reason, and a single one cannot pretend it.
 */
final class Incumbency {
    private final PbftCore.CurrentView view;
    private final long turnNanos;
    private long endedView = -1;
    private String reason = "";

    /** {@code turnNanos}: how long a view lasts; {@link Long#MAX_VALUE} without rotation. */
    Incumbency(PbftCore.CurrentView view, long turnNanos) {
        this.view = view;
        this.turnNanos = turnNanos;
    }

    void dismiss(long dismissed) {
        if (dismissed == view.number()) {
            end("was dismissed by an administrator");
        }
    }

    /** A turn ends with a decision and not with a timer, so an idle group keeps its view and can sleep. */
    void decided(long now) {
        if (view.active() && now - view.since() >= turnNanos) {
            end("has had its turn");
        }
    }

    private void end(String why) {
        endedView = view.number();
        reason = why;
    }

    /** Why the primary must go, as the rest of a sentence; null if it may stay. */
    @Nullable
    String over() {
        return endedView == view.number() ? reason : null;
    }
}
