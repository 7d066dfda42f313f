package io.concordat.benchmark.turns;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.concordat.benchmark.load.Tally;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** The nodes of one system, and its client process. Without a client, the nodes are programs that load themselves. */
final class RunningSystem {
    private static final Duration LONGEST_ELECTION = Duration.ofMinutes(2);
    private static final Duration LONGEST_WAIT_FOR_REST = Duration.ofSeconds(30);
    private static final Duration REST_SAMPLE = Duration.ofMillis(300);

    final Contender system;

    private final Children children;
    private final List<Process> nodes;
    private final List<Process> clients;
    private final List<Loader> loaders;

    private RunningSystem(Contender system, Children children, List<Process> nodes, List<Process> clients) {
        this.system = system;
        this.children = children;
        this.nodes = List.copyOf(nodes);
        this.clients = clients;
        this.loaders = (clients.isEmpty() ? nodes : clients)
                .stream().map(process -> new Loader(system, process)).toList();
    }

    static RunningSystem whenReady(Contender system, Children children, List<Process> nodes, List<Process> clients)
            throws IOException {
        RunningSystem running = new RunningSystem(system, children, nodes, clients);
        for (Loader loader : running.loaders) {
            loader.await("ready");
        }
        return running;
    }

    void fill() throws IOException, InterruptedException {
        Loader leader = leader();
        leader.order("fill");
        leader.await("filled");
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
    ObjectNode turn(Point point, Plan plan, LongSupplier othersCpu) throws IOException, InterruptedException {
        if (plan.suite() != Suite.PAYMENTS && plan.suite() != Suite.LARGE) {
            return load(point, plan, othersCpu);
        }
        // From idle to idle, so that the CPU time includes the backlog of the relay and the replicas.
        // Besides, reading it from PostgreSQL's many processes takes too long while they are busy.
        long transfers = -catchUp().transfers();
        long nodesCpu = -nodesCpuNanos();
        long clientCpu = -cpuNanos(clients);
        ObjectNode line = load(point, plan, othersCpu);
        transfers += catchUp().transfers();
        return line.put("clientCpuMicrosPerOp", (clientCpu + cpuNanos(clients)) / 1e3 / transfers)
                .put("serverCpuMicrosPerOp", (nodesCpu + nodesCpuNanos()) / 1e3 / transfers);
    }

    private ObjectNode load(Point point, Plan plan, LongSupplier othersCpu) throws IOException, InterruptedException {
        List<Loader> active = loaders;
        int outstanding = point.outstanding();
        if (plan.suite().embeds() && point.connections() == Point.THE_LEADER) {
            active = List.of(leader());
        } else {
            outstanding /= loaders.size();
        }
        long others = -othersCpu.getAsLong();
        long began = System.nanoTime();
        for (Loader loader : active) {
            loader.order("turn " + point.operation() + " " + point.connections() + " " + outstanding + " "
                    + plan.settling(point).toMillis() + " "
                    + plan.measuredAt(point).toMillis());
        }
        for (Loader loader : active) {
            loader.await("begun");
        }
        long nodesCpu = -cpuNanos(nodes);
        long clientCpu = -cpuNanos(clients);
        double seconds = 0;
        long delivered = 0;
        for (Loader loader : active) {
            List<String> measured = loader.await("measured");
            seconds += Long.parseLong(measured.get(0)) / 1e9 / active.size();
            // Each process reports the count of the whole system.
            delivered = Long.parseLong(measured.get(1));
        }
        nodesCpu += cpuNanos(nodes);
        clientCpu += cpuNanos(clients);
        long failed = 0;
        Histogram micros = new Histogram(3);
        for (Loader loader : active) {
            List<String> drained = loader.await("drained");
            failed += Long.parseLong(drained.get(0));
            micros.add(Histogram.decodeFromByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(drained.get(1))), 0));
        }
        others += othersCpu.getAsLong();
        long available = (System.nanoTime() - began) * Runtime.getRuntime().availableProcessors();
        if (plan.suite().writesLargeSnapshots()) {
            nodesCpu += awaitRest();
        }
        // Two nodes of three would go on, with less work.
        if (!nodes.stream().allMatch(Process::isAlive)) {
            throw new IOException("a node of " + system.label + " has ended");
        }
        if (point.operation().writes()
                && micros.getTotalCount() > 0
                && micros.getValueAtPercentile(50) < point.delays().leastWriteMicros()) {
            throw new IOException(system.label + " answers a write in less than the delays, so they do not reach it;"
                    + " measure it without --sync-delay and --round-trip");
        }
        double commands = Math.max(1, micros.getTotalCount());
        return Turn.line(system.label, point, micros, seconds)
                .put("delivered", delivered)
                .put("nodes", nodes.size())
                .put("failed", failed)
                .put("unknown", 0)
                .put("clientCpuMicrosPerOp", clientCpu / 1e3 / commands)
                .put("serverCpuMicrosPerOp", nodesCpu / 1e3 / commands)
                .put("otherLoadPercent", 100.0 * others / available);
    }

    /**
     * Waits until the nodes use less than a third of a core, so that a snapshot does not slow the next system's turn.
     * Returns the nanoseconds of CPU that they have used until then.
     */
    private long awaitRest() throws InterruptedException {
        long began = System.nanoTime();
        long total = 0;
        while (System.nanoTime() - began < LONGEST_WAIT_FOR_REST.toNanos()) {
            long used = -cpuNanos(nodes);
            TimeUnit.NANOSECONDS.sleep(REST_SAMPLE.toNanos());
            used += cpuNanos(nodes);
            if (used < REST_SAMPLE.toNanos() / 3) {
                break;
            }
            total += used;
        }
        return total;
    }

    /** Waits for the relay and the replicas, which must not work in another system's turn. Returns all transfers. */
    private Tally catchUp() throws IOException {
        Tally answered = Tally.NONE;
        for (Loader loader : loaders) {
            loader.order("catch-up");
            List<String> own = loader.await("caught-up");
            answered = answered.plus(Tally.parse(own.get(0), own.get(1)));
        }
        return answered;
    }

    /** Checks that each answered transfer was booked and delivered once, and returns their number. */
    long audit() throws IOException, InterruptedException {
        Tally answered = catchUp();
        Loader leader = leader();
        leader.order("audit " + answered.words());
        List<String> differences = leader.await("audited");
        if (!differences.isEmpty()) {
            throw new IOException("its results are void, because the audit failed: " + String.join(" ", differences));
        }
        return answered.transfers();
    }

    /** Waits until exactly one program leads, and returns it. */
    Loader leader() throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (System.nanoTime() - began < LONGEST_ELECTION.toNanos()) {
            List<Loader> leaders = new ArrayList<>();
            for (Loader member : loaders) {
                if (member.leads()) {
                    leaders.add(member);
                }
            }
            if (leaders.size() == 1) {
                return leaders.get(0);
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new IOException(system.label + " has no leader");
    }

    /** Returns a random program that does not lead. */
    Loader follower() throws IOException, InterruptedException {
        List<Loader> followers = new ArrayList<>(loaders);
        followers.remove(leader());
        return followers.get(ThreadLocalRandom.current().nextInt(followers.size()));
    }

    /** The CPU time of the nodes and the client together. */
    long cpuNanos() {
        return nodesCpuNanos() + cpuNanos(clients);
    }

    private long nodesCpuNanos() {
        return system == Contender.POSTGRES ? PostgresUsage.cpuNanos(nodes) : cpuNanos(nodes);
    }

    private static long cpuNanos(List<Process> processes) {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    /** The mean of the nodes. */
    long residentKib() throws IOException {
        if (system == Contender.POSTGRES) {
            return PostgresUsage.residentKib(nodes) / nodes.size();
        }
        String pids = nodes.stream().map(node -> Long.toString(node.pid())).collect(Collectors.joining(","));
        Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", pids).start();
        try (BufferedReader lines = ps.inputReader(StandardCharsets.US_ASCII)) {
            return lines.lines().mapToLong(line -> Long.parseLong(line.strip())).sum() / nodes.size();
        }
    }
}
