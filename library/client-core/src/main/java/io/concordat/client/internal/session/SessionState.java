package io.concordat.client.internal.session;

import org.jspecify.annotations.Nullable;

/**
 * How far a session has come, as its client sees it. All legal transitions:
 *
 * <pre>
 *   NEW           → OPENING    SENT: its first request has left. Later requests change nothing
 *   NEW, OPENING  → OPEN       GRANTED: the group has answered OPEN
 *   NEW, OPENING  → RESUMING   TAKEN_OVER: the same, for a session that another client may have opened
 *   RESUMING      → OPEN       RENEWED: the group has executed a KEEP_ALIVE of this client. Later ones change nothing
 *   all of these  → LOST       ENDED
 * </pre>
 *
 * <p>The owner may close a session in any state. It then accepts no commands, but must still open for those that it has
 * accepted. So each state has a closing twin, which follows the same table. CLOSE_ASKED leads there.
 */
enum SessionState {
    /** No request has left, so the group has nothing to close. */
    NEW,
    /** The group may have the session. */
    OPENING,
    /** The group has the session, but it may expire at any moment: opening an existing session does not renew it. */
    RESUMING,
    OPEN,
    /** It has ended without being closed. */
    LOST,
    CLOSING_NEW,
    CLOSING_OPENING,
    CLOSING_RESUMING,
    CLOSING_OPEN,
    /** The twin of {@link #LOST}. */
    CLOSED;

    /** What happens to a session. Only {@link #CLOSE_ASKED} may come from another thread than the loop. */
    enum Event {
        SENT,
        GRANTED,
        TAKEN_OVER,
        RENEWED,
        CLOSE_ASKED,
        ENDED
    }

    /** Throws {@link IllegalStateException} if the table has no such transition. */
    SessionState after(Event event) {
        SessionState next = progress().next(event);
        if (next == null) {
            throw new IllegalStateException("a session in the state " + this + " cannot take the event " + event);
        }
        return isClosing() ? next.closing() : next;
    }

    private @Nullable SessionState next(Event event) {
        return switch (event) {
            case SENT -> this == NEW ? OPENING : this;
            case GRANTED -> awaitsGrant() ? OPEN : null;
            case TAKEN_OVER -> awaitsGrant() ? RESUMING : null;
            case RENEWED -> isRegistered() ? OPEN : null;
            case CLOSE_ASKED -> closing();
            case ENDED -> this == LOST ? null : LOST;
        };
    }

    private SessionState closing() {
        return switch (this) {
            case NEW, CLOSING_NEW -> CLOSING_NEW;
            case OPENING, CLOSING_OPENING -> CLOSING_OPENING;
            case RESUMING, CLOSING_RESUMING -> CLOSING_RESUMING;
            case OPEN, CLOSING_OPEN -> CLOSING_OPEN;
            case LOST, CLOSED -> CLOSED;
        };
    }

    /** The state that the session would have if nobody had closed it. */
    private SessionState progress() {
        return switch (this) {
            case NEW, CLOSING_NEW -> NEW;
            case OPENING, CLOSING_OPENING -> OPENING;
            case RESUMING, CLOSING_RESUMING -> RESUMING;
            case OPEN, CLOSING_OPEN -> OPEN;
            case LOST, CLOSED -> LOST;
        };
    }

    /** Whether its owner or its client has asked to close it. */
    boolean isClosing() {
        return this == closing();
    }

    /** Even a new session may get the answer: to the OPEN of an earlier session with the same nonce. */
    boolean awaitsGrant() {
        return progress() == NEW || progress() == OPENING;
    }

    /** Whether the group has the session, so that commands may leave. */
    boolean isRegistered() {
        return progress() == RESUMING || isConfirmed();
    }

    /** Whether the group has opened or renewed the session for this client. */
    boolean isConfirmed() {
        return progress() == OPEN;
    }
}
