package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.engine.HostSetup;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.Backup;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The nodes of a cluster's directory in this process, with the services and a group of {@link Tickets}. */
final class TicketCluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(30);

    final Path directory;
    private final TreeMap<Integer, RunningNode> running = new TreeMap<>();
    private @Nullable ConcordatClient client;

    TicketCluster(Path directory) {
        this.directory = directory;
    }

    static TicketCluster init(Path directory, String protocol, int nodes) throws IOException {
        int port = PortAllocator.freeRun(10 * nodes);
        Map<String, String> settings = Map.of(
                "groups", "tickets",
                "pbft.checkpoint-interval", "16",
                // The usual heap then has room for a third group.
                "limits.state-bytes", "16MiB",
                "limits.entry-cache-bytes", "8MiB");
        new ClusterInit(directory, protocol, nodes, List.of("127.0.0.1"), port, settings, false).write();
        return new TicketCluster(directory);
    }

    Path home(int node) {
        return directory.resolve("node-" + node);
    }

    ClusterFile file() {
        return ClusterFile.read(directory.resolve(ClusterFile.NAME));
    }

    TicketCluster startAll() throws StartRefused {
        for (ClusterFile.NodeEntry entry : file().nodes()) {
            start(entry.node(), UnaryOperator.identity());
        }
        return this;
    }

    RunningNode start(int node, UnaryOperator<HostSetup> customizer) throws StartRefused {
        SortedMap<String, Supplier<StateMachine>> machines = new TreeMap<>();
        machines.put("tickets", Tickets::new);
        RunningNode started = RunningNode.start(NodeFile.read(home(node)), home(node), machines, why -> {}, customizer);
        running.put(node, started);
        return started;
    }

    RunningNode node(int node) {
        return running.get(node);
    }

    void stop(int node) {
        running.remove(node).close();
    }

    /** Holds and sessions stay in the cluster until this client is closed. */
    ConcordatClient client() {
        if (client == null) {
            client = connect(directory.resolve(ClientFile.NAME));
        }
        return client;
    }

    ConcordatClient connect(Path identity) {
        return ConcordatClient.connect(identity, directory.resolve(ClusterFile.NAME), PATIENCE);
    }

    ConcordatAdmin admin() {
        return ConcordatAdmin.connect(directory.resolve(ClientFile.ADMIN));
    }

    Backup backup(Path file) throws IOException {
        try (ConcordatAdmin admin = admin()) {
            return admin.backup(file);
        }
    }

    long ticket() throws Exception {
        return number(client().group("tickets").submit(Bytes.EMPTY));
    }

    long issued() throws Exception {
        return number(client().group("tickets").query(Bytes.EMPTY));
    }

    long add(long delta) throws Exception {
        return add(client().group("main"), delta);
    }

    static long add(Group counters, long delta) throws Exception {
        return ((CounterResult.Value)
                        CounterClient.of(counters).add("orders", delta).get(60, SECONDS))
                .value();
    }

    /** Takes a lock that must be free, and keeps it. */
    long fence(String lock) throws Exception {
        return client().locks().acquire(lock, PATIENCE).fence();
    }

    private static long number(CompletableFuture<Outcome> outcome) throws Exception {
        return Long.parseLong(outcome.get(60, SECONDS).orThrow().toUtf8());
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
        running.values().forEach(RunningNode::close);
        running.clear();
    }
}
