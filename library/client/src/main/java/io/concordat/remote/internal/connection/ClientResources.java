package io.concordat.remote.internal.connection;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.error.ErrorCode;
import io.concordat.files.AddressOverrides;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.EpochsFile;
import io.concordat.files.TlsSettings;
import io.concordat.net.NettyDialer;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.Security.PinnedTrust;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.remote.internal.EpochProofs;
import io.concordat.remote.internal.Protocols;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Transport.ClientDialer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The threads, the epochs and the TLS identity of clients. Clients of one cluster with one key share them, but no
 * connection and no session. They end with the last of these clients. Thread-safe.
 */
public final class ClientResources {
    private static final Map<String, ClientResources> SHARED = new HashMap<>();
    private static final Duration SEARCH = Duration.ofSeconds(5);
    private static final Logger LOG = Logs.of(ClientResources.class);

    private final ClusterFile cluster;
    private final ClientFile identity;
    private final @Nullable TlsCertificates certificates;
    private final ReplyRule replies;
    private final NettyDialer dialer;
    private final ClientThreads threads;
    private final KnownEpochs epochs;
    private final @Nullable Path directory;
    private final AddressOverrides overrides;
    private final Map<String, ProtocolFactory> protocols = new ConcurrentHashMap<>();
    private final Object saving = new Object();
    /** Guarded by {@link #saving}. */
    private EpochHistory saved;
    /** Guarded by {@link #SHARED}. */
    private int users = 1;

    /** For one user alone. */
    public ClientResources(KnownCluster known, ClientIdentity client, int ioThreads) {
        TlsSettings.refuseUnused(known.first(), client.certificates());
        this.cluster = known.first();
        this.directory = known.directory();
        this.overrides = known.addresses();
        this.saved = known.history();
        this.epochs = new KnownEpochs(
                saved,
                new Ed25519Verifier(),
                next -> CommandLimits.forClients(
                        ConfigKeys.limits(next.settings()),
                        next.roster().members().size()));
        this.identity = client.file();
        this.certificates = client.certificates();
        this.replies = Protocols.named(cluster.protocol()).replies();
        TreeMap<Integer, InetSocketAddress> addresses = new TreeMap<>();
        TreeMap<Integer, Bytes> members = new TreeMap<>();
        for (NodeEntry node : cluster.nodes()) {
            addresses.put(node.node(), InetSocketAddress.createUnresolved(node.host(), node.clientPort()));
            members.put(node.node(), node.publicKey());
        }
        Security security = cluster.tls()
                ? Security.tls(identity.key(), new PinnedTrust(members, Set.of(), Set.of()), certificates)
                : Security.insecure(identity.key().publicKey());
        this.dialer = new NettyDialer(
                new NettyDialer.Config(
                        cluster.id(),
                        cluster.agreed(),
                        identity.admin(),
                        addresses,
                        security,
                        CommandLimits.forClients(
                                cluster.limits(), cluster.nodes().size()),
                        ioThreads),
                ConfigKeys::same);
        this.threads = new ClientThreads();
        follow(known.history());
        dialer.onEpochs(this::learn);
        epochs.listen(this::learned);
    }

    private void follow(EpochHistory history) {
        for (ClusterMember member : history.roster().members()) {
            overrides
                    .of(member)
                    .ifPresent(at ->
                            dialer.locate(at.node(), InetSocketAddress.createUnresolved(at.host(), at.clientPort())));
        }
        Configuration configuration = history.configuration();
        if (configuration == null) {
            dialer.follow(history);
        } else {
            dialer.follow(history, epochs.limits(configuration));
        }
    }

    private void learned(EpochHistory history) {
        follow(history);
        if (directory != null) {
            try {
                callbacks().execute(this::save);
            } catch (RejectedExecutionException closed) {
                LOG.debug("The client is closed, so epoch {} is not saved.", history.epoch());
            }
        }
    }

    /** The next start then needs none of the earlier members. A client works without it too. */
    private void save() {
        synchronized (saving) {
            EpochHistory newest = epochs.history();
            if (directory != null && newest != saved) {
                saved = newest;
                try {
                    EpochsFile.write(directory, newest);
                } catch (IOException | UnsupportedOperationException e) {
                    LOG.debug("Epoch {} is not saved in {}.", newest.epoch(), directory, e);
                }
            }
        }
    }

    void learn(EpochUpdate update) {
        try {
            epochs.learn(update);
        } catch (MalformedException e) {
            LOG.warn("Epochs that do not continue the known ones are ignored: {}", e.getMessage());
        }
    }

    public ClusterFile first() {
        return cluster;
    }

    /** For another client, which starts from the newest known epoch and writes no file. */
    public KnownCluster known() {
        return new KnownCluster(cluster, epochs.history(), null, overrides);
    }

    public ClientIdentity identity() {
        return new ClientIdentity(identity, certificates);
    }

    /** The cluster in the newest epoch whose configuration is known. */
    public ClusterFile present() {
        Configuration configuration = epochs.newestConfiguration();
        return configuration == null ? cluster : cluster.at(configuration);
    }

