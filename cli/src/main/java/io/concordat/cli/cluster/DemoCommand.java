package io.concordat.cli.cluster;

import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.GroupSize;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A whole cluster in one process, a crash included. */
@Command(
        name = "demo",
        description = "Run a real cluster in one process. It counts, takes a lock, crashes its leader, and continues.",
        footer = {"", "Examples:", "  concordat demo", "  concordat demo --nodes 5 --hold"})
public final class DemoCommand extends ResultCommand {
    private static final int FAILED = 7;

    @Mixin
    private GroupSize group = new GroupSize();

    @Option(names = "--hold", description = "Keep the cluster running until interrupted.")
    private boolean hold;

    @Override
    public Integer call() throws Exception {
        int count = group.nodes();
        if (count < 3) {
            throw CommandFailed.usage("a demo with " + count + " nodes survives no crash", "--nodes 3 or more");
        }
        try (DemoCluster demo = DemoCluster.start(group.protocol, count)) {
            Output.say(count + " nodes with TLS and signatures, data in " + demo.directory);
            int leader = demo.leader();
            Output.say("node " + leader + " leads; counting to three");
            long value = 0;
            for (int i = 0; i < 3; i++) {
                value = demo.add("hits");
                Output.say("  counter add hits  -> " + value);
            }
            HeldLock held = demo.lock("crew");
            Output.say("  lock crew         -> held, fence " + held.fence());
            demo.crash(leader);
            Output.say("node " + leader + " crashes, without notice to the others");
            value = demo.add("hits");
            int next = demo.leader();
            Output.say("  counter add hits  -> " + value + ", by node " + next + " which leads now");
            require(held.isHeld() && held.release(), "the lock was lost", "it is kept");
            long fence = nextFence(demo, held.fence());
            Output.say("  lock crew         -> kept through the crash, released; the next holder's fence is " + fence);
            demo.start(leader);
            Output.say("node " + leader + " is back and catches up");
            long readBack = demo.get("hits");
            TreeMap<Integer, String> hashes = demo.equalHashes();
            hashes.forEach(
                    (node, hash) -> Output.say("  node " + node + ": hits = " + readBack + ", stateHash " + hash));
            require(
                    value == 4 && readBack == 4 && new TreeSet<>(hashes.values()).size() == 1,
                    "the nodes disagree: " + hashes,
                    "equal hashes");
            String hash = hashes.firstEntry().getValue();
            Map<String, Object> result =
                    Json.object("protocol", group.protocol, "nodes", count, "crashed", leader, "leader", next);
            result.putAll(Json.object("value", readBack, "fence", fence, "stateHash", hash));
            output.result(
                    result,
                    "value " + readBack + ", fence " + fence + ", stateHash " + hash + " on all " + count
                            + " nodes: nothing was lost");
            if (hold) {
                Output.say("running: use it with --cluster " + demo.directory + "; Ctrl-C ends it");
                demo.cluster
                        .nodes()
                        .forEach(n -> Output.say("node " + n.node() + ": clients " + n.host() + ":" + n.clientPort()));
                new CountDownLatch(1).await();
            }
        }
        return 0;
    }

    private static long nextFence(DemoCluster demo, long before) {
        try (HeldLock held = demo.lock("crew")) {
            require(held.fence() > before, "fence " + held.fence() + " after " + before, "it rises");
            return held.fence();
        }
    }

    private static void require(boolean condition, String message, String expected) {
        if (!condition) {
            throw new CommandFailed(ErrorCode.INTERNAL.name(), message, expected, "", FAILED);
        }
    }

    /** Real nodes in this process, in a temporary directory, with a client. */
    private static final class DemoCluster implements AutoCloseable {
        private static final Duration TIMEOUT = Duration.ofSeconds(20);
        private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

        private final Path directory;
        private final ClusterFile cluster;
        private final TreeMap<Integer, RunningNode> running = new TreeMap<>();
        private final ClusterConnection connection;
        private final CounterClient counters;
        private final LockClient locks;
        private final Thread cleanup;

        private DemoCluster(Path directory, ClusterFile cluster) throws StartRefused {
            this.directory = directory;
            this.cluster = cluster;
            this.cleanup = new Thread(this::stop, "demo-cleanup");
            Runtime.getRuntime().addShutdownHook(cleanup);
            for (ClusterFile.NodeEntry node : cluster.nodes()) {
                start(node.node());
            }
            connection = ClusterConnection.open(cluster, ClientFile.read(directory.resolve(ClientFile.NAME)), "main");
            ClientSession session =
                    ClientOptions.await(connection.client().openSession(Duration.ofMinutes(1), TIMEOUT), TIMEOUT);
            counters = CounterClient.mounted(ServiceLink.of(
                    command -> session.submit(command, TIMEOUT),
                    query -> connection.client().query(query, TIMEOUT)));
            locks = new LockClient(connection.client(), LockOptions.DEFAULTS.withTimeout(TIMEOUT));
        }

        static DemoCluster start(String protocol, int nodes) throws IOException, StartRefused {
            Path directory = Files.createTempDirectory("concordat-demo-");
            int port = PortAllocator.freeRun(10 * nodes);
            List<String> host = List.of("127.0.0.1");
            return new DemoCluster(
                    directory, new ClusterInit(directory, protocol, nodes, host, port, new TreeMap<>(), false).write());
        }

        void start(int node) throws StartRefused {
            Path home = directory.resolve("node-" + node);
            running.put(node, RunningNode.start(home, reason -> Output.say("node " + node + " failed: " + reason)));
        }

        HeldLock lock(String name) {
            return locks.acquire(name, TIMEOUT);
        }

        long add(String name) {
            return ClientOptions.await(counters.add(name, 1), TIMEOUT).orThrow();
        }

        long get(String name) {
            return ClientOptions.await(counters.get(name), TIMEOUT).orThrow();
        }

        int leader() {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (System.nanoTime() < deadline) {
                Optional<StatusReply> leader = ClusterStatus.ask(connection, TIMEOUT)
                        .reachableNodes()
                        .filter(status -> status.getLeader() == status.getNode())
                        .findFirst();
                if (leader.isPresent()) {
                    return leader.get().getNode();
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            throw new CommandFailed(ErrorCode.NO_QUORUM, "no node leads", "a leader");
        }

        /** Closes every connection at once, as a crash does. The disk keeps only what was synced. */
        void crash(int node) {
            RunningNode victim = running.remove(node);
            if (victim != null) {
                victim.crash();
            }
        }

        /** Waits until all nodes have a hash of one index. */
        TreeMap<Integer, String> equalHashes() {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            TreeMap<Integer, String> hashes = new TreeMap<>();
            while (System.nanoTime() < deadline) {
                hashes.clear();
                TreeSet<Long> indexes = new TreeSet<>();
                ClusterStatus.ask(connection, TIMEOUT).reachableNodes().forEach(status -> {
                    hashes.put(status.getNode(), ClusterStatus.stateHash(status));
                    indexes.add(status.getStateIndex());
                });
                if (hashes.size() == cluster.nodes().size() && indexes.size() == 1 && !hashes.containsValue("")) {
                    return hashes;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            return hashes;
        }

        private void stop() {
            running.values().forEach(RunningNode::close);
            running.clear();
            try {
                DurableFiles.deleteTree(directory);
            } catch (IOException e) {
                Output.say("cannot remove " + directory + ": " + e.getMessage());
            }
        }

        @Override
        public void close() {
            locks.close();
            connection.close();
            Runtime.getRuntime().removeShutdownHook(cleanup);
            stop();
        }
    }
}
