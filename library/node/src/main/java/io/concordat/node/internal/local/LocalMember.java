package io.concordat.node.internal.local;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClusterChanges;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.NodeKeys;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.LastingParts;
import io.concordat.node.internal.member.NodeStores;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.platform.internal.Libraries;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.runtime.internal.ThreadRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A member that opens no port: the same replica as everywhere, and a client that reaches the cluster without sockets.
 */
final class LocalMember extends HostedNode {
    /** Callbacks are the user's code and may block: they get as many threads as they hold. */
    private final ExecutorService callbacks = Executors.newCachedThreadPool(ClusterConnection::callbackThread);

    final LocalSetup local;
    private final LocalEpochs epochs;
    private final LocalClients clients;
    private final NodeShutdown shutdown;
    private final CompletableFuture<String> failure;

    /** What is not the same for all members. */
    record Own(int id, MachineCatalog machines, NodeKeys keys, Disk disk, NodeStores stores) {}

    private LocalMember(LocalSetup local, LocalEpochs epochs, CompletableFuture<String> failure) throws StartRefused {
        super(epochs, local.changes());
        this.failure = failure;
        this.local = local;
        this.epochs = epochs;
        this.clients = new LocalClients(local, epochs.known(), epochs.parts.runtime(), callbacks);
        this.shutdown = new NodeShutdown(epochs.parts.runtime());
    }

    /**
     * A group of one has executed its log again when this returns, unless that takes longer than {@code
     * client.timeout}. The disk is closed with the member, or when it does not start.
     */
    static LocalMember start(LocalSetup local, Own own, LocalSite site) throws StartRefused {
        ThreadRuntime runtime = new ThreadRuntime("concordat-" + own.id());
        CompletableFuture<String> failure = new CompletableFuture<>();
        LocalMember member;
        @Nullable LocalEpochs epochs = null;
        try {
            Libraries.check();
            LastingParts parts = new LastingParts(
                    own.id(),
                    local.settings(),
                    own.machines(),
                    own.keys(),
                    own.disk(),
                    own.stores(),
                    local.network().transport(own.id(), runtime.newLoop("wire")),
                    runtime,
                    Collections::emptySortedMap,
                    failure::complete);
            Configuration first = FirstConfiguration.of(
                    local.first(), own.machines(), own.disk(), site.known().epoch() > 0);
            epochs = new LocalEpochs(parts, first, site, local.network());
            epochs.begin();
            member = new LocalMember(local, epochs, failure);
        } catch (IOException | StartRefused | RuntimeException e) {
            NodeShutdown.closeEach(epochs, runtime, own.stores(), own.disk()::abandon);
            throw refused(e);
        } catch (Error e) {
            NodeShutdown.closeEach(epochs, runtime, own.stores(), own.disk()::abandon);
            throw e;
        }
        try {
            member.clients.connect();
            epochs.onChange(member::followEpoch);
            if (member.newest().roster().members().size() == 1) {
                member.awaitReplay(ConfigKeys.duration(local.settings(), "client.timeout"));
            }
        } catch (StartRefused | RuntimeException | Error e) {
            member.close();
            throw e;
        }
        CompletableFuture<Void> unused = failure.thenAcceptAsync(site::failed, ChangeFeed.LISTENERS);
        return member;
    }

    /** The newest configuration that this member has learned. */
    Configuration newest() {
        return epochs.newest();
    }

    EpochHistory history() {
        return epochs.known();
    }

    /** Completes when the log is executed, or this member has failed. */
    CompletableFuture<?> replayEnded() {
        return CompletableFuture.anyOf(failure, host.replayed());
    }

    ClusterChanges changes() {
        return clients.changes();
    }

    /** A longer replay continues after the first commands; a failed one is reported to the caller now. */
    private void awaitReplay(Duration timeout) throws StartRefused {
        try {
            replayEnded().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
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

    /** The clients of removed groups close. */
    @Override
    protected void followEpoch() {
        clients.follow(epochs.known());
        super.followEpoch();
    }

    @Override
    public Group group(String name) {
        clients.follow(epochs.known());
        return withOwnMember(clients.group(name));
    }

    @Override
    protected Bytes keyOfClient() {
        return Ed25519Key.ofSeed(local.cluster().clientSeed()).publicKey();
    }

    @Override
    public void close() {
        shutdown.close(jobs, clients, epochs, host, setup.runtime(), epochs.parts.stores(), callbacks::shutdown);
    }
}
