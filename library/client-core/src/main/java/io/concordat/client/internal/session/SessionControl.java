package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientException;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.session.SessionState.Event;
import io.concordat.error.ErrorCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Opens, renews and closes one session. One of these requests is in flight at a time, and all are idempotent. Confined
 * to the loop, except {@link #state()}, {@link #askToClose}, {@link #nonce} and the futures.
 */
final class SessionControl {
    private static final int RENEWALS_PER_TIME_TO_LIVE = 3;
    /** Unacknowledged replies count against a bound of the client key, which hundreds of idle sessions may share. */
    private static final int IDLE_BYTES = 8 << 10;

    private final ClientContext context;
    /** What the next OPEN asks for. Once the session is open: what the group has granted, or less. */
    volatile long timeToLive;

    private long openBy;
    final CompletableFuture<Void> opened = new CompletableFuture<>();
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Bundle.@Nullable Identity identity;
    volatile Bytes nonce = Bytes.EMPTY;
    boolean resumes;
    private final AtomicReference<SessionState> state = new AtomicReference<>(SessionState.NEW);
    /** The highest number of an executed KEEP_ALIVE. */
    private long keepAlives;

    private boolean keepAliveDue;
    private boolean keepAliveDueWithCommands;
    private long keepAliveAt = Long.MAX_VALUE;
    private long closeBy = Long.MAX_VALUE;
    private Bundle.@Nullable Kind underWay;
    private @Nullable GroupConnection asked;
    private long giveUpAt = Long.MAX_VALUE;
    /** The session closes because its client does; see {@code unless_saved} in {@code client.proto}. */
    boolean closeIsOptional;

    private long unacknowledgedBytes;
    private long acknowledgeAt = Long.MAX_VALUE;

    SessionControl(ClientContext context, long timeToLive, long openBy) {
        this.context = context;
        this.timeToLive = timeToLive;
        this.openBy = openBy;
    }

    SessionState state() {
        return Objects.requireNonNull(state.get());
    }

    /** Returns the state before the event. */
    private SessionState take(Event event) {
        return state.getAndUpdate(present -> present.after(event));
    }

    /** Returns whether this is the first such call. CLOSE is due only after {@link #closeBy}. */
    boolean askToClose() {
        return !take(Event.CLOSE_ASKED).isClosing();
    }

    /** The first invariant of a running session that does not hold, or null. */
    @Nullable
    String brokenInvariant(boolean commandsInFlight) {
        SessionState now = state();
        if (!now.isRegistered() && (commandsInFlight || keepAliveDue)) {
            return "commands and renewals wait until the group has the session";
        }
        if (underWay != null && (underWay == Bundle.Kind.OPEN) != now.awaitsGrant()) {
            return "OPEN is the only request before the grant, and is not sent after it";
        }
        if (!now.isClosing() && (underWay == Bundle.Kind.CLOSE || closeBy != Long.MAX_VALUE)) {
            return "a session stops accepting commands before CLOSE is due";
        }
        if (underWay != null && (asked == null || giveUpAt == Long.MAX_VALUE)) {
            return "a request in flight has a connection and a deadline";
        }
        return now.isRegistered() && keepAliveAt == Long.MAX_VALUE ? "an open session has a next renewal" : null;
    }

    /**
     * The group refuses to open a session with a longer life, and a new epoch may have lowered that limit. The life is
     * never raised again, because any OPEN that has left may be the one that is executed.
     */
    void limitLife(long nanos) {
        if (state().awaitsGrant()) {
            timeToLive = Math.min(timeToLive, nanos);
        }
    }

    /** From the answer to OPEN. It is 0 before engine revision 4, where the answer names no time. */
    void granted(long nanos) {
        if (state().awaitsGrant() && nanos > 0) {
            timeToLive = nanos;
        }
    }

    /** A command that waits for the session to open has its own deadline. */
    void keepOpeningUntil(long deadline) {
        openBy = Math.max(openBy, deadline);
    }

    /** Replies or events have arrived. Large ones are acknowledged after {@code delay}, unless a bundle does it. */
    void received(long bytes, long delay) {
        unacknowledgedBytes += bytes;
        if (unacknowledgedBytes > IDLE_BYTES) {
            acknowledgeAt = Math.min(acknowledgeAt, context.now() + delay);
        }
    }

    void acknowledged() {
        unacknowledgedBytes = 0;
        acknowledgeAt = Long.MAX_VALUE;
    }

    void closeBy(long deadline) {
        closeBy = Math.min(closeBy, deadline);
    }

    void start(Bundle.Identity as, Bytes withNonce, boolean known) {
        identity = as;
        nonce = withNonce;
        resumes = known;
    }

    /** The request to send now, or null if there is none or one is in flight. */
    @Nullable
    Bundle due(CommandWindow window, long repliesAcknowledged, long eventsAcknowledged) {
        keepAliveDue |= keepAliveDueWithCommands && !window.isEmpty();
        Bundle.Identity as = identity;
        if (as == null || underWay != null) {
            return null;
        }
        if (state().awaitsGrant()) {
            // Until the first answer, the client may still correct the number of its group.
            identity = context.identity(as.session());
            return Bundle.open(identity, nonce, timeToLive, context::sign);
        }
        if (closeBy != Long.MAX_VALUE && window.isEmpty()) {
            return Bundle.close(as, context::sign);
        }
        return keepAliveDue
                ? Bundle.keepAlive(as, keepAlives + 1, repliesAcknowledged, eventsAcknowledged, context::sign)
                : null;
    }

    void sent(GroupConnection to, Bundle.Kind kind) {
        underWay = kind;
        take(Event.SENT);
        asked = to;
        giveUpAt = context.now() + context.setup.timeouts().attempt();
        if (kind == Bundle.Kind.KEEP_ALIVE) {
            keepAliveDue = false;
            keepAliveDueWithCommands = false;
        }
    }

    /** Whether the newest request was sent over this connection. */
    boolean asked(GroupConnection connection) {
        return asked == connection;
    }

    boolean waiting() {
        return underWay == null && (state().awaitsGrant() || keepAliveDue || closeBy != Long.MAX_VALUE);
    }

    boolean awaitsAnswer() {
        return underWay != null || waiting();
    }

    /** A request in flight at another node is due again. */
    void follow(int leader) {
        if (asked != null && asked.node() != leader) {
            nothingUnderWay();
        }
    }

    void keepAliveNow() {
        keepAliveDue = state().isRegistered();
    }

    /** As soon as a command waits for its result. */
    void keepAliveWithCommands() {
        keepAliveDueWithCommands = state().isRegistered();
    }

    /** Returns whether the session is now closed. */
    boolean succeeded(int kind, long number) {
        boolean expected = underWay != null && underWay.ordinal() == kind;
        if (expected && underWay == Bundle.Kind.KEEP_ALIVE) {
            if (number <= keepAlives) {
                return false; // the answer to an earlier one
            }
            // Another client of this session has used the number, so the session was not renewed for this one.
            keepAliveDue |= number > keepAlives + 1;
            if (number == keepAlives + 1) {
                take(Event.RENEWED);
            }
            keepAlives = number;
        }
        if (expected) {
            // The request has succeeded, so only an additional renewal stays due.
            boolean another = keepAliveDue;
            nothingUnderWay();
            keepAliveDue = another;
        }
        if (kind == Bundle.Kind.OPEN.ordinal() && state().awaitsGrant()) {
            take(resumes ? Event.TAKEN_OVER : Event.GRANTED);
            keepAliveDue = resumes;
            keepAliveAt = context.now() + timeToLive / RENEWALS_PER_TIME_TO_LIVE;
        }
        if (state().isConfirmed() && !opened.isDone()) {
            context.deliver(() -> opened.complete(null));
        }
        return expected && kind == Bundle.Kind.CLOSE.ordinal();
    }

    /** Returns whether the failure answers the request in flight. */
    boolean failed(GroupConnection from, int kind) {
        if (asked != from || underWay == null || underWay.ordinal() != kind) {
            return false;
        }
        nothingUnderWay();
        return true;
    }

    void connectionLost(GroupConnection connection) {
        if (asked == connection) {
            nothingUnderWay();
        }
    }

    /** The request in flight is due again. */
    void nothingUnderWay() {
        keepAliveDue |= underWay == Bundle.Kind.KEEP_ALIVE;
        underWay = null;
        asked = null;
        giveUpAt = Long.MAX_VALUE;
    }

    void tick(long now) {
        if (giveUpAt <= now) {
            nothingUnderWay();
        }
        if (acknowledgeAt <= now) {
            acknowledged();
            keepAliveNow();
        }
        if (keepAliveAt <= now) {
            keepAliveDue = true;
            keepAliveAt = now + timeToLive / RENEWALS_PER_TIME_TO_LIVE;
        }
    }

    /** The reason to end the session if its time to open or to close is up, else null. */
    @Nullable
    ErrorCode late(long now) {
        if (!state().isConfirmed() && openBy <= now) {
            return asked == null ? ErrorCode.NO_QUORUM : ErrorCode.TIMEOUT;
        }
        return closeBy <= now ? ErrorCode.TIMEOUT : null;
    }

    long nextMoment() {
        long opening = state().isConfirmed() ? keepAliveAt : openBy;
        return Math.min(Math.min(opening, closeBy), Math.min(giveUpAt, acknowledgeAt));
    }

    /** Returns whether the listener must be notified of the loss. */
    boolean end(Outcome.Refused why) {
        SessionState before = take(Event.ENDED);
        ErrorCode code = ErrorCode.of(why.code()).orElse(ErrorCode.INTERNAL);
        if (!opened.isDone()) {
            context.deliver(() -> opened.completeExceptionally(new ClientException(code, why.message())));
        }
        context.deliver(() -> closed.complete(null));
        return before.isRegistered() && !before.isClosing();
    }
}
