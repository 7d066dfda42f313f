package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.transport.Transport.ClientConnection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connection that last sent a bundle of a session. Written by the loop, read by the applier. */
public final class Routes {
    private final ConcurrentMap<SessionKey, Route> bySession = new ConcurrentHashMap<>();
    /** Routed sessions per client key. */
    private final ConcurrentMap<Bytes, Integer> ofKey = new ConcurrentHashMap<>();
    /** The sessions of each connection, those used last come last; the loop's. */
    private final Map<ClientConnection, Map<SessionKey, Use>> routed = new LinkedHashMap<>();

    private final long most;
    private final int mostOfKey;
    private long uses;

    /** The last use of a route. Uses are numbered over all connections. */
    private record Use(SessionKey session, ClientConnection connection, long number) {
        Bytes clientKey() {
            return session.clientKey();
        }
    }

    /** Clients may name sessions that do not exist, so routes are bounded, in total and per key. */
    public Routes(Limits limits) {
        this.most = 2L * limits.sessions();
        this.mostOfKey = limits.sessionsPerClient();
    }

    /** {@code greetedIn}, the applier's: the epoch in which older events were sent again over this connection. */
    public static final class Route {
        private final ClientConnection connection;
        private final @Nullable OrderedQuery query;
        private final UnaskedAnswers unasked = new UnaskedAnswers();
        private long greetedIn = -1;

        private Route(ClientConnection connection, @Nullable OrderedQuery query) {
            this.query = query;
            this.connection = connection;
        }

        public ClientConnection connection() {
            return connection;
        }

        /** Null unless a query has made this route. */
        public @Nullable OrderedQuery query() {
            return query;
        }

        /** Call this before {@code result} is sent over the connection. */
        public void answers(BundleResult result) {
            if (result.kind() == Bundle.Kind.COMMANDS && result.error() == null) {
                unasked.sent(
                        result.firstNumber(), result.count(), result.results().length());
            }
        }

        /** Returns true the first time in each epoch. */
        public boolean greet(long epoch) {
            boolean first = greetedIn != epoch;
            greetedIn = epoch;
            return first;
        }
    }

    /** From now on the connection of {@code arrival} gets the replies and events of {@code session}. */
    public void put(SessionKey session, Arrival arrival) {
        ClientConnection connection = arrival.from();
        Route before = bySession.get(session);
        if (before != null && before.connection == connection) {
            sessions(connection).computeIfPresent(session, (same, last) -> new Use(last.session(), connection, ++uses));
            before.unasked.asked(arrival.bundle());
            return;
        }
        SessionKey kept = session.compact();
        Route route = new Route(connection, arrival.query());
        route.unasked.asked(arrival.bundle());
        bySession.put(kept, route);
        if (before == null) {
            ofKey.merge(kept.clientKey(), 1, Integer::sum);
        } else {
            sessions(before.connection).remove(kept);
        }
        sessions(connection).put(kept, new Use(kept, connection, ++uses));
    }

    /** Whether the answer has left over the connection of {@code arrival} already; see {@link UnaskedAnswers}. */
    public boolean crossesAnswer(Arrival arrival) {
        Route route = bySession.get(SessionKey.of(arrival.bundle()));
        return route != null && route.connection == arrival.from() && route.unasked.crosses(arrival.bundle());
    }

    private Map<SessionKey, Use> sessions(ClientConnection connection) {
        return routed.computeIfAbsent(connection, c -> new LinkedHashMap<>(16, 0.75f, true));
    }

    /**
     * Another node sends events from now on. Sessions that come back here have missed some. Calls {@code each} for
     * every route.
     */
    void leave(BiConsumer<SessionKey, ClientConnection> each) {
        bySession.replaceAll((session, route) -> new Route(route.connection, route.query));
        bySession.forEach((session, route) -> each.accept(session, route.connection));
    }

    /** Tells the clients of sessions that have ended, which would notice it only with their next request. */
    public void reportEnded(ClientFrames frames, Predicate<Bytes> ended) {
        bySession.forEach((key, route) -> {
            if (ended.test(key.session())) {
                route.connection.send(frames.sessionEnded(key.session()));
            }
        });
    }

    public @Nullable Route of(SessionKey session) {
        return bySession.get(session);
    }

    /** How many client keys have a route. */
    int keys() {
        return ofKey.size();
    }

    int countOf(Bytes clientKey) {
        return ofKey.getOrDefault(clientKey, 0);
    }

    /** For a session that has ended, and for a query, whose session id is used once. */
    public void remove(SessionKey session, ClientConnection connection) {
        Route route = bySession.get(session);
        if (route != null && route.connection == connection) {
            bySession.remove(session);
            ofKey.computeIfPresent(session.clientKey(), (k, count) -> count == 1 ? null : count - 1);
            sessions(connection).remove(session);
        }
    }

    void closed(ClientConnection connection) {
        List.copyOf(sessions(connection).keySet()).forEach(session -> remove(session, connection));
        routed.remove(connection);
    }

    /**
     * Whether {@code session} has a route or may get one. Routes outlast sessions that expire or never open, so an idle
     * one makes room: the longest unused of this key if that is at its limit, and else of the key that has the most.
     * Usually its session has ended; else it gets its events again after the next KEEP_ALIVE.
     */
    boolean roomFor(SessionKey session, Predicate<SessionKey> waits) {
        if (full(session)) {
            Bytes key = session.clientKey();
            routed.values().stream()
                    .flatMap(own -> own.values().stream()
                            .filter(use -> !waits.test(use.session()))
                            .limit(1))
                    .filter(idle -> countOf(key) < mostOfKey || idle.clientKey().equals(key))
                    .min(Comparator.comparingInt((Use idle) -> -countOf(idle.clientKey()))
                            .thenComparingLong(Use::number))
                    .ifPresent(idle -> remove(idle.session(), idle.connection()));
        }
        return !full(session);
    }

    private boolean full(SessionKey session) {
        return !bySession.containsKey(session)
                && (bySession.size() >= most || countOf(session.clientKey()) >= mostOfKey);
    }
}
