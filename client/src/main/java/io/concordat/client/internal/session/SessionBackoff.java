package io.concordat.client.internal.session;

import io.concordat.client.ClientSetup;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;

/** When a session may send again after a node was busy or did not answer. */
final class SessionBackoff {
    private final ClientContext context;
    private final Backoff backoff;
    private final ClientSetup.Timeouts timeouts;
    private long until = Long.MIN_VALUE;

    SessionBackoff(ClientContext context) {
        this.context = context;
        this.timeouts = context.setup.timeouts();
        this.backoff = new Backoff(timeouts.firstBackoff(), context.random);
    }

    boolean isOver() {
        return context.now() >= until;
    }

    long until() {
        return until;
    }

    /** A node was busy and asks for no retry within {@code retryAfterMillis}. */
    void busy(int failures, int retryAfterMillis) {
        int counted = context.flow.busy(failures);
        until = context.now() + backoff.busy(counted, retryAfterMillis, timeouts.busyBackoff());
    }

    /** Sending unanswered commands again is a retry too: it waits when the budget does not pay for it. */
    void unanswered() {
        if (!context.flow.payRetry()) {
            until = context.now() + backoff.delay(Integer.MAX_VALUE, timeouts.busyBackoff());
        }
    }

    /** Sending again from the first missing number closes a gap. The pause prevents a busy loop if it does not. */
    void gap(int failures) {
        until = context.now() + (failures == 1 ? 0 : backoff.delay(failures, timeouts.longestBackoff()));
    }
}
