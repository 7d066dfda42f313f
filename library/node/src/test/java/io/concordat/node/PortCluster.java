package io.concordat.node;

import static io.concordat.node.Eventually.eventually;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.client.MemberAddress;
import io.concordat.config.Settings;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NewMember;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Embedded nodes with directories and ports, and their administrator. */
final class PortCluster implements AutoCloseable {
    private static final int MOST_ADDRESSES = 8;

    final Path directory;
    final ConcordatAdmin admin;
    final SortedMap<Integer, Node> running = new TreeMap<>();
    final List<String> failures = new CopyOnWriteArrayList<>();
    UnaryOperator<NodeBuilder> program = UnaryOperator.identity();
    private final ClusterFile first;
    private final int basePort = PortAllocator.freeRun(10 * MOST_ADDRESSES);

    PortCluster(Path directory, String protocol, int nodes, Map<String, String> settings) throws IOException {
        this.directory = directory;
        this.first =
                new ClusterInit(directory, protocol, nodes, List.of("127.0.0.1"), basePort, settings, false).write();
        this.admin = ConcordatAdmin.connect(directory.resolve(ClientFile.ADMIN));
    }

    Path home(int node) {
        return directory.resolve("node-" + node);
    }

    /** The address that init gives to the node of this number. */
    MemberAddress address(int number) {
        int port = basePort + 10 * (number - 1);
        return new MemberAddress("127.0.0.1", port, port + 1);
    }

    void startAll() throws StartRefused {
        for (ClusterFile.NodeEntry entry : first.nodes()) {
            start(entry.node());
        }
    }

    Node start(int node) throws StartRefused {
        Node started = program.apply(Concordat.node(home(node)))
                .set("client.timeout", "60s")
                .onFailure(failures::add)
                .start();
        running.put(node, started);
        return started;
    }

    void stop(int node) {
        running.remove(node).close();
    }

    /** Returns when the node is ready again. */
    Node restart(int node) throws StartRefused {
        stop(node);
        Node started = start(node);
        eventually("node " + node + " is ready", started::ready);
        return started;
    }

    /** Adds and starts a learner. */
    int join() throws IOException, StartRefused {
        Ed25519Key key = Ed25519Key.generate(new SecureRandom());
        int node = admin.addLearner(
                        key.publicKey(), address(admin.configuration().lastNode() + 1))
                .node();
        ClientFile client = ClientFile.read(directory.resolve(ClientFile.NAME));
        NewHome.join(home(node), first, admin.history(), new NewMember(node, key, client, Settings.NONE));
        start(node);
        return node;
    }

    void awaitEpoch(long epoch) {
        running.values()
                .forEach(node -> eventually(
                        "node " + node.id() + " is in epoch " + epoch,
                        () -> node.configuration().epoch() >= epoch));
    }

    @Override
    public void close() {
        admin.close();
        running.values().forEach(Node::close);
    }
}
