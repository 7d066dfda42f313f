package io.concordat.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Keeps a fixed number of increments in flight at the leader of jgroups-raft. It follows the plan of {@code concordat
 * bench} and prints the same JSON keys. Arguments: the base port, seconds for each point, connections, and the points
 * with commas between them.
 */
public final class JgroupsLoad {
    private static final Duration SETTLING = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final int outstanding;
    private final List<Pipe> pipes = new ArrayList<>();
    private final AtomicLongArray sentAt;
    private final CountDownLatch drained;
    private final Recorder latency = new Recorder(3);
    private final LongAdder failed = new LongAdder();
    private volatile boolean stopping;

    private JgroupsLoad(int outstanding) {
        this.outstanding = outstanding;
        this.sentAt = new AtomicLongArray(outstanding);
        this.drained = new CountDownLatch(outstanding);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int port = leaderPort(Integer.parseInt(arguments[0]));
        Duration measured = Duration.ofSeconds(Long.parseLong(arguments[1]));
        int connections = Integer.parseInt(arguments[2]);
        List<Integer> points =
                Arrays.stream(arguments[3].split(",", -1)).map(Integer::valueOf).toList();
        // The warm-up, whose result is not printed.
        new JgroupsLoad(Collections.max(points)).run(port, connections, measured);
        for (int point : points) {
            System.out.println(new JgroupsLoad(point).run(port, connections, measured));
        }
    }

    private static int leaderPort(int basePort) throws IOException, InterruptedException {
        long began = System.nanoTime();
        String problem = "";
        for (int attempt = 0; System.nanoTime() - began < PATIENCE.toNanos(); attempt++) {
            int port = JgroupsMember.clientPort(basePort, attempt % JgroupsMember.MEMBERS);
            try {
                connectToLeader(port).close();
                return port;
            } catch (IOException e) {
                problem = "port " + port + ": " + e.getMessage();
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
        throw new IOException("jgroups-raft has no leader after " + PATIENCE.toSeconds() + " s; " + problem);
    }

    private static Socket connectToLeader(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        try {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            if (socket.getInputStream().read() != 1) {
                throw new IOException("this member does not lead all three");
            }
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private ObjectNode run(int port, int connections, Duration measured) throws IOException, InterruptedException {
        for (int i = 0; i < connections; i++) {
            pipes.add(new Pipe(connectToLeader(port)));
        }
        pipes.forEach(pipe -> pipe.start(Pipe.REPLY, this::replied));
        for (int operation = 0; operation < outstanding; operation++) {
            send(operation);
        }
        TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
        latency.reset();
        long began = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(measured.toNanos());
        Histogram micros = latency.getIntervalHistogram();
        double seconds = (System.nanoTime() - began) / 1e9;
        stopping = true;
        if (!drained.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException(drained.getCount() + " increments have no reply");
        }
        pipes.forEach(Pipe::close);
        ObjectNode result = JsonNodeFactory.instance
                .objectNode()
                .put("sessions", connections)
                .put("outstanding", outstanding)
                .put("payloadBytes", Pipe.PAYLOAD)
                .put("seconds", seconds)
                .put("completed", micros.getTotalCount())
                .put("failed", failed.sum())
                .put("opsPerSecond", micros.getTotalCount() / seconds);
        result.putObject("latencyMicros")
                .put("p50", micros.getValueAtPercentile(50))
                .put("p99", micros.getValueAtPercentile(99));
        return result;
    }

    private void send(int operation) {
        sentAt.set(operation, System.nanoTime());
        pipes.get(operation % pipes.size())
                .send(ByteBuffer.allocate(Pipe.REQUEST).putInt(operation).array());
    }

    private void replied(ByteBuffer reply) {
        int operation = reply.getInt();
        if (reply.getLong() == Pipe.FAILED) {
            failed.increment();
        } else {
            latency.recordValue((System.nanoTime() - sentAt.get(operation)) / 1_000);
        }
        if (stopping) {
            drained.countDown();
        } else {
            send(operation);
        }
    }
}
