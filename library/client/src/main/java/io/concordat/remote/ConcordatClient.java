package io.concordat.remote;

import io.concordat.api.CallObserver;
import io.concordat.api.Codec;
import io.concordat.api.Group;
import io.concordat.api.TypedGroup;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.internal.FaultModel;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.internal.Protocols;
import io.concordat.remote.internal.connection.ClientResources;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of a running cluster, for programs that host no member.
 *
 * <pre>{@code
 * try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
 *     client.locks().acquire("orders/42", Duration.ofSeconds(5));
 *     client.group("ledger", Ledger.CODEC).call(new Ledger.Add("alice", 5)).get();
 * }
 * }</pre>
 *
 * <p>It needs two files that {@code concordat init} has written: {@code client.toml}, its secret identity, and {@code
 * cluster.toml}, the addresses and keys of the nodes. Thread-safe. It connects with the first request, so that a
 * client can start before its cluster. It follows changes of the cluster, and keeps them in the file {@code epochs}
 * beside {@code cluster.toml} if it may write there. {@link ClientBuilder} connects with further settings.
 */
public final class ConcordatClient implements AutoCloseable {
    static final Duration USUAL_TIMEOUT = Duration.ofSeconds(10);

    private static final String SERVICES = "main";
    private static final Duration SESSION = Duration.ofSeconds(60);
    private static final Duration SHORTEST_SESSION = Duration.ofSeconds(1);

    private final Duration timeout;
    private final ClusterConnection.Groups groups;

    private @Nullable LockClient locks;
    private volatile @Nullable LimiterClient limits;

    ConcordatClient(KnownCluster cluster, ClientIdentity identity, Duration timeout) {
        this.timeout = timeout;
        this.groups = new ClusterConnection.Groups(cluster, identity, SESSION, timeout);
    }

    /** With {@code cluster.toml} in the same directory, and 10 seconds for each call. */
    public static ConcordatClient connect(Path clientFile) {
        return connect(clientFile, clientFile.resolveSibling(ClusterFile.NAME), USUAL_TIMEOUT);
    }

    /**
     * Connects under the identity of {@code clientFile}.
     *
     * @param timeout how long a call may take; {@link Group#within} changes it for single calls
     * @throws IllegalArgumentException for a file that is missing or wrong, or a {@code clientFile} that others may
     * read
     */
    public static ConcordatClient connect(Path clientFile, Path clusterFile, Duration timeout) {
        return ClientSource.files(clientFile, clusterFile).open(ConcordatClient::new, Map.of(), timeout);
    }

    /**
     * Connects to a cluster that has formed from a list of peers, as the administrator that its secret stands for. It
     * blocks until one peer has answered.
     *
     * @param peers one running member is enough: {@code a=h1:7400,b=h2:7400}
     * @param timeout for finding the cluster, and for each call
     * @throws IllegalArgumentException for a wrong list, or a secret that is missing, short or readable by all
     * @throws io.concordat.client.ClientException WRONG_IDENTITY if the secret is refused, NO_QUORUM if no peer has a
     *     cluster in time
     */
    public static ConcordatClient connectToPeers(String peers, Path secretFile, Duration timeout) {
        return ClientSource.peers(peers, secretFile).open(ConcordatClient::new, Map.of(), timeout);
    }

    /**
     * Connects without files, for secrets from a vault or the environment.
     *
     * @param clientToml the content of {@code client.toml}
     * @param clusterToml the content of {@code cluster.toml}
     * @throws IllegalArgumentException for a text that is wrong
     */
    public static ConcordatClient connectWithText(String clientToml, String clusterToml, Duration timeout) {
        return ClientSource.text(clientToml, ClientFile.NAME, clusterToml)
                .open(ConcordatClient::new, Map.of(), timeout);
    }

    /**
     * Sets the time to live of the sessions that groups open from now on; by default it is a minute. An idle session is
     * renewed three times in it, and each renewal is a log entry that wakes the group. So a client of many groups needs
     * a longer time. After a crash of the program its sessions stay for so long. Locks have their own sessions.
     *
     * @param timeToLive is shortened to the cluster's {@code limits.session-life-seconds}
     * @throws IllegalArgumentException if it is less than a second
     */
    public void setSessionTimeToLive(Duration timeToLive) {
        if (timeToLive.compareTo(SHORTEST_SESSION) < 0) {
            throw new IllegalArgumentException("a session lives for at least a second, not " + timeToLive);
        }
        groups.setSessionTimeToLive(timeToLive);
    }

