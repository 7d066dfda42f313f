package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Loopback;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/** Measures what the network and the disk alone take for a call at a leader: a round trip, and for a write a sync. */
final class LatencyLimit {
    static final String LABEL = "network and disk alone";

    private LatencyLimit() {}

    /** In microseconds. The write replaces a block, because a file that grows would sync its metadata too. */
    static Histogram measure(Point point, Duration time) throws IOException {
        Histogram micros = new Histogram(3);
        try (ServerSocket port = new ServerSocket(0, 1, Loopback.ADDRESS);
                Socket leader = new Socket(Loopback.ADDRESS, port.getLocalPort());
                Socket follower = port.accept();
                FileChannel log = FileChannel.open(
                        Plan.path("data").resolve("limit"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long end = System.nanoTime() + time.toNanos();
            for (long began = System.nanoTime(); began - end < 0; began = System.nanoTime()) {
                sendByte(leader, follower);
                if (point.operation().writes()) {
                    log.write(ByteBuffer.allocate(64), 0);
                    log.force(false);
                }
                sendByte(follower, leader);
                micros.recordValue((System.nanoTime() - began) / 1_000);
            }
        }
        return micros;
    }

    private static void sendByte(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(1);
        if (to.getInputStream().read() < 0) {
            throw new IOException("the connection that measures the network has ended");
        }
    }
}
