package tenants.churn;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tenants.Member;
import tenants.UsageReport;

/** The processes of the service. What they print is appended to files in {@code logs}. */
final class Members implements AutoCloseable {
    private final Path cluster;
    private final Path logs;
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    /** The live heap and the directory of a member, in KiB. */
    record Footprint(long heap, long disk, long threads) {}

    Members(Path cluster, Path logs) {
        this.cluster = cluster;
        this.logs = logs;
    }

    void start(int node) throws IOException {
        List<String> command = new ArrayList<>(List.of("java"));
        command.addAll(List.of(System.getProperty("member.options", "-Xmx1g").split(" +")));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Member.class.getName()));
        command.add(home(node).toString());
        running.put(
                node,
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(file(node, "out")))
                        .redirectError(ProcessBuilder.Redirect.appendTo(file(node, "log")))
                        .start());
    }

    private Path home(int node) {
        return cluster.resolve("node-" + node);
    }

    private File file(int node, String kind) {
        return logs.resolve("node-" + node + "." + kind).toFile();
    }

    void kill(int node) {
        running.remove(node).destroyForcibly().onExit().join();
    }

    boolean allAlive() {
        return running.values().stream().allMatch(Process::isAlive);
    }

    /** The usage reports of all runs of the member, in the order in which it has printed them. */
    List<UsageReport.Line> reports(int node) throws IOException {
        return Files.readAllLines(file(node, "out").toPath()).stream()
                .map(line -> line.split(" "))
                .filter(words -> words[0].equals("usage"))
                .map(words -> new UsageReport.Line(
                        Instant.parse(words[1]), words[2], Long.parseLong(words[3]), Long.parseLong(words[4])))
                .toList();
    }

    Footprint footprint(int node) throws IOException {
        String pid = Long.toString(running.get(node).pid());
        // The histogram follows a full collection, and ends with its total.
        List<String> histogram = wordsOf("jcmd", pid, "GC.class_histogram");
        return new Footprint(
                Long.parseLong(histogram.get(histogram.size() - 1)) >> 10,
                Long.parseLong(wordsOf("du", "-sk", home(node).toString()).get(0)),
                wordsOf("ls", "/proc/" + pid + "/task").size());
    }

    private static List<String> wordsOf(String... command) throws IOException {
        return new ProcessBuilder(command).start().inputReader().lines()
                .flatMap(line -> List.of(line.strip().split("\\s+")).stream())
                .toList();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }
}
