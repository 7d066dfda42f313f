package io.concordat.node;

import io.concordat.client.ClientGroup;
import io.concordat.client.ClientSetup;
import io.concordat.client.ClientShutdown;
import io.concordat.client.ClusterClient;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.files.ConfigKeys;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.InProcessNetwork;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** A client for each group of a cluster in this process. They reach the members without sockets. */
final class LocalClients implements AutoCloseable {
    private final SortedMap<String, ClientGroup> groups = new TreeMap<>();
    private final HostRuntime runtime;
    private final Executor callbacks;

    /** Both stay the caller's, and must outlive the clients. */
    LocalClients(HostRuntime runtime, Executor callbacks) {
        this.runtime = runtime;
        this.callbacks = callbacks;
    }

    void connect(LocalCluster cluster, InProcessNetwork network, LocalMember.Options options) {
        Ed25519Signer signer = new Ed25519Signer(cluster.clientSeed());
        Duration timeout = ConfigKeys.duration(options.settings(), "client.timeout");
        Duration session = ConfigKeys.duration(options.settings(), "client.session");
        for (String name : cluster.groups()) {
            ClusterClient client = new ClusterClient(new ClientSetup(
                    cluster.id(),
                    cluster.groups().indexOf(name),
                    cluster.members(),
                    signer.publicKey(),
                    signer,
                    network.dialer(signer.publicKey(), true, runtime.newLoop("client-wire")),
                    runtime,
                    callbacks,
                    options.limits(),
                    ClientSetup.Timeouts.DEFAULTS,
                    options.protocol().replies()));
            groups.put(name, new ClientGroup(name, client, session, timeout));
        }
    }

    ClientGroup group(String name) {
        ClientGroup group = groups.get(name);
        if (group == null) {
            throw new IllegalArgumentException("no group '" + name + "'; there are " + groups.keySet());
        }
        return group;
    }

    @Override
    public void close() {
        ClientShutdown.closeAll(
                groups.values().stream().map(ClientGroup::client).toList());
    }
}