    /**
     * From now on, {@code observer} gets the commands and queries of all groups and services, in place of an earlier
     * one. {@link CallTraces} makes spans of them.
     */
    public void observeCalls(CallObserver observer) {
        groups.observeCalls(Objects.requireNonNull(observer, "observer"));
    }

    /**
     * The result stands for one group: after its removal, all calls fail, also if the name is used again. A new client
     * gets the group that has the name at its first contact with the cluster, however old its files are.
     *
     * @throws IllegalArgumentException with the names of all groups if the cluster has no such group
     * @throws io.concordat.client.ClientException NO_QUORUM if the name is new to this client, and no quorum answers
     */
    public Group group(String name) {
        return clientGroup(name);
    }

    ClientGroup clientGroup(String name) {
        try {
            return groups.group(name);
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    /** As above, for a group whose state machine is typed. */
    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        return new TypedGroup<>(group(name), codec);
    }

    /** Locks with the usual lease of 10 seconds, renewed in the background. The same object until it is closed. */
    public synchronized LockClient locks() {
        if (locks == null || (locks.isClosed() && !groups.isClosed())) {
            locks = locks(LockOptions.DEFAULTS);
        }
        return locks;
    }

    /** A lock client with a session of its own. */
    public LockClient locks(LockOptions options) {
        return LockClient.of(group(SERVICES), options);
    }

    public CounterClient counters() {
        return CounterClient.of(group(SERVICES));
    }

    /** The client that stores rate limits and asks the cluster for each decision. */
    public synchronized LimiterClient limits() {
        Group services = group(SERVICES);
        LimiterClient known = limits;
        if (known == null) {
            known = LimiterClient.of(services);
            limits = known;
        }
        return known;
    }

    /**
     * Rate limits decided in this process, in nanoseconds, for names that begin with {@code prefix}. There is one
     * limiter for a prefix, as in {@link LimiterClient#shared}. It need not be closed.
     */
    public LocalLimiter limiter(String prefix) {
        LimiterClient known = limits;
        return (known == null || groups.isClosed() ? limits() : known).shared(prefix);
    }

    /** Asks all nodes about all groups. It writes nothing, and completes normally also if no node answers. */
    public CompletableFuture<ClusterStatus> status() {
        return status(timeout);
    }

    /** As {@link #status()}. A node that does not answer within {@code limit} counts as unreachable. */
    public CompletableFuture<ClusterStatus> status(Duration limit) {
        ClusterFile present = groups.resources().present();
        ClientCore first = clientGroup(present.groups().get(0).name()).client();
        long epoch = first.epoch();
        return statusIn(present, limit).thenCompose(status -> {
            if (status.members().stream().allMatch(member -> member.epoch() <= epoch)) {
                return CompletableFuture.completedFuture(status);
            }
            return ChangeRequests.through(first)
                    .refresh(limit)
                    .handle((newest, failure) -> first.epoch() > epoch && !groups.isClosed())
                    .thenCompose(later -> later ? status(limit) : CompletableFuture.completedFuture(status));
        });
    }

    private CompletableFuture<ClusterStatus> statusIn(ClusterFile present, Duration limit) {
        boolean byzantine = Protocols.named(present.protocol()).replies().everyMember();
        int quorum = FaultModel.of(byzantine).quorum(present.nodes().size());
        return Futures.results(present.groups().stream()
                        .map(group -> statusOf(group, limit))
                        .toList())
                .thenApply(all ->
                        new ClusterStatus(all.stream().flatMap(List::stream).toList(), quorum));
    }

    /** Empty for a group that is removed meanwhile. */
    private CompletableFuture<List<MemberStatus>> statusOf(ClusterFile.GroupEntry group, Duration limit) {
        ClientResources resources = groups.resources();
        try {
            return clientGroup(group.name())
                    .statuses(limit)
                    .thenApply(members -> resources.hasRemoved(group.id()) ? List.of() : members);
        } catch (IllegalArgumentException e) {
            if (resources.hasRemoved(group.id())) {
                return CompletableFuture.completedFuture(List.of());
            }
            throw e;
        }
    }

    /** Commands of {@code group} with receipts. Throws {@link IllegalStateException} under Raft, which has none. */
    public Receipts receipts(String group) {
        return new Receipts(groups.resources(), clientGroup(group), timeout);
    }

    /**
     * Leaves elections, gives back locks and unused tokens, and ends sessions and threads. Waits three seconds at most
     * for the cluster, also in an interrupted thread. Callbacks may call it.
     */
    @Override
    public void close() {
        groups.close();
    }
}
