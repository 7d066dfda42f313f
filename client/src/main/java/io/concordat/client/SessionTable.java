package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sessions of one client, by their ids. Confined to the client's loop, except {@link #start}. */
final class SessionTable {
    private final ClientContext context;
    private final Router router;
    private final LimitsRefresh refresh;
    private final Map<Bytes, ClientSession> sessions = new LinkedHashMap<>();
    /** The newest log index that enough nodes have confirmed. */
    private long provedIndex;

    private boolean leaving;

    SessionTable(ClientContext context, Router router, LimitsRefresh refresh) {
        this.context = context;
        this.router = router;
        this.refresh = refresh;
    }

    /** Returns at once. {@code nonce} names a session to take over, and is null for a new one. */
    ClientSession start(@Nullable Bytes nonce, ClientSession.Terms terms) {
        ClientSession session = new ClientSession(context, router, refresh, this, terms);
        refresh.before(terms.timeToLive() > context.setup.limits().sessionLifeNanos(), () -> {
            if (context.isClosed() || leaving) {
                session.end(new Outcome.Refused(ErrorCode.NO_QUORUM.name(), "the client is closed"));
            } else if (!session.hasEnded()) {
                add(session, nonce);
                session.pump();
            }
        });
        return session;
    }

    private void add(ClientSession session, @Nullable Bytes given) {
        Bytes nonce = given == null ? Bundle.nonce(provedIndex, context.random.nextLong()) : given;
        sessions.put(session.start(nonce, given != null), session);
        session.useLimits();
    }

    /** The group has refused the session's nonce, and has reached {@code index}. */
    void openAnother(ClientSession session, long index) {
        provedIndex = Math.max(provedIndex, index);
        if (session.control.resumes) {
            session.end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session has ended"));
            return;
        }
        sessions.remove(session.id);
        add(session, null);
    }

    void openAnotherFromTheStart(ClientSession session) {
        provedIndex = 0;
        openAnother(session, 0);
    }

    void remove(ClientSession session) {
        sessions.remove(session.id);
    }

    @Nullable
    ClientSession find(Bytes id) {
        return sessions.get(id);
    }

    /** A copy, because a session that ends removes itself. */
    List<ClientSession> all() {
        return List.copyOf(sessions.values());
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    /** The client is about to close, so it opens no further session. */
    void refuseNew() {
        leaving = true;
    }
}
