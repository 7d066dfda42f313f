package io.concordat.benchmark.turns;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.concordat.benchmark.load.Connection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The nodes of one system, and the client process that loads them on request. */
final class RunningSystem {
    final Contender system;

    private final Children children;
    private final List<Process> nodes;
    private final Process client;
    private final BufferedReader answers;
    private final Writer orders;

    private RunningSystem(Contender system, Children children, List<Process> nodes, Process client) {
        this.system = system;
        this.children = children;
        this.nodes = List.copyOf(nodes);
        this.client = client;
        this.answers = client.inputReader(StandardCharsets.US_ASCII);
        this.orders = client.outputWriter(StandardCharsets.US_ASCII);
    }

    static RunningSystem whenReady(Contender system, Children children, List<Process> nodes, Process client)
            throws IOException {
        RunningSystem running = new RunningSystem(system, children, nodes, client);
        running.await("ready");
        return running;
    }

    void kill() {
        children.kill();
    }

    /**
     * Loads the system once, and returns the line for the results. Its keys are those of {@code concordat bench -o
     * json}, where that has them.
     *
     * @param othersCpu the nanoseconds of CPU that the other systems have used so far
     */
    ObjectNode turn(Point point, Duration measured, LongSupplier othersCpu) throws IOException {
        long others = -othersCpu.getAsLong();
        long began = System.nanoTime();
        orders.write(point.connections() + " " + point.outstanding() + " " + Plan.SETTLING.toMillis() + " "
                + measured.toMillis() + "\n");
        orders.flush();
        await("begun");
        long nodesCpu = -cpuNanos(nodes);
        long clientCpu = -cpuNanos(List.of(client));
        long[] result = await("measured");
        nodesCpu += cpuNanos(nodes);
        clientCpu += cpuNanos(List.of(client));
        long failed = await("drained")[0];
        others += othersCpu.getAsLong();
        long available = (System.nanoTime() - began) * Runtime.getRuntime().availableProcessors();
        // Two nodes of three would go on, with less work.
        if (!nodes.stream().allMatch(Process::isAlive)) {
            throw new IOException("a node of " + system.label + " has ended");
        }
        double commands = Math.max(1, result[0]);
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("system", system.label)
                .put("nodes", nodes.size())
                .put("sessions", point.connections())
                .put("outstanding", point.outstanding())
                .put("payloadBytes", Connection.PAYLOAD_BYTES)
                .put("seconds", result[1] / 1e9)
                .put("completed", result[0])
                .put("failed", failed)
                .put("unknown", 0)
                .put("opsPerSecond", result[0] * 1e9 / result[1])
                .put("clientCpuMicrosPerOp", clientCpu / 1e3 / commands)
                .put("serverCpuMicrosPerOp", nodesCpu / 1e3 / commands)
                .put("otherLoadPercent", 100.0 * others / available);
        line.putObject("latencyMicros")
                .put("p50", result[2])
                .put("p99", result[3])
                .put("p999", result[4])
                .put("max", result[5]);
        return line;
    }

    /** Returns the numbers on the next line that begins with {@code word}. */
    private long[] await(String word) throws IOException {
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals(word)) {
                return Arrays.stream(words).skip(1).mapToLong(Long::parseLong).toArray();
            }
        }
        throw new IOException("the client of " + system.label + " has ended; see " + system.option() + "/client.log");
    }

    /** Of the nodes and the client together. */
    long cpuNanos() {
        return cpuNanos(nodes) + cpuNanos(List.of(client));
    }

    private static long cpuNanos(List<Process> processes) {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    /** The mean of the nodes. */
    long residentKib() throws IOException {
        String pids = nodes.stream().map(node -> Long.toString(node.pid())).collect(Collectors.joining(","));
        Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", pids).start();
        try (BufferedReader lines = ps.inputReader(StandardCharsets.US_ASCII)) {
            return lines.lines().mapToLong(line -> Long.parseLong(line.strip())).sum() / nodes.size();
        }
    }
}