    /**
     * Throws {@code ConfigRefused} only if a quorum confirms that there is no such group, because it may have been
     * added. Without one, it throws a {@link ClientException}.
     */
    int groupNumber(String name) {
        if (!groupNames().contains(name)) {
            try (ClientCore client = newClientOfAllGroups()) {
                refresh(client);
                if (!groupNames().contains(name) && !isCurrent(client)) {
                    throw new ClientException(
                            ErrorCode.NO_QUORUM,
                            "too few members have answered to tell whether there is a group '" + name
                                    + "'. This client has heard only of " + groupNames()
                                    + ". Check the name, or try again when the cluster runs");
                }
            }
        }
        return present().group(name).id();
    }

    private List<String> groupNames() {
        return present().groups().stream().map(ClusterFile.GroupEntry::name).toList();
    }

    /** Whether a quorum of voters reports no later epoch than the known one. */
    private boolean isCurrent(ClientCore client) {
        Roster roster = epochs.history().roster();
        AtomicInteger missing = new AtomicInteger(roster.quorum());
        CompletableFuture<Boolean> current = new CompletableFuture<>();
        // This index is never reached, so the nodes do not hash their states.
        List<CompletableFuture<Void>> asked = roster.voters().stream()
                .map(voter -> client.status(voter.node(), Long.MAX_VALUE, Duration.ZERO, SEARCH)
                        .thenAccept(status -> {
                            if (status.getEpoch() <= client.epoch() && missing.decrementAndGet() == 0) {
                                current.complete(true);
                            }
                        }))
                .toList();
        Futures.whenDone(Futures.all(asked), () -> current.complete(false));
        return Futures.await(current, SEARCH) && current.join();
    }

    /** See the constructor of {@link NamedGroup}. */
    NamedGroup named(String name, int number, SharedConnections connections, AtomicLong firstContact) {
        return new NamedGroup(name, number, epochs, connections, firstContact);
    }

    public boolean hasRemoved(int group) {
        return epochs.hasRemoved(group);
    }

    /** {@code listener} runs after each new epoch, and must not block. The result ends the calls. */
    Runnable onEpoch(Runnable listener) {
        return epochs.listen(longer -> listener.run());
    }

    /** Asks the members for later epochs, and waits a few seconds at most. */
    public void refresh() {
        try (ClientCore client = newClientOfAllGroups()) {
            refresh(client);
        }
    }

    private static void refresh(ClientCore client) {
        Futures.await(ChangeRequests.through(client).refresh(SEARCH), SEARCH);
    }

    public EpochProofs proofs() {
        return new EpochProofs(
                cluster,
                epochs.history(),
                name -> protocols.computeIfAbsent(name, Protocols::named),
                epochs.verifier());
    }

    /** Each call needs one {@link #release}. */
    static ClientResources shared(KnownCluster cluster, ClientIdentity identity) {
        String key = identity.file().key().publicKey().toHex()
                + identity.file().admin()
                + identity.certificates()
                + cluster.first().write()
                + cluster.directory()
                + cluster.addresses();
        synchronized (SHARED) {
            ClientResources known = SHARED.get(key);
            if (known != null) {
                known.users++;
                known.learn(cluster.history().whole());
                return known;
            }
            ClientResources fresh = new ClientResources(cluster, identity, ClientThreads.LOOPS);
            SHARED.put(key, fresh);
            return fresh;
        }
    }

    public Executor callbacks() {
        return threads.callbacks();
    }

    public SharedConnections newConnections() {
        return new SharedConnections(dialer, epochs::hasRemoved);
    }

    public ClientCore newClient(int group, SharedConnections connections, Executor callbacks) {
        return newClient(group, connections.dialer(group), callbacks);
    }

    /** A client of group 0 with connections of its own, on which it may ask about any group. */
    public ClientCore newClientOfAllGroups() {
        ClientDialer own = new ClientDialer() {
            @Override
            public void dial(int node, Listener listener) {
                dialer.dial(node, listener);
            }

            @Override
            public void close() {
                // The client closes its connections. Other clients still use the dialer.
            }
        };
        return newClient(0, own, callbacks());
    }

    ClientCore newClient(int group, ClientDialer connections, Executor callbacks) {
        return new ClientCore(
                new ClientSetup(
                        cluster.id(),
                        group,
                        cluster.nodes().stream().map(NodeEntry::node).toList(),
                        identity.key().publicKey(),
                        cluster.signatures() ? new Ed25519Signer(identity.key().seed()) : null,
                        connections,
                        threads,
                        callbacks,
                        CommandLimits.forClients(
                                cluster.limits(), cluster.nodes().size()),
                        ClientSetup.Timeouts.DEFAULTS,
                        replies),
                epochs);
    }

    /** Needs one {@link #release}. */
    void retain() {
        synchronized (SHARED) {
            users++;
        }
    }

    public void release() {
        synchronized (SHARED) {
            if (--users > 0) {
                return;
            }
            SHARED.values().remove(this);
        }
        dialer.close();
        save();
        threads.close();
    }
}
