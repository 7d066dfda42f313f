package io.concordat.node;

import io.concordat.api.Group;
import io.concordat.api.StateMachine;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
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
import java.util.SortedMap;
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

    private final LocalClients clients;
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
        clients = new LocalClients(runtime, callbacks);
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
            List<HostedGroup> hosted = hosted(cluster, options);
            // Several members in one JVM are a test, which does not fill the limits.
            long spareHeap = cluster.members().size() > 1
                    ? 0
                    : NodeHeap.of(options.settings(), options.settings(), hosted)
                            .check(Long.MAX_VALUE);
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
                            hosted,
                            disk,
                            network.transport(id, runtime.newLoop("wire")),
                            runtime,
                            cluster.signer(id),
                            new Ed25519Verifier(),
                            new RunningNode.ProcessFacts(
                                    false, true, Collections::emptySortedMap, spareHeap, failure::complete)));
        } catch (StartRefused | RuntimeException | Error e) {
            NodeShutdown.closeEach(runtime, disk::abandon);
            throw e;
        }
        try {
            member.clients.connect(cluster, network, options);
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

    @Override
    public Group group(String name) {
        return clients.group(name);
    }

    @Override
    public void close() {
        shutdown.close(clients, host, setup.runtime(), callbacks::shutdown);
    }
}
