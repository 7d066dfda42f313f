package io.concordat.remote;

import io.concordat.api.Codec;
import io.concordat.api.Group;
import io.concordat.api.TypedGroup;
import io.concordat.client.ClientGroup;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.Futures;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of a running cluster, for programs that host no member.
 *
 * <pre>{@code
 * try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
 *     client.locks().acquire("orders/42", Duration.ofSeconds(5));
 *     client.group("ledger", Ledger.CODEC).submit(new Transfer("alice", "bob", 100)).get();
 * }
 * }</pre>
 *
 * <p>It needs two files that {@code concordat init} has written: {@code client.toml}, its secret identity, and {@code
 * cluster.toml}, the addresses and keys of the nodes. Thread-safe. It connects with the first request, so that a
 * client can start before its cluster.
 */
public final class ConcordatClient implements AutoCloseable {
    private static final String SERVICES = "main";
    private static final Duration SESSION = Duration.ofSeconds(60);

    private final ClusterFile cluster;
    private final Duration timeout;
    private final ClusterConnection.Groups groups;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private @Nullable LockClient locks;
    private boolean closed;

    private ConcordatClient(ClusterFile cluster, ClientFile identity, Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.groups = new ClusterConnection.Groups(cluster, identity, SESSION, timeout);
    }

    /** With {@code cluster.toml} in the same directory, and 10 seconds for each call. */
    public static ConcordatClient connect(Path clientFile) {
        return connect(clientFile, clientFile.resolveSibling(ClusterFile.NAME), Duration.ofSeconds(10));
    }

    /**
     * Connects under the identity of {@code clientFile}.
     *
     * @param timeout how long a call may take; {@link Group#within} changes it for single calls
     * @throws IllegalArgumentException for a file that is missing or wrong, or a {@code clientFile} that others may
     * read
     */
    public static ConcordatClient connect(Path clientFile, Path clusterFile, Duration timeout) {
        try {
            return new ConcordatClient(ClusterFile.read(clusterFile), ClientFile.read(clientFile), timeout);
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    /** Throws {@link IllegalArgumentException} with the names of all groups if the cluster has no such group. */
    public Group group(String name) {
        return clientGroup(name);
    }

    private ClientGroup clientGroup(String name) {
        try {
            return groups.clientGroup(name);
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    /** As above, for a group whose state machine is typed. */
    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        return new TypedGroup<>(group(name), codec);
    }

    /** Locks with the usual lease of 10 seconds, renewed in the background. Returns the same object at every call. */
    public synchronized LockClient locks() {
        if (locks == null) {
            locks = locks(LockOptions.DEFAULTS);
        }
        return locks;
    }

    /** A lock client with a session of its own. */
    public synchronized LockClient locks(LockOptions options) {
        return closeLater(LockClient.of(group(SERVICES), options));
    }

    public CounterClient counters() {
        return CounterClient.of(group(SERVICES));
    }

    /** The client that stores rate limits and asks the cluster for each decision. */
    public LimiterClient limits() {
        return LimiterClient.of(group(SERVICES));
    }

    /** Rate limits decided in this process, in nanoseconds, for names that begin with {@code prefix}. */
    public synchronized LocalLimiter limiter(String prefix) {
        return closeLater(limits().local(prefix));
    }

    /** Asks all nodes about all groups. It writes nothing, and completes normally also if no node answers. */
    public CompletableFuture<ClusterStatus> status() {
        return status(timeout);
    }

    /** As {@link #status()}. A node that does not answer within {@code limit} counts as unreachable. */
    public CompletableFuture<ClusterStatus> status(Duration limit) {
        int nodes = cluster.nodes().size();
        int byzantine = Protocols.named(cluster.protocol()).replies().matchingReplies(nodes) - 1;
        int quorum = (nodes + byzantine) / 2 + 1;
        return Futures.results(cluster.groups().stream()
                        .map(group -> MemberStatus.ofAll(clientGroup(group.name()), limit))
                        .toList())
                .thenApply(all ->
                        new ClusterStatus(all.stream().flatMap(List::stream).toList(), quorum));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.add(resource);
        return resource;
    }

    /** Gives back locks and unused tokens, and ends the sessions. */
    @Override
    public void close() {
        List<AutoCloseable> resources;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            resources = new ArrayList<>(opened);
        }
        resources.add(groups);
        for (AutoCloseable resource : resources) {
            try {
                resource.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close " + resource, e);
            }
        }
    }
}
