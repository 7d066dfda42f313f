package io.concordat.acceptance.busy;

import io.concordat.node.internal.launch.NodeProcesses.NodeMemory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The {@link Member} processes of a cluster, and what they have last reported. */
@NullMarked
final class Members {
    private final Path cluster;
    private final int groups;
    private final Path logs;
    private final String cores;
    private final List<Integer> nodes;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final Map<Process, Report> reports = new ConcurrentHashMap<>();

    /** {@code cores}: those that the members share after their warm-up, as taskset names them. */
    Members(Path cluster, int groups, Path logs, String cores) {
        this.cluster = cluster;
        this.groups = groups;
        this.logs = logs;
        this.cores = cores;
        this.nodes = IntStream.iterate(1, node -> Files.exists(home(node)), node -> node + 1)
                .boxed()
                .toList();
    }

    private Path home(int node) {
        return cluster.resolve("node-" + node);
    }

    List<Integer> nodes() {
        return nodes;
    }

    /** {@code confined}: on the shared cores from the beginning. */
    void start(int node, boolean confined) throws IOException {
        List<String> command = new ArrayList<>(confined ? List.of("taskset", "-c", cores) : List.of());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(NodeMemory.options(1L << 30));
        // The same collector and pools as a node on two cores.
        command.add("-XX:ActiveProcessorCount=2");
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile=") || option.startsWith("-Djava.io.tmpdir="))
                .forEach(command::add);
        Stream.of(System.getenv().getOrDefault("CONCORDAT_NODE_OPTIONS", "").split("\\s+", -1))
                .filter(option -> !option.isEmpty())
                .forEach(command::add);
        command.addAll(
                List.of("-Dconcordat.log=INFO", "-cp", System.getProperty("java.class.path"), Member.class.getName()));
        command.addAll(List.of(home(node).toString(), Integer.toString(groups)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(NodeMemory.environment());
        Process process = builder.start();
        processes.put(node, process);
        Timeline.say("node " + node + " is started");
        Timeline.inBackground(() -> follow(node, process));
    }

    private void follow(int node, Process process) {
        Path file = logs.resolve("node-" + node + ".log");
        try (BufferedReader output = process.inputReader();
                PrintWriter log = new PrintWriter(
                        Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND), true)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(Report.PREFIX)) {
                    reports.put(process, Report.parse(line));
                } else {
                    log.printf(Locale.ROOT, "%6.1f %s%n", Timeline.now(), line);
                }
            }
        } catch (IOException killed) {
            Timeline.say("the output of node " + node + " has ended");
        }
    }

    /** The JVM starts on all cores, because on a core with busy members that alone takes 20 s. */
    void restart(int node) throws IOException, InterruptedException {
        start(node, false);
        if (!Timeline.await(90, () -> report(node).findAny().isPresent())) {
            throw new IllegalStateException("node " + node + " did not start");
        }
        confine(node);
        Timeline.say("node " + node + " is up");
    }

    void confine(int node) throws IOException, InterruptedException {
        run("taskset", "-acp", cores, pid(node));
    }

    void signal(int node, String name) throws IOException, InterruptedException {
        run("sh", "-c", "kill -" + name + " " + pid(node));
        Timeline.say("node " + node + " gets SIG" + name);
    }

    private String pid(int node) {
        return Long.toString(Objects.requireNonNull(processes.get(node)).pid());
    }

    private static void run(String... command) throws IOException, InterruptedException {
        new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    void kill(List<Integer> victims) {
        List<Process> killed = victims.stream()
                .flatMap(node -> Stream.ofNullable(processes.remove(node)))
                .map(Process::destroyForcibly)
                .toList();
        killed.forEach(process -> process.onExit().join());
        Timeline.say("killed: " + victims);
    }

    /** Empty while the member is not up. */
    private Stream<Report> report(int node) {
        return Stream.ofNullable(processes.get(node)).flatMap(process -> Stream.ofNullable(reports.get(process)));
    }

    private Stream<Report.Group> replicas(int group) {
        return nodes.stream().flatMap(this::report).map(report -> report.groups()
                .get(group));
    }

    boolean all(Predicate<Report> condition) {
        return nodes.stream().allMatch(node -> report(node).anyMatch(condition));
    }

    /** The member that leads the group in its newest view. */
    int leader(int group) {
        return replicas(group)
                .filter(replica -> replica.leader() != 0 && replica.view() == view(group))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("group " + group + " has no leader"))
                .leader();
    }

    /** The newest view that has a leader. */
    private long view(int group) {
        return replicas(group)
                .filter(replica -> replica.leader() != 0)
                .mapToLong(Report.Group::view)
                .max()
                .orElse(0);
    }

    /** The sum, over all groups, of the newest view that a member has reached. */
    long views() {
        return IntStream.rangeClosed(0, groups)
                .mapToLong(group ->
                        replicas(group).mapToLong(Report.Group::view).max().orElse(0))
                .sum();
    }

    /** The replicas that wait in a view which has not begun. They do not vote. */
    long alone() {
        return IntStream.rangeClosed(0, groups)
                .mapToLong(group -> replicas(group)
                        .filter(replica -> replica.view() > view(group))
                        .count())
                .sum();
    }

    /** How many batches the slowest member of the group is behind the fastest. */
    long lag(int group) {
        var applied = replicas(group).mapToLong(Report.Group::applied).summaryStatistics();
        return applied.getMax() - applied.getMin();
    }

    String brief() {
        return nodes.stream()
                .map(node -> report(node).map(Report::brief).findAny().orElse("-"))
                .collect(Collectors.joining(" "));
    }
}
