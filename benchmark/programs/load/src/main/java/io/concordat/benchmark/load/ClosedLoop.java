package io.concordat.benchmark.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Keeps a fixed number of commands outstanding: each reply sends the next command. */
final class ClosedLoop {
    private static final Duration LONGEST_DRAIN = Duration.ofSeconds(30);

    private final Recorder micros = new Recorder(3);
    private final AtomicInteger failed = new AtomicInteger();
    private final CountDownLatch drained;
    private volatile boolean stopping;

    private ClosedLoop(int outstanding) {
        drained = new CountDownLatch(outstanding);
    }

    static ClosedLoop start(List<Connection> connections, int outstanding) {
        ClosedLoop loop = new ClosedLoop(outstanding);
        for (int slot = 0; slot < outstanding; slot++) {
            loop.new Slot(connections.get(slot % connections.size()), slot).send();
        }
        return loop;
    }

    /** The latencies of the commands that have succeeded since the last call, in microseconds. */
    Histogram latencies() {
        return micros.getIntervalHistogram();
    }

    /** Waits for the outstanding commands, and returns how many have failed since the start. */
    int stop() throws IOException, InterruptedException {
        stopping = true;
        if (!drained.await(LONGEST_DRAIN.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException(
                    drained.getCount() + " commands have no reply after " + LONGEST_DRAIN.toSeconds() + " s");
        }
        return failed.get();
    }

    private final class Slot implements Connection.Reply {
        private final Connection connection;
        private final int number;
        private volatile long sentAt;

        Slot(Connection connection, int number) {
            this.connection = connection;
            this.number = number;
        }

        void send() {
            sentAt = System.nanoTime();
            connection.send(number, this);
        }

        @Override
        public void succeeded() {
            micros.recordValue((System.nanoTime() - sentAt) / 1_000);
            if (stopping) {
                drained.countDown();
            } else {
                send();
            }
        }

        /** Ends this slot, so that a system that refuses at once is not flooded. */
        @Override
        public void failed(Object reason) {
            if (failed.getAndIncrement() == 0) {
                System.err.println("a command has failed: " + reason);
            }
            drained.countDown();
        }
    }
}
