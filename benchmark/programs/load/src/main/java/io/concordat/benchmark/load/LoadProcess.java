package io.concordat.benchmark.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The main loop of a client process. It connects, prints {@code ready}, and then takes one turn for each line of its
 * input: {@code CONNECTIONS OUTSTANDING SETTLING-MILLIS MEASURED-MILLIS}. Of a turn it prints three lines: {@code
 * begun} and {@code measured COMMANDS NANOS P50 P99 P999 MAX} around the measured time, and {@code drained FAILED}.
 * Latencies are in microseconds.
 */
public final class LoadProcess {
    /** The system property with the number of connections that the largest turn needs. */
    public static final String CONNECTIONS = "benchmark.connections";

    private static final Duration LONGEST_START = Duration.ofMinutes(2);

    private LoadProcess() {}

    /**
     * Serves until the input ends, and then ends the process.
     *
     * @param connect opens one more connection. It is tried again while it throws, because the nodes may be starting
     */
    public static void serve(Callable<Connection> connect) {
        PrintStream answers = System.out;
        // Libraries log to the standard output too.
        System.setOut(System.err);
        int status = 1;
        try {
            List<Connection> connections = new ArrayList<>();
            long began = System.nanoTime();
            while (connections.size() < Integer.getInteger(CONNECTIONS, 1)) {
                connections.add(patiently(connect, began));
            }
            // While other systems start too, the machine is so busy that a leader may change.
            var unused = patiently(() -> oneCommandOnEach(connections), began);
            answers.println("ready");
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = orders.readLine(); line != null; line = orders.readLine()) {
                int[] order = Arrays.stream(line.split(" ", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray();
                turn(ClosedLoop.start(connections.subList(0, order[0]), order[1]), order[2], order[3], answers);
            }
            status = 0;
        } catch (Exception e) {
            e.printStackTrace(System.err);
        } finally {
            // The threads of the libraries would keep the process alive.
            Runtime.getRuntime().halt(status);
        }
    }

    private static Histogram oneCommandOnEach(List<Connection> connections) throws IOException, InterruptedException {
        ClosedLoop loop = ClosedLoop.start(connections, connections.size());
        if (loop.stop() > 0) {
            throw new IOException("the first commands have failed");
        }
        return loop.latencies();
    }

    private static <T> T patiently(Callable<T> attempt, long began) throws Exception {
        while (true) {
            try {
                return attempt.call();
            } catch (Exception e) {
                if (System.nanoTime() - began > LONGEST_START.toNanos()) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(250);
            }
        }
    }

    private static void turn(ClosedLoop loop, int settlingMillis, int measuredMillis, PrintStream answers)
            throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(settlingMillis);
        answers.println("begun");
        Histogram unused = loop.latencies();
        long began = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(measuredMillis);
        Histogram micros = loop.latencies();
        long nanos = System.nanoTime() - began;
        answers.println("measured " + micros.getTotalCount() + " " + nanos + " " + micros.getValueAtPercentile(50) + " "
                + micros.getValueAtPercentile(99) + " " + micros.getValueAtPercentile(99.9) + " "
                + micros.getMaxValue());
        answers.println("drained " + loop.stop());
    }
}
