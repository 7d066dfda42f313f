package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.TestCluster.InFlight;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Scenarios of a whole group as text: each line is a command, and the indented lines after it are its expected output.
 * {@code -Dscripts.rewrite=true} writes the actual output into the files; review the difference before a commit.
 */
class ScriptTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/scripts");

    @TestFactory
    Stream<DynamicTest> scripts() throws IOException {
        List<Path> files;
        try (Stream<Path> list = Files.list(SCRIPTS)) {
            files = list.sorted().toList();
        }
        assertThat(files).hasSizeGreaterThan(5);
        return files.stream().map(f -> DynamicTest.dynamicTest(f.getFileName().toString(), () -> check(f)));
    }

    private static void check(Path file) throws IOException {
        String actual = new Script().run(Files.readAllLines(file));
        if (Boolean.getBoolean("scripts.rewrite")) {
            Files.writeString(file, actual);
        }
        assertThat(actual).isEqualTo(Files.readString(file));
    }

    private static final class Script {
        private final List<String> page = new ArrayList<>();
        private TestCluster cluster = new TestCluster(1, 1);

        String run(List<String> lines) {
            for (String line : lines) {
                if (line.startsWith("  ")) {
                    continue;
                }
                page.add(line);
                if (!line.isBlank() && !line.startsWith("#")) {
                    String[] arguments = line.strip().split(" +");
                    run(arguments[0], List.of(arguments).subList(1, arguments.length));
                }
            }
            return String.join("\n", page) + "\n";
        }

        private void output(String line) {
            page.add("  " + line);
        }

        private void run(String command, List<String> arguments) {
            switch (command) {
                // group SIZE: the first command
                case "group" -> cluster = new TestCluster(Integer.parseInt(arguments.get(0)), 1);
                // disk NODE TERM...: before the start, the terms of the entries after the first
                case "disk" -> {
                    TestDisk disk = node(arguments).disk;
                    long[] terms = arguments.stream()
                            .skip(1)
                            .mapToLong(Long::parseLong)
                            .toArray();
                    Bench.chainOf(cluster.size(), terms).forEach(e -> disk.log.put(e.index(), e));
                    disk.hardState = new HardState(disk.tail().term(), 0);
                }
                // term T: before the start, the term on every disk
                case "term" ->
                    cluster.replicas
                            .values()
                            .forEach(r -> r.disk.hardState = new HardState(Long.parseLong(arguments.get(0)), 0));
                // start: every replica starts with what is on its disk
                case "start" -> {
                    cluster.replicas.values().forEach(r -> r.start(new Recovery.Intact()));
                    cluster.tick(1);
                }
                // tick N [NODE...]: time passes, ten milliseconds each, and no message is delivered
                case "tick" -> {
                    for (int i = 0; i < Integer.parseInt(arguments.get(0)); i++) {
                        cluster.now += TestCluster.TICK;
                        nodes(arguments.subList(1, arguments.size())).forEach(r -> r.step(new Event.Tick()));
                    }
                }
                // run N: time passes, and every message is delivered
                case "run" -> cluster.run(Integer.parseInt(arguments.get(0)));
                // elect NODE: for up to four seconds, time passes only at that node, and every message is delivered
                case "elect" -> {
                    boolean elected = cluster.campaign(node(arguments));
                    output(
                            elected
                                    ? arguments.get(0) + " leads term "
                                            + node(arguments).term()
                                    : arguments.get(0) + " was not elected");
                }
                case "propose" -> output(node(arguments).proposals.get(cluster.propose(node(arguments).node)));
                case "read" -> {
                    long id = cluster.read(node(arguments).node);
                    output("read " + id + ": " + node(arguments).reads.getOrDefault(id, "waits"));
                }
                // answers NODE: every read answered there so far
                case "answers" -> {
                    node(arguments).reads.forEach((id, answer) -> output("read " + id + ": " + answer));
                    if (node(arguments).reads.isEmpty()) {
                        output("none");
                    }
                }
                // deliver [ROUTE] [KIND]: delivers the chosen messages in flight, but none that they cause; alone: all
                case "deliver" -> {
                    if (arguments.isEmpty()) {
                        cluster.settle();
                    } else {
                        List<InFlight> chosen = cluster.network.stream()
                                .filter(route(arguments))
                                .toList();
                        chosen.forEach(cluster::deliver);
                        output(chosen.size() + " delivered");
                    }
                }
                // drop [ROUTE] [KIND]: loses the chosen messages in flight
                case "drop" -> {
                    int before = cluster.network.size();
                    cluster.drop(route(arguments));
                    output(before - cluster.network.size() + " lost");
                }
                // flying: the messages in flight
                case "flying" ->
                    cluster.network.forEach(f -> output(f.from() + "->" + f.to() + " "
                            + f.message().getClass().getSimpleName() + " term "
                            + f.message().term() + " index " + f.message().index()));
                // partition NODE...: no messages between these nodes and the others
                case "partition" ->
                    nodes(arguments).forEach(a -> cluster.replicas.values().stream()
                            .filter(b -> !nodes(arguments).contains(b))
                            .forEach(b -> cluster.cut(a.node, b.node)));
                case "heal" -> cluster.heal();
                // crash NODE [reset]: power fails; with reset, the connections of the others to it break at once
                case "crash" -> {
                    node(arguments).crash();
                    if (arguments.contains("reset")) {
                        nodes(List.of()).forEach(o -> o.step(new Event.PeerUnreachable(node(arguments).node, true)));
                    }
                }
                // wipe NODE [KEEP]: the disk of a stopped replica loses all entries after KEEP; alone: everything
                case "wipe" -> {
                    TestDisk disk = node(arguments).disk;
                    long keep = arguments.size() > 1 ? Long.parseLong(arguments.get(1)) : 1;
                    disk.log.tailMap(keep, false).clear();
                    disk.hardState = arguments.size() > 1 ? disk.hardState : HardState.INITIAL;
                }
                // restart NODE [state-loss | short TERM INDEX]
                case "restart" ->
                    cluster.restart(node(arguments).node, recovery(arguments.subList(1, arguments.size())));
                // sync NODE on|off|one: whether its disk completes writes at once; one: completes the oldest
                case "sync" -> sync(node(arguments), arguments.get(1));
                case "status" -> nodes(arguments).forEach(r -> output(r.node + " " + status(r)));
                // log [NODE...]: the terms of the synced entries after the first
                case "log" ->
                    nodes(arguments)
                            .forEach(r -> output(r.node + ": "
                                    + r.disk.log.values().stream()
                                            .skip(1)
                                            .map(e -> String.valueOf(e.term()))
                                            .collect(Collectors.joining(" "))));
                default -> throw new IllegalArgumentException("no command " + command);
            }
        }

        private TestReplica node(List<String> arguments) {
            return cluster.at(Integer.parseInt(arguments.get(0)));
        }

        /** The nodes that {@code arguments} name, or every node when none is named. */
        private List<TestReplica> nodes(List<String> arguments) {
            return cluster.replicas.values().stream()
                    .filter(r -> arguments.isEmpty() || arguments.contains(String.valueOf(r.node)))
                    .toList();
        }

        private void sync(TestReplica replica, String how) {
            if (how.equals("one")) {
                replica.syncOne();
            } else {
                replica.autoSync = how.equals("on");
                if (replica.autoSync) {
                    replica.syncAll();
                }
            }
            replica.pump();
            output(replica.disk.pending.size() + " writes in progress");
        }

        private static String status(TestReplica replica) {
            Protocol.Status s = replica.protocol().status();
            return replica.up
                    ? "%s term %d leader %d last %d commit %d %s"
                            .formatted(s.role(), s.term(), s.leader(), s.lastIndex(), s.commitIndex(), s.recovery())
                            .strip()
                    : "down";
        }

        private static Recovery recovery(List<String> arguments) {
            if (arguments.isEmpty()) {
                return new Recovery.Intact();
            }
            return arguments.get(0).equals("state-loss")
                    ? new Recovery.StateLoss("no valid slot")
                    : new Recovery.ShortLog(Long.parseLong(arguments.get(1)), Long.parseLong(arguments.get(2)));
        }

        /** The chosen messages: {@code FROM->TO}, {@code *->TO}, a kind such as {@code RequestVote}, or all. */
        private static Predicate<InFlight> route(List<String> arguments) {
            Predicate<InFlight> all = f -> true;
            for (String word : arguments) {
                String pattern = word.replace("*", "\\d+");
                all = all.and(f -> (f.from() + "->" + f.to()).matches(pattern)
                        || f.message().getClass().getSimpleName().equals(word));
            }
            return all;
        }
    }
}
