package io.concordat.remote.internal.connection;

import io.concordat.api.CallObserver;
import io.concordat.api.internal.FallbackObserver;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ClientShutdown;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.runtime.internal.OwnedThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A client of one group, built from {@code cluster.toml} and the identity of a client. Thread-safe. */
public final class ClusterConnection implements AutoCloseable {
    private final ClusterFile cluster;
    private final ClientCore client;
    private final ClientResources resources;
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor(ClusterConnection::callbackThread);
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Runnable closing;

    private ClusterConnection(KnownCluster known, ClientIdentity identity, String group) {
        this.cluster = known.first();
        this.resources = new ClientResources(known, identity, 1);
        this.closing = () -> {};
        try {
            int number = resources.groupNumber(group);
            NamedGroup named =
                    resources.named(group, number, resources.newConnections(), new AtomicLong(NamedGroup.NO_CONTACT));
            this.client = resources.newClient(number, named, callbacks);
        } catch (RuntimeException e) {
            resources.release();
            throw e;
        }
    }

    /** Leaves {@code sockets} open for other groups when it is closed. */
    ClusterConnection(ClientResources resources, int group, SharedConnections sockets) {
        this.cluster = resources.first();
        this.resources = resources;
        this.client = resources.newClient(group, sockets, callbacks);
        this.closing = () -> sockets.retire(group);
        resources.retain();
    }

    /** Connects with the first request. Callbacks share one thread, so they must not block. */
    public static ClusterConnection open(ClusterFile cluster, ClientFile identity, String group) {
        return new ClusterConnection(KnownCluster.of(cluster), ClientIdentity.of(identity), group);
    }

    /** As above. It starts from the file {@code epochs} in {@code directory}, and keeps that up to date if it can. */
    public static ClusterConnection open(Path directory, ClusterFile cluster, ClientFile identity, String group) {
        return new ClusterConnection(
                KnownCluster.in(directory, cluster), ClientIdentity.in(directory, identity), group);
    }

    public static Thread callbackThread(Runnable task) {
        return new OwnedThreads().create("concordat-callback", task);
    }

    /** Epoch 0. */
    public ClusterFile cluster() {
        return cluster;
    }

    /** The voters, groups and settings of the newest epoch that the client has seen. */
    public ClusterFile present() {
        return resources.present();
    }

    /** As {@link #present}, after asking the members. Waits a few seconds at most, and does not fail. */
    public ClusterFile refresh() {
        resources.refresh();
        return present();
    }

    public ClientCore client() {
        return client;
    }

    /** As {@link ClientShutdown#closeAll}, and ends the threads. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            closing.run();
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

        private KnownCluster cluster;
        private final ClientIdentity identity;
        private volatile Duration session;
        private final Duration timeout;
        private final AtomicLong firstContact = new AtomicLong(NamedGroup.NO_CONTACT);
        private final Map<String, Connected> groups = new ConcurrentSkipListMap<>();
        private final List<SharedConnections> connections = new ArrayList<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private @Nullable ClientResources resources;
        private @Nullable CallObserver observer;
        private Runnable stopFollowing = () -> {};
        private volatile boolean closed;

        private record Connected(NamedGroup named, ClientGroup group) {}

        /** For a node: with the file {@code addresses.toml} of its directory {@code home}. */
        public Groups(Path home, ClusterFile cluster, ClientIdentity identity, Duration session, Duration timeout) {
            this(KnownCluster.addressedBy(home, cluster, cluster.history()), identity, session, timeout);
            // A node reads its own replica, which needs no contact. So its groups never follow their names.
            firstContact.set(0);
        }

        public Groups(KnownCluster cluster, ClientIdentity identity, Duration session, Duration timeout) {
            this.cluster = cluster;
            this.identity = identity;
            this.session = session;
            this.timeout = timeout;
        }

        /** For a node, which passes on its verified epochs: the first members may be gone before the first request. */
        public synchronized void learn(EpochHistory history) {
            if (resources != null) {
                resources.learn(history.whole());
            } else if (history.epoch() >= cluster.history().epoch()) {
                cluster = new KnownCluster(cluster.first(), history, cluster.directory(), cluster.addresses());
            }
        }

        /** Throws {@code ConfigRefused} with the names of all groups if there is no such group. */
        public ClientGroup group(String name) {
            ClientResources used;
            synchronized (this) {
                used = resources();
                Connected known = groups.get(name);
                if (known != null && !known.named().isRemoved()) {
                    return known.group();
                }
            }
            // This may ask the nodes, so other groups must stay usable meanwhile.
            int number = used.groupNumber(name);
            synchronized (this) {
                ClientResources open = resources();
                Connected known = groups.get(name);
                if (known == null || known.named().group() < number) {
                    known = connected(open, name, number);
                    groups.put(name, known);
                }
                return known.group();
            }
        }

        public synchronized ClientResources resources() {
            if (closed) {
                throw new IllegalStateException("the client is closed");
            }
            if (resources == null) {
                ClientResources shared = ClientResources.shared(cluster, identity);
                // The client of a removed group closes itself.
                stopFollowing = shared.onEpoch(
                        () -> groups.values().removeIf(each -> each.named().isRemoved()));
                resources = shared;
            }
            return resources;
        }

        private Connected connected(ClientResources from, String name, int number) {
            SharedConnections sockets = connections.stream()
                    .filter(SharedConnections::hasRoom)
                    .findFirst()
                    .orElse(null);
            if (sockets == null) {
                sockets = from.newConnections();
                connections.add(sockets);
            }
            NamedGroup named = from.named(name, number, sockets, firstContact);
            ClientGroup group =
                    new ClientGroup(name, from.newClient(number, named, from.callbacks()), () -> session, timeout);
            if (observer != null) {
                group.observeCalls(observer);
            }
            return new Connected(named, group);
        }

        public synchronized void observeCalls(CallObserver next) {
            CallObserver chosen = FallbackObserver.choose(observer, next);
            observer = chosen;
            groups.values().forEach(each -> each.group().observeCalls(chosen));
        }

        public void setSessionTimeToLive(Duration timeToLive) {
            session = timeToLive;
        }

        public boolean isClosed() {
            return closed;
        }

        /** As {@link ClientShutdown#closeAll}. A second caller waits for the first. */
        @Override
        public void close() {
            boolean first;
            List<ClientCore> clients;
            ClientResources used;
            // Callbacks may ask for a group meanwhile, so nothing waits under the lock.
            synchronized (this) {
                first = !closed;
                closed = true;
                clients = groups.values().stream()
                        .map(each -> each.group().client())
                        .toList();
                used = resources;
                stopFollowing.run();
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
