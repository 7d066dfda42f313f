package io.concordat.cli.cluster;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Succession;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.MachineOptions;
import io.concordat.cli.internal.MemberArgument;
import io.concordat.cli.internal.Output;
import io.concordat.error.ErrorCode;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.jars.MachineDeployment;
import io.concordat.node.internal.jars.MachineFolder;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.launch.NodeProcesses;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The nodes of a directory as background processes. */
@Command(
        name = "cluster",
        description = "Start, stop and list a directory's nodes as background processes.",
        footer = {
            "",
            "Examples:",
            "  concordat cluster up my && concordat cluster ps my",
            "  concordat cluster up my --classpath shop.jar --machine shop=shop.Shop",
            "  concordat cluster logs -f my 2",
            "  concordat cluster down my"
        })
public final class ClusterCommand {
    private static final Duration WITHOUT_REMOVED = Duration.ofSeconds(10);

    private static final int FOLLOWED_LINES = 20;
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    @Command(
            name = "up",
            description = "Start every member that is not running, and return when the cluster serves requests.")
    int up(
            @Mixin ClusterDirectory location,
            @Option(
                            names = "--timeout",
                            paramLabel = "TIME",
                            defaultValue = "30s",
                            description = "How long the nodes may take to load their state and serve (default 30s).")
                    Duration timeout,
            @Mixin MachineOptions code,
            @Mixin DeploymentCheck check,
            @Mixin Output output)
            throws IOException {
        Path directory = location.directory();
        MachineDeployment deployment = code.deployment(directory);
        if (deployment != null) {
            check.run(deployment, directory);
            deploy(deployment, directory);
        }
        try (EarlyClient client = new EarlyClient(directory)) {
            NodeProcesses processes = new NodeProcesses(directory, System.getProperty("java.class.path"), client);
            ServiceWait service = new ServiceWait(processes, client);
            long began = System.nanoTime();
            TreeSet<Integer> started = new TreeSet<>();
            List<Integer> more = processes.startAll(timeout);
            List<Integer> leaving = justRemoved(processes);
            if (!leaving.isEmpty() && !service.comesWithin(WITHOUT_REMOVED)) {
                started.addAll(processes.startAll(leaving, timeout));
                began = System.nanoTime();
            }
            do {
                started.addAll(more);
                Duration left = timeout.minusNanos(System.nanoTime() - began);
                service.await(left);
                // A node that was killed a moment ago may have seemed to run until now.
                more = processes.startAll(left);
            } while (!more.isEmpty());
            int nodes = processes.members().size();
            output.result(
                    Json.object("started", List.copyOf(started), "nodes", nodes),
                    "up: " + nodes + " nodes, started " + started);
            return 0;
        } catch (TimeoutException e) {
            throw new CommandFailed(ErrorCode.NOT_READY, String.valueOf(e.getMessage()), "")
                    .next("`concordat cluster logs` shows the logs of the nodes.");
        }
    }

    private static void deploy(MachineDeployment deployment, Path directory) {
        deployment.storeInAll(directory);
        NodeProcesses processes = new NodeProcesses(directory);
        List<Integer> behind = processes.members().stream()
                .filter(node -> processes.inUse(node) && new MachineFolder(processes.home(node)).awaitsRestart())
                .toList();
        if (!behind.isEmpty()) {
            Output.say("note: the nodes " + behind + " still run their earlier code. Restart them one at a time, with"
                    + " `concordat cluster down DIR/node-I` and `concordat cluster up DIR`. If the code has a new"
                    + " version, activate it afterwards with `concordat upgrade`.");
        }
    }

    /** The stopped nodes that the last change has removed. If it was interrupted, the others still need them. */
    private static List<Integer> justRemoved(NodeProcesses processes) {
        EpochHistory history = processes.history();
        return processes.nodes().stream()
                .filter(node -> history.roster().member(node).isEmpty()
                        && history.memberAround(history.epoch(), node).isPresent()
                        && !processes.inUse(node))
                .toList();
    }

    @Command(name = "down", description = "Stop every node cleanly.")
    void down(@Mixin ClusterDirectory location, @Mixin Output output) {
        NodeProcesses processes = location.processes();
        List<Integer> stopped = processes.stopAll();
        List<Integer> left = processes.nodes().stream().filter(processes::inUse).toList();
        if (!left.isEmpty()) {
            throw new CommandFailed(
                            ErrorCode.DIRECTORY_IN_USE,
                            "nodes " + left
                                    + " still run: as another user, in a container, or restarted by a supervisor",
                            "")
                    .next("Stop them where they were started.");
        }
        output.result(Map.of("stopped", stopped), "down: stopped " + stopped);
    }

    @Command(name = "ps", description = "List the members and their processes, and removed nodes that still run.")
    void ps(@Mixin ClusterDirectory location, @Mixin Output output) {
        NodeProcesses processes = location.processes();
        List<Map<String, Object>> rows = new ArrayList<>();
        EpochHistory history = processes.history();
        for (int node : processes.nodes()) {
            long pid = processes.process(node).map(ProcessHandle::pid).orElse(0L);
            String state = pid == 0 && !processes.inUse(node) ? "stopped" : "running";
            ClusterMember member = history.roster().member(node).orElse(null);
            if (member != null || state.equals("running")) {
                Map<String, Object> row = Json.object("node", node, "pid", pid, "state", state);
                row.put("client", clientAddress(node, history));
                if (member == null || !member.voter()) {
                    row.put("role", member == null ? "removed" : "learner");
                }
                rows.add(named(row, history, node));
            }
        }
        output.list(rows);
    }

