package io.concordat.remote;

import io.concordat.api.Group;
import io.concordat.client.ClientGroup;
import io.concordat.client.ClientShutdown;
import io.concordat.client.ClusterClient;
import io.concordat.client.internal.Futures;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.runtime.internal.OwnedThreads;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A client of one group, built from {@code cluster.toml} and the identity of a client. Thread-safe. */
public final class ClusterConnection implements AutoCloseable {
    private final ClusterFile cluster;
    private final ClusterClient client;
    private final ClientResources resources;
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(ClusterConnection::callbackThread);
    private final AtomicBoolean closed = new AtomicBoolean();

    private ClusterConnection(ClusterFile cluster, ClientFile identity, int group) {
        this.cluster = cluster;
        this.resources = new ClientResources(cluster, identity, 1);
        this.client = resources.newClient(group, resources.newConnections(), callbacks);
    }

    /** Connects with the first request. One thread completes all futures, so callbacks must not block. */
    public static ClusterConnection open(ClusterFile cluster, ClientFile identity, String group) {
        return new ClusterConnection(cluster, identity, cluster.group(group).id());
    }

    public static Thread callbackThread(Runnable task) {
        return new OwnedThreads().create("concordat-callback", task);
    }

    public ClusterFile cluster() {
        return cluster;
    }

    public ClusterClient client() {
        return client;
    }

    /** As {@link ClientShutdown#closeAll}, and ends the threads. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            ClientShutdown.closeAll(List.of(client));
            resources.release();
            callbacks.shutdown();
        }
    }

    /**
     * The groups of a cluster for a program, each connected when it is first asked for. Callbacks may block: there are
     * as many threads as blocked callbacks. Thread-safe.
     */
    public static final class Groups implements AutoCloseable {
        private static final Duration CLOSING = Duration.ofSeconds(4);

        private final ClusterFile cluster;
        private final ClientFile identity;
        private final Duration session;
        private final Duration timeout;
        private final TreeMap<String, ClientGroup> groups = new TreeMap<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private @Nullable ClientResources resources;
        private @Nullable SharedConnections connections;
        private volatile boolean closed;

        public Groups(ClusterFile cluster, ClientFile identity, Duration session, Duration timeout) {
            this.cluster = cluster;
            this.identity = identity;
            this.session = session;
            this.timeout = timeout;
        }

        /** Throws {@link ConfigRefused} with the names of all groups if there is no such group. */
        public Group group(String name) {
            return clientGroup(name);
        }

        synchronized ClientGroup clientGroup(String name) {
            if (closed) {
                throw new IllegalStateException("the client is closed");
            }
            return groups.computeIfAbsent(name, this::connected);
        }

        private ClientGroup connected(String name) {
            int number = cluster.group(name).id();
            if (resources == null) {
                resources = ClientResources.shared(cluster, identity);
            }
            if (connections == null || !connections.hasRoom()) {
                connections = resources.newConnections();
            }
            return new ClientGroup(
                    name, resources.newClient(number, connections, resources.callbacks()), session, timeout);
        }

        boolean isClosed() {
            return closed;
        }

        /** As {@link ClientShutdown#closeAll}. A second caller waits for the first. */
        @Override
        public void close() {
            boolean first;
            List<ClusterClient> clients;
            ClientResources used;
            // Callbacks may ask for a group meanwhile, so nothing waits under the lock.
            synchronized (this) {
                first = !closed;
                closed = true;
                clients = groups.values().stream().map(ClientGroup::client).toList();
                used = resources;
            }
            if (!first) {
                Futures.await(ended, CLOSING);
                return;
            }
            try {
                ClientShutdown.closeAll(clients);
            } finally {
                ended.complete(null);
                if (used != null) {
                    used.release();
                }
            }
        }
    }
}
