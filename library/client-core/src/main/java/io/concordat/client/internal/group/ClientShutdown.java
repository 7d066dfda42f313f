package io.concordat.client.internal.group;

import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.session.SessionCore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Closes clients so that they leave nothing in the cluster: no lock, no reserved token and no session. */
public final class ClientShutdown {
    private static final Duration SERVICES = Duration.ofSeconds(1);
    private static final Duration SESSIONS = Duration.ofSeconds(2);
    private static final Duration FUTURES = Duration.ofSeconds(1);
    private static final long CHECK_NANOS = 2_000_000;
    /** Without an answer for so long, all nodes are dialled to find out whether a quorum runs. */
    private static final long PROBE_NANOS = 100_000_000;

    private final ClientCore client;
    private final ClientContext context;
    private final long began;
    private List<SessionCore> sessions = List.of();
    private boolean probed;

    private ClientShutdown(ClientCore client) {
        this.client = client;
        this.context = client.context;
        this.began = context.now();
    }

    /**
     * Closes the lock clients and local limiters of {@code clients}, waits for submitted commands, ends the sessions,
     * and closes the clients. Waits three seconds at most for the cluster, also in an interrupted thread. Callbacks may
     * call it. Afterwards the runtimes may be closed.
     */
    public static void closeAll(Collection<ClientCore> clients) {
        List<ClientShutdown> all =
                clients.stream().map(client -> new ClientShutdown(client)).toList();
        // Clients may share connections, so all finish a step before the next one begins.
        Futures.await(
                Futures.all(all.stream().map(ClientShutdown::closeServices).toList()), SERVICES);
        Futures.await(Futures.all(all.stream().map(ClientShutdown::endSessions).toList()), SESSIONS);
        Futures.await(Futures.all(all.stream().map(ClientShutdown::disconnect).toList()), FUTURES);
    }

    private CompletableFuture<Void> closeServices() {
        CompletableFuture<Void> closed = client.services.run();
        return until(() -> closed.isDone() || unreachable(), SERVICES);
    }

    private CompletableFuture<Void> endSessions() {
        List<SessionCore> ending = new ArrayList<>();
        context.loop.execute(() -> {
            client.sessions.refuseNew();
            sessions = client.sessions.all();
            for (SessionCore session : sessions) {
                if (session.leave(context.deadline(SESSIONS))) {
                    ending.add(session);
                }
            }
        });
        return until(() -> ending.stream().allMatch(SessionCore::hasEnded) || unreachable(), SESSIONS);
    }

    private CompletableFuture<Void> disconnect() {
        context.loop.execute(client::closeNow);
        return until(() -> sessions.stream().allMatch(SessionCore::hasDelivered), FUTURES);
    }

    private boolean unreachable() {
        if (context.isClosed()) {
            return true;
        }
        if (!probed && context.now() - began > PROBE_NANOS) {
            probed = true;
            client.nodes().forEach(client.connections::to);
        }
        return context.errors.noQuorumSince(began);
    }

    /** Completed by the loop, because the caller may occupy the only thread for callbacks. */
    private CompletableFuture<Void> until(BooleanSupplier condition, Duration timeout) {
        CompletableFuture<Void> met = new CompletableFuture<>();
        long deadline = context.deadline(timeout);
        context.loop.execute(() -> check(condition, deadline, met));
        return met;
    }

    private void check(BooleanSupplier condition, long deadline, CompletableFuture<Void> met) {
        if (condition.getAsBoolean() || context.now() - deadline >= 0) {
            met.complete(null);
        } else {
            context.loop.schedule(CHECK_NANOS, () -> check(condition, deadline, met));
        }
    }
}
