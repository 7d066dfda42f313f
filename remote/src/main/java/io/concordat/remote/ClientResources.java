package io.concordat.remote;

import io.concordat.bytes.Bytes;
import io.concordat.client.ClientSetup;
import io.concordat.client.ClusterClient;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.net.NettyDialer;
import io.concordat.net.Security;
import io.concordat.net.Security.PinnedTrust;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * The threads and the TLS identity of clients. Clients of one cluster with one key share them, but no connection and no
 * session. They end with the last of these clients. Thread-safe.
 */
final class ClientResources {
    private static final Map<String, ClientResources> SHARED = new HashMap<>();

    private final ClusterFile cluster;
    private final ClientFile identity;
    private final ReplyRule replies;
    private final NettyDialer dialer;
    private final ClientThreads threads;
    /** Guarded by {@link #SHARED}. */
    private int users = 1;

    /** For one user alone. */
    ClientResources(ClusterFile cluster, ClientFile identity, int ioThreads) {
        this.cluster = cluster;
        this.identity = identity;
        this.replies = Protocols.named(cluster.protocol()).replies();
        TreeMap<Integer, InetSocketAddress> addresses = new TreeMap<>();
        TreeMap<Integer, Bytes> members = new TreeMap<>();
        for (NodeEntry node : cluster.nodes()) {
            addresses.put(node.node(), InetSocketAddress.createUnresolved(node.host(), node.clientPort()));
            members.put(node.node(), node.publicKey());
        }
        Security security = cluster.tls()
                ? Security.tls(identity.key(), new PinnedTrust(members, Set.of(), Set.of()))
                : Security.insecure(identity.key().publicKey());
        this.dialer = new NettyDialer(
                new NettyDialer.Config(
                        cluster.id(),
                        cluster.agreed(),
                        identity.admin(),
                        addresses,
                        security,
                        cluster.limits(),
                        ioThreads),
                ConfigKeys::same);
        this.threads = new ClientThreads();
    }

    /** Each call needs one {@link #release}. */
    static ClientResources shared(ClusterFile cluster, ClientFile identity) {
        String key = identity.key().publicKey().toHex() + identity.admin() + cluster.write();
        synchronized (SHARED) {
            ClientResources known = SHARED.get(key);
            if (known != null) {
                known.users++;
                return known;
            }
            ClientResources fresh = new ClientResources(cluster, identity, ClientThreads.LOOPS);
            SHARED.put(key, fresh);
            return fresh;
        }
    }

    Executor callbacks() {
        return threads.callbacks();
    }

    SharedConnections newConnections() {
        return new SharedConnections(dialer);
    }

    ClusterClient newClient(int group, SharedConnections connections, Executor callbacks) {
        return new ClusterClient(new ClientSetup(
                cluster.id(),
                group,
                cluster.nodes().stream().map(NodeEntry::node).toList(),
                identity.key().publicKey(),
                cluster.signatures() ? new Ed25519Signer(identity.key().seed()) : null,
                connections.dialer(group),
                threads,
                callbacks,
                cluster.limits(),
                ClientSetup.Timeouts.DEFAULTS,
                replies));
    }

    void release() {
        synchronized (SHARED) {
            if (--users > 0) {
                return;
            }
            SHARED.values().remove(this);
        }
        dialer.close();
        threads.close();
    }
}
