package io.concordat.benchmark.features;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.benchmark.load.Loopback;
import io.concordat.client.MemberAddress;
import io.concordat.node.Invitations;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Three Raft members in this process, with real ports and disks, and what an operator does with them. */
final class Members implements AutoCloseable {
    /** Release 0.15 has another relay. */
    static final boolean HAS_RELAY = Node.class.getResource("internal/OutboxName.class") != null;

    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path directory;
    private final int port = Integer.getInteger("benchmark.base-port");
    private final List<Node> nodes = new ArrayList<>();
    private final List<ConcordatClient> clients = new ArrayList<>();
    private final List<String> groups = List.of(Catalog.GROUP, Agenda.GROUP);

    Members(Path directory) throws Exception {
        this.directory = directory;
        // Room for all groups and services. No other setting differs from the default.
        run(
                "init",
                directory.toString(),
                "--host=" + Loopback.HOST,
                "--base-port=" + port,
                "--group=" + String.join(",", groups),
                "--set=services=counter,lock,limiter,etcd",
                "--set=jvm.heap=1280MiB");
        for (int member = 1; member <= 3; member++) {
            nodes.add(start(directory.resolve("node-" + member)));
        }
        await(() -> nodes.stream().allMatch(Node::ready));
    }

    private static Node start(Path home) throws Exception {
        NodeBuilder member = Concordat.node(home).host(Catalog.GROUP, Catalog::new);
        return member.host(Agenda.GROUP, Agenda::new).start();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long began = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new TimeoutException("the members have not caught up");
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    List<Node> all() {
        return nodes;
    }

    /** A member that leads the group, or one that does not. None leads while the leaders spread over the members. */
    Node member(String group, boolean leading) {
        for (long began = System.nanoTime(); System.nanoTime() - began < PATIENCE.toNanos(); ) {
            for (Node node : nodes) {
                if (node.status(group).role().equals("leader") == leading) {
                    return node;
                }
            }
            LockSupport.parkNanos(1_000_000);
        }
        throw new IllegalStateException("the group " + group + " has no leader");
    }

    /** The base port of a member is ten above that of the one before. */
    int portOf(int member) {
        return port + 10 * (member - 1);
    }

    ConcordatClient client(int number) {
        while (clients.size() <= number) {
            clients.add(ConcordatClient.connect(directory.resolve("client.toml")));
        }
        return clients.get(number);
    }

    /** Waits for the followers, whose work belongs to the turn that has caused it. */
    void settle() throws Exception {
        for (Node node : nodes) {
            catchUp(node);
        }
    }

    private void catchUp(Node node) throws Exception {
        for (String group : groups) {
            long index = member(group, true).status(group).appliedIndex();
            await(() -> node.status(group).appliedIndex() >= index);
        }
    }

    void restart() throws Exception {
        int place = nodes.indexOf(member(Catalog.GROUP, false));
        nodes.get(place).close();
        nodes.set(place, start(directory.resolve("node-" + (place + 1))));
        await(() -> nodes.stream().allMatch(Node::ready));
    }

    void backUp() throws IOException {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            admin.backup(newPath());
        }
    }

    /** A learner joins, catches up, and leaves again. */
    void join() throws Exception {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            Path home = newPath();
            var address = new MemberAddress(Loopback.HOST, portOf(4), portOf(4) + 1);
            var token = Invitations.invite(admin, address, PATIENCE, false);
            Invitations.join(token, home, Map.of("jvm.heap", "1280MiB"), PATIENCE);
            try (Node learner = start(home)) {
                await(learner::ready);
                catchUp(learner);
                admin.remove(learner.id());
            }
        }
    }

    Path newPath() throws IOException {
        return Files.createTempDirectory(directory, "new").resolve("new");
    }

    /** Runs a command of the program against this cluster. */
    void command(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.add(all.contains("--") ? all.indexOf("--") : all.size(), "--cluster=" + directory);
        run(all.toArray(String[]::new));
    }

    private static void run(String... words) throws IOException, InterruptedException {
        ProcessBuilder program = new ProcessBuilder(System.getProperty("benchmark.program"));
        program.command().addAll(List.of(words));
        program.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
        if (program.start().waitFor() != 0) {
            throw new IOException(program.command() + " has failed");
        }
    }

    @Override
    public void close() {
        clients.forEach(ConcordatClient::close);
        nodes.forEach(Node::close);
    }
}
