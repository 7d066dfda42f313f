package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.routing.Router;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sessions of one client, by their ids. Confined to the client's loop, except {@link #start}. */
public final class SessionTable {
    private final ClientContext context;
    private final Router router;
    private final LimitsRefresh refresh;
    private final Map<Bytes, SessionCore> sessions = new LinkedHashMap<>();
    /** The newest log index that enough nodes have confirmed. */
    private long provedIndex;

    private boolean leaving;

    public SessionTable(ClientContext context, Router router, LimitsRefresh refresh) {
        this.context = context;
        this.router = router;
        this.refresh = refresh;
    }

    /** Returns at once. The session tries to open for as long as commands wait for it. */
    public SessionCore start(Duration timeToLive, SessionReceiver receiver, SessionCore.Use use) {
        return start(null, timeToLive, Duration.ofNanos(context.setup.timeouts().attempt()), receiver, use);
    }

    /** Returns at once. {@code nonce} names a session to take over, and is null for a new one. */
    public SessionCore start(
            @Nullable Bytes nonce,
            Duration timeToLive,
            Duration timeout,
            SessionReceiver receiver,
            SessionCore.Use use) {
        SessionCore.Terms terms =
                new SessionCore.Terms(Durations.nanos(timeToLive), context.deadline(timeout), receiver, use);
        SessionCore session = new SessionCore(context, router, refresh, this, terms);
        refresh.before(terms.timeToLive() > context.setup.limits().sessionLifeNanos(), () -> {
            if (context.isClosed() || leaving) {
                session.end(
                        context.isRemoved()
                                ? RemovedGroup.refusal(context.groupName)
                                : new Outcome.Refused(ErrorCode.NO_QUORUM.name(), "the client is closed"));
            } else if (!session.hasEnded()) {
                add(session, nonce);
                session.pump();
            }
        });
        return session;
    }

    private void add(SessionCore session, @Nullable Bytes given) {
        Bytes nonce = given == null ? Bundle.nonce(provedIndex, context.random.nextLong()) : given;
        sessions.put(session.start(nonce, given != null), session);
        session.useLimits();
    }

    /** The group has refused the session's nonce, and has reached {@code index}. */
    void openAnother(SessionCore session, long index) {
        provedIndex = Math.max(provedIndex, index);
        if (session.control.resumes) {
            session.end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session has ended"));
            return;
        }
        sessions.remove(session.id);
        add(session, null);
    }

    void openAnotherFromTheStart(SessionCore session) {
        provedIndex = 0;
        openAnother(session, 0);
    }

    void remove(SessionCore session) {
        sessions.remove(session.id);
    }

    public @Nullable SessionCore find(Bytes id) {
        return sessions.get(id);
    }

    /** A copy, because a session that ends removes itself. */
    public List<SessionCore> all() {
        return List.copyOf(sessions.values());
    }

    public boolean isEmpty() {
        return sessions.isEmpty();
    }

    /** The client is about to close, so it opens no further session. */
    public void refuseNew() {
        leaving = true;
    }
}
