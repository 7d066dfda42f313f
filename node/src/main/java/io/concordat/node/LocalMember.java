package io.concordat.node;

import io.concordat.api.Group;
import io.concordat.api.StateMachine;
import io.concordat.client.ClientGroup;
import io.concordat.client.ClientSetup;
import io.concordat.client.ClusterClient;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.ChangeFeed;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.disk.Disk;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.remote.ClusterConnection;
import io.concordat.runtime.ThreadRuntime;
import io.concordat.runtime.internal.Libraries;
import io.concordat.transport.InProcessNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A member that opens no port: the same replica as everywhere, and a client that reaches the cluster without sockets.
 */
final class LocalMember extends HostedNode {
    /** Callbacks are the user's code and may block: they get as many threads as they hold. */
    private final ExecutorService callbacks = Executors.newCachedThreadPool(ClusterConnection::callbackThread);

    private final List<ClusterClient> clients = new ArrayList<>();
    private final SortedMap<String, Group> groups = new TreeMap<>();
    private final NodeShutdown shutdown;

    /** What the user asked for; the same for all members. */
    record Options(
            ProtocolFactory protocol,
            SortedMap<String, Supplier<StateMachine>> machines,
            Settings settings,
            Limits limits,
            Consumer<String> failed) {
        InProcessNetwork network() {
            return new InProcessNetwork(limits.connectionOutboundBytes());
        }
    }

    private LocalMember(ThreadRuntime runtime, HostSetup setup) throws StartRefused {
        super(setup);
        shutdown = new NodeShutdown(runtime);
    }

    /**
     * Starts member {@code id}. A group of one has executed its log again when this returns, unless that takes longer
     * than {@code client.timeout}. {@code disk} is closed with the member, or when it does not start.
     */
    static LocalMember start(LocalCluster cluster, int id, InProcessNetwork network, Disk disk, Options options)
            throws StartRefused {
        ThreadRuntime runtime = new ThreadRuntime("concordat-" + id);
        CompletableFuture<String> failure = new CompletableFuture<>();
        LocalMember member;
        try {
            Libraries.check();
            member = new LocalMember(
                    runtime,
                    new HostSetup(
                            id,
                            cluster.id(),
                            cluster.genesis(),
                            true,
                            options.settings(),
                            options.limits(),
                            options.protocol(),
                            hosted(cluster, options),
                            disk,
                            network.transport(id, runtime.newLoop("wire")),
                            runtime,
                            cluster.signer(id),
                            new Ed25519Verifier(),
                            new RunningNode.ProcessFacts(false, true, Collections::emptySortedMap, failure::complete)));
        } catch (StartRefused | RuntimeException | Error e) {
            NodeShutdown.closeEach(runtime, disk::abandon);
            throw e;
        }
        try {
            member.setup.groups().forEach(group -> member.connect(cluster, network, group, options));
            if (cluster.members().size() == 1) {
                member.awaitReplay(failure, ConfigKeys.duration(options.settings(), "client.timeout"));
            }
        } catch (StartRefused | RuntimeException | Error e) {
            member.close();
            throw e;
        }
        CompletableFuture<Void> unused = failure.thenAcceptAsync(options.failed(), ChangeFeed.LISTENERS);
        return member;
    }

    private static List<HostedGroup> hosted(LocalCluster cluster, Options options) {
        List<HostedGroup> hosted = new ArrayList<>();
        ChangeFeed feeds = StateMachines.changes(options.settings());
        for (String name : cluster.groups()) {
            Supplier<StateMachine> machines = options.machines().get(name);
            if (machines == null) {
                throw new IllegalStateException("no state machine for the group " + name);
            }
            hosted.add(new HostedGroup(hosted.size(), name, machines, feeds.sibling()));
        }
        return hosted;
    }

    /** A longer replay continues after the first commands; a failed one is reported to the caller now. */
    private void awaitReplay(CompletableFuture<String> failure, Duration timeout) throws StartRefused {
        try {
            CompletableFuture.anyOf(failure, host.replayed()).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (failure.isDone()) {
            throw new StartRefused(ErrorCode.INTERNAL, failure.join());
        }
    }

    private void connect(LocalCluster cluster, InProcessNetwork network, HostedGroup group, Options options) {
        Ed25519Signer signer = new Ed25519Signer(cluster.clientSeed());
        ClusterClient client = new ClusterClient(new ClientSetup(
                cluster.id(),
                group.id(),
                cluster.members(),
                signer.publicKey(),
                signer,
                network.dialer(signer.publicKey(), true, setup.runtime().newLoop("client-wire")),
                setup.runtime(),
                callbacks,
                options.limits(),
                ClientSetup.Timeouts.DEFAULTS,
                options.protocol().replies()));
        clients.add(client);
        Duration timeout = ConfigKeys.duration(options.settings(), "client.timeout");
        Duration session = ConfigKeys.duration(options.settings(), "client.session");
        groups.put(group.name(), new ClientGroup(group.name(), client, session, timeout));
    }

    @Override
    public Group group(String name) {
        number(name);
        return Objects.requireNonNull(groups.get(name));
    }

    @Override
    public void close() {
        shutdown.close(() -> clients.forEach(ClusterClient::close), host, setup.runtime(), callbacks::shutdown);
    }
}
