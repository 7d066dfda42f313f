package io.concordat.benchmark.features;

import com.sun.management.ThreadMXBean;
import io.concordat.benchmark.load.RunningLoad;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The process of one release. The first line of its input is {@code INPUT}, for which it starts and fills a cluster,
 * and answers {@code ready}. Each line {@code FEATURE WAY MILLIS} is a turn, with the answer {@code OPERATIONS NANOS
 * MEDIAN-MICROS CPU-NANOS BYTES}, or {@code missing}. Another input replaces the cluster.
 */
public final class FeatureProcess {
    private static final List<String> OF_RELAY = List.of("outbox", "idle-outbox");
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long NANOS_PER_TICK = 10_000_000;

    private FeatureProcess() {}

    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        // Libraries log to the standard output too.
        System.setOut(System.err);
        try {
            serve(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)), answers);
        } catch (Exception | LinkageError e) {
            e.printStackTrace(System.err);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private static void serve(BufferedReader orders, PrintStream answers) throws Exception {
        List<Path> compilers = compilers();
        String line = orders.readLine();
        while (line != null) {
            Path directory = Path.of(line).toAbsolutePath();
            try (Members members = new Members(directory);
                    HttpWrites http = new HttpWrites(directory, members.portOf(5))) {
                Loads loads = new Loads(members, http, Input.valueOf(line.toUpperCase(Locale.ROOT)));
                answers.println("ready");
                for (line = orders.readLine(); line != null && line.contains(" "); line = orders.readLine()) {
                    String[] order = line.split(" ", -1);
                    boolean missing = (OF_RELAY.contains(order[0]) && !Members.HAS_RELAY)
                            || HttpWrites.lacks(order[0])
                            || WaitingLoads.lacks(order[0]);
                    answers.println(missing ? "missing" : turn(loads, order, compilers));
                }
            }
        }
    }

    private static String turn(Loads loads, String[] order, List<Path> compilers) throws Exception {
        Callable<RunningLoad> start = loads.prepare(order[0], order[1]);
        // etcd runs beside the other turns too, but is idle then.
        List<Path> servers = ProcessHandle.current()
                .descendants()
                .filter(unused -> order[0].equals("etcd-itself"))
                .map(server -> Path.of("/proc/" + server.pid()))
                .toList();
        long cpu = cpuNanos(compilers, servers);
        long bytes = THREADS.getTotalThreadAllocatedBytes();
        long began = System.nanoTime();
        RunningLoad load = start.call();
        TimeUnit.MILLISECONDS.sleep(Long.parseLong(order[2]));
        if (load.stop() > 0) {
            throw new IOException("calls have failed in the turn " + Arrays.toString(order));
        }
        long nanos = System.nanoTime() - began;
        loads.finish();
        Histogram micros = load.latencies();
        return micros.getTotalCount() + " " + nanos + " " + micros.getValueAtPercentile(50) + " "
                + (cpuNanos(compilers, servers) - cpu) + " " + (THREADS.getTotalThreadAllocatedBytes() - bytes);
    }

    private static List<Path> compilers() throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            List<Path> found = new ArrayList<>();
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                    found.add(thread);
                }
            }
            return found;
        }
    }

    /** The CPU time of this process, the commands that it has run, and {@code servers}, without its JIT compilers. */
    private static long cpuNanos(List<Path> compilers, List<Path> servers) throws IOException {
        long ticks = ticks(Path.of("/proc/self"), 4);
        for (Path compiler : compilers) {
            ticks -= ticks(compiler, 2);
        }
        for (Path server : servers) {
            ticks += ticks(server, 2);
        }
        return ticks * NANOS_PER_TICK;
    }

    /** Adds the first of the fields {@code utime}, {@code stime}, {@code cutime} and {@code cstime}. */
    private static long ticks(Path task, int fields) throws IOException {
        String stat = Files.readString(task.resolve("stat"));
        String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(afterName, 11, 11 + fields)
                .mapToLong(Long::parseLong)
                .sum();
    }
}