    private static Map<String, Object> named(Map<String, Object> row, EpochHistory history, int node) {
        String name = MemberNames.of(history, node);
        if (!name.isEmpty()) {
            row.put("name", name);
        }
        return row;
    }

    /** In the last epoch in which {@code node} was a member. */
    private static String clientAddress(int node, EpochHistory history) {
        return MemberNames.numbered(history, node)
                .map(member -> Succession.atHome(member, history))
                .map(member -> new HostAddress(member.host(), member.clientPort()).toString())
                .orElse("");
    }

    @Command(name = "logs", description = "Print the nodes' logs.")
    void logs(
            @Mixin ClusterDirectory location,
            @Parameters(
                            index = "1",
                            paramLabel = "I",
                            arity = "0..1",
                            description = "Print only the log of the node with this number or name.")
                    @Nullable
                    String only,
            @Option(names = "-f", description = "Follow the logs until interrupted.") boolean follow,
            @Mixin Output output)
            throws IOException {
        String member = only == null ? location.memberInsteadOfDirectory() : only;
        NodeProcesses processes = location.processes();
        EpochHistory history = processes.history();
        Integer node = member == null ? null : MemberArgument.numberToRead(member, history);
        if (node != null && !processes.nodes().contains(node)) {
            throw CommandFailed.usage("there is no node " + node + " in this directory", "one of " + processes.nodes());
        }
        LogReader reader = new LogReader(processes, node == null ? processes.nodes() : List.of(node));
        if (follow) {
            reader.skipAllBut(FOLLOWED_LINES);
        }
        do {
            reader.next((one, line) -> output.result(
                    named(Json.object("node", one, "line", line), history, one),
                    "node-" + MemberNames.shown(history, one) + " " + line));
            if (follow) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        } while (follow && !Thread.currentThread().isInterrupted() && !Output.closed());
    }

    /** The cluster's directory: an argument, or found as every other command finds it. */
    static final class ClusterDirectory {
        @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = "The cluster's directory.")
        private @Nullable Path argument;

        @Option(
                names = "--cluster",
                paramLabel = "DIR",
                description = "The same as DIR (default: CONCORDAT_CLUSTER, or else the nearest directory upward"
                        + " that has a cluster.toml).")
        private @Nullable Path option;

        Path directory() {
            if (argument != null && option != null && !argument.equals(option)) {
                throw CommandFailed.usage("two directories: " + argument + " and " + option, "DIR or --cluster DIR");
            }
            if (argument != null && !NodeProcesses.hasCluster(argument)) {
                throw CommandFailed.usage(
                        argument + " contains no cluster.toml", "a directory written by `concordat init`");
            }
            return argument != null ? argument : ClientOptions.located(option);
        }

        NodeProcesses processes() {
            return new NodeProcesses(directory());
        }

        /** In {@code logs 2} and {@code logs b} the argument is a member, unless it names a cluster. */
        @Nullable
        String memberInsteadOfDirectory() {
            if (argument == null || (Files.exists(argument) && NodeProcesses.hasCluster(argument))) {
                return null;
            }
            String member = argument.toString();
            if (!MemberArgument.isEvident(member) && !isNameOfMember(member)) {
                return null;
            }
            argument = null;
            return member;
        }

        private boolean isNameOfMember(String text) {
            try {
                return MemberNames.named(new NodeProcesses(ClientOptions.located(option)).history(), text)
                        .isPresent();
            } catch (CommandFailed noCluster) {
                return false;
            }
        }
    }

    /** Reads the nodes' logs line by line, each time from where it has stopped. Not thread-safe. */
    private static final class LogReader {
        private final NodeProcesses processes;
        /** Per node, how many bytes of its log have been read. */
        private final TreeMap<Integer, Long> positions = new TreeMap<>();

        LogReader(NodeProcesses processes, List<Integer> nodes) {
            this.processes = processes;
            nodes.forEach(n -> positions.put(n, 0L));
        }

        /** Passes over everything but the last lines of each log. */
        void skipAllBut(int lines) throws IOException {
            TreeMap<Integer, ArrayDeque<Long>> lengths = new TreeMap<>();
            next((node, line) -> {
                ArrayDeque<Long> last = lengths.computeIfAbsent(node, n -> new ArrayDeque<>());
                last.add(line.getBytes(StandardCharsets.UTF_8).length + 1L);
                if (last.size() > lines) {
                    last.remove();
                }
            });
            lengths.forEach((node, last) -> last.forEach(length -> positions.merge(node, -length, Long::sum)));
        }

        /** Passes on the whole lines written since. A log that has shrunk is a new one, read from its beginning. */
        void next(BiConsumer<Integer, String> lines) throws IOException {
            for (Map.Entry<Integer, Long> position : positions.entrySet()) {
                Path log = processes.log(position.getKey());
                if (Files.exists(log)) {
                    long from = position.getValue() <= Files.size(log) ? position.getValue() : 0;
                    position.setValue(from + read(log, from, line -> lines.accept(position.getKey(), line)));
                }
            }
        }

        /** Returns the length of the whole lines. What follows the last of them is not finished yet. */
        private static long read(Path log, long from, Consumer<String> lines) throws IOException {
            try (FileChannel channel = FileChannel.open(log)) {
                // The rotation of logs bounds this array.
                byte[] bytes = Channels.newInputStream(channel.position(from)).readAllBytes();
                int end = bytes.length;
                while (end > 0 && bytes[end - 1] != '\n') {
                    end--;
                }
                if (end > 0) {
                    String text = new String(bytes, 0, end - 1, StandardCharsets.UTF_8);
                    Arrays.stream(text.split("\n", -1)).forEach(lines);
                }
                return end;
            }
        }
    }
}
