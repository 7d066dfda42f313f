package io.concordat.benchmark.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The main loop of a process that loads a system. It connects, prints {@code ready}, and then takes one turn for each
 * line {@code turn OPERATION CONNECTIONS OUTSTANDING SETTLING-MILLIS MEASURED-MILLIS} of its input. Of a turn it prints
 * three lines: {@code begun} and {@code measured NANOS DELIVERED} around the measured time, and {@code drained FAILED
 * LATENCIES}. The latencies are a histogram of microseconds in Base64.
 *
 * <p>The line {@code steady PER-SECOND} starts {@link SteadyWrites}, and {@code sample} asks for their state. Other
 * lines go to {@link Workload#answer}.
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
        serve(Operation.COMMAND, () -> {
            List<Connection> all = connections(connect);
            return (operation, connections, outstanding) -> ClosedLoop.start(all.subList(0, connections), outstanding);
        });
    }

    /** The process is ready when the operation {@code first} has succeeded on each connection. */
    static void serve(Operation first, Callable<Workload> open) {
        PrintStream answers = System.out;
        // Libraries log to the standard output too.
        System.setOut(System.err);
        int status = 1;
        try {
            Workload workload = open.call();
            // While other systems start too, the machine is so busy that a leader may change.
            var unused = patiently(() -> onceOnEach(workload, first), System.nanoTime());
            answers.println("ready");
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            SteadyWrites steady = null;
            for (String line = orders.readLine(); line != null; line = orders.readLine()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "turn" -> turn(workload, words, answers);
                    case "steady" -> steady = new SteadyWrites(workload, Integer.parseInt(words[1]));
                    case "sample" ->
                        answers.println(Objects.requireNonNull(steady).sample());
                    default -> answers.println(workload.answer(words));
                }
            }
            status = 0;
        } catch (Exception | LinkageError e) {
            e.printStackTrace(System.err);
        } finally {
            // The threads of the libraries would keep the process alive.
            Runtime.getRuntime().halt(status);
        }
    }

    /** As many as the largest turn needs. */
    static <T> List<T> connections(Callable<T> connect) throws Exception {
        List<T> connections = new ArrayList<>();
        long began = System.nanoTime();
        while (connections.size() < Integer.getInteger(CONNECTIONS, 1)) {
            connections.add(patiently(connect, began));
        }
        return connections;
    }

    private static Histogram onceOnEach(Workload workload, Operation first) throws IOException, InterruptedException {
        int connections = Integer.getInteger(CONNECTIONS, 1);
        RunningLoad loop = workload.start(first, connections, connections);
        if (loop.stop() > 0) {
            throw new IOException("the first commands have failed");
        }
        return loop.latencies();
    }

    /** Repeats the attempt while it throws, for as long as a start may take. */
    public static <T> T patiently(Callable<T> attempt, long began) throws Exception {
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

    private static void turn(Workload workload, String[] order, PrintStream answers) throws Exception {
        int settlingMillis = Integer.parseInt(order[4]);
        int measuredMillis = Integer.parseInt(order[5]);
        RunningLoad loop =
                workload.start(Operation.valueOf(order[1]), Integer.parseInt(order[2]), Integer.parseInt(order[3]));
        TimeUnit.MILLISECONDS.sleep(settlingMillis);
        long deliveredBefore = workload.delivered();
        answers.println("begun");
        Histogram unused = loop.latencies();
        long began = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(measuredMillis);
        Histogram micros = loop.latencies();
        long nanos = System.nanoTime() - began;
        answers.println("measured " + nanos + " " + (workload.delivered() - deliveredBefore));
        int failed = loop.stop();
        ByteBuffer encoded = ByteBuffer.allocate(micros.getNeededByteBufferCapacity());
        int length = micros.encodeIntoByteBuffer(encoded);
        String latencies = Base64.getEncoder().encodeToString(Arrays.copyOf(encoded.array(), length));
        answers.println("drained " + failed + " " + latencies);
    }
}
