package io.concordat.client;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A {@link Group} over one client session, which is opened at the first command and again after it was lost.
 * Thread-safe.
 */
public final class ClientGroup implements Group {
    private final String name;
    private final SharedSession sessions;
    private final Duration timeout;
    private final int readsAt;

    public ClientGroup(String name, ClusterClient client, Duration timeToLive, Duration timeout) {
        this(name, new SharedSession(client, timeToLive), timeout, 0);
    }

    private ClientGroup(String name, SharedSession sessions, Duration timeout, int readsAt) {
        this.name = name;
        this.sessions = sessions;
        this.timeout = timeout;
        this.readsAt = readsAt;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ClientGroup within(Duration limit) {
        return new ClientGroup(name, sessions, limit, readsAt);
    }

    @Override
    public ClientGroup readingAt(int node) {
        if (node != 0 && !client().nodes().contains(node)) {
            throw new IllegalArgumentException("no node " + node + "; there are " + client().nodes());
        }
        return new ClientGroup(name, sessions, timeout, node);
    }

    /** The client, for services that need sessions of their own. */
    public ClusterClient client() {
        return sessions.client;
    }

    @Override
    public CompletableFuture<Outcome> submit(Bytes command) {
        return sessions.submit(command, timeout);
    }

    @Override
    public AutoCloseable onEvent(Consumer<Bytes> receiver, Runnable lost) {
        return sessions.onEvent(receiver, lost);
    }

    @Override
    public CompletableFuture<Outcome> query(Bytes query) {
        return client().query(query, readsAt, timeout);
    }
}
