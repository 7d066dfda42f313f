package io.concordat.node.internal.local;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.ClientGroup;
import io.concordat.client.ClientSetup;
import io.concordat.client.ClientShutdown;
import io.concordat.client.ClusterChanges;
import io.concordat.client.ClusterClient;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.remote.Protocols;
import io.concordat.runtime.HostRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A client for each group of a cluster in this process. They reach the members without sockets. Thread-safe. */
public final class LocalClients implements AutoCloseable {
    private final SortedMap<String, ClientGroup> groups = new TreeMap<>();
    private final LocalSetup setup;
    private final KnownEpochs known;
    private final HostRuntime runtime;
    private final Executor callbacks;
    private @Nullable ClusterClient admin;
    private boolean closed;

    /** {@code runtime} and {@code callbacks} stay the caller's, and must outlive the clients. */
    public LocalClients(LocalSetup setup, EpochHistory history, HostRuntime runtime, Executor callbacks) {
        this.setup = setup;
        this.known = new KnownEpochs(history, new Ed25519Verifier(), each -> ConfigKeys.limits(each.settings()));
        this.runtime = runtime;
        this.callbacks = callbacks;
    }

    public EpochHistory history() {
        return known.history();
    }

    void follow(EpochHistory history) {
        try {
            if (history.epoch() > known.history().epoch()) {
                known.learn(history.whole());
            }
        } catch (MalformedException e) {
            throw new IllegalStateException("a member of this process has verified these epochs", e);
        }
    }

    /** Makes the clients of the groups that have none yet. */
    public synchronized void connect() {
        Configuration newest = known.history().configuration();
        ClusterFile present = newest == null ? setup.first() : setup.first().at(newest);
        for (GroupEntry group : closed ? List.<GroupEntry>of() : present.groups()) {
            groups.computeIfAbsent(
                    group.name(),
                    name -> new ClientGroup(
                            name,
                            newClient(group.id(), setup.cluster().clientSeed()),
                            ConfigKeys.duration(setup.settings(), "client.session"),
                            ConfigKeys.duration(setup.settings(), "client.timeout")));
        }
    }

    private ClusterClient newClient(int group, Bytes seed) {
        Ed25519Signer signer = new Ed25519Signer(seed);
        ClientSetup first = new ClientSetup(
                setup.cluster().id(),
                group,
                setup.cluster().members(),
                signer.publicKey(),
                signer,
                setup.network().dialer(signer.publicKey(), true, runtime.newLoop("client-wire")),
                runtime,
                callbacks,
                setup.first().limits(),
                ClientSetup.Timeouts.DEFAULTS,
                Protocols.named(setup.first().protocol()).replies());
        return setup.changes() ? new ClusterClient(first, known) : new ClusterClient(first);
    }

    public synchronized List<String> groupNames() {
        connect();
        return List.copyOf(groups.keySet());
    }

    public synchronized ClientGroup group(String name) {
        if (!groups.containsKey(name)) {
            connect();
        }
        ClientGroup group = groups.get(name);
        if (group == null) {
            throw new IllegalArgumentException("no group '" + name + "'; there are " + groups.keySet());
        }
        return group;
    }

    public synchronized ClusterChanges changes() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (admin == null) {
            admin = newClient(0, setup.cluster().adminSeed());
        }
        return ClusterChanges.through(admin);
    }

    @Override
    public void close() {
        List<ClusterClient> all = new ArrayList<>();
        // Callbacks may ask for a group meanwhile, so nothing waits under the lock.
        synchronized (this) {
            closed = true;
            groups.values().forEach(group -> all.add(group.client()));
            if (admin != null) {
                all.add(admin);
            }
        }
        ClientShutdown.closeAll(all);
    }
}
