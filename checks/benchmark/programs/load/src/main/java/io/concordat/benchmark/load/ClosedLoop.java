package io.concordat.benchmark.load;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Keeps a fixed number of commands outstanding: each reply sends the next command. */
public final class ClosedLoop implements RunningLoad {
    /** Threads outlive a turn, as those of a server outlive a request. */
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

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

    /** Begins one operation, and may block until it is complete. */
    public interface Call {
        Future<?> begin(int thread) throws Exception;
    }

    /** Each thread keeps {@code window} calls outstanding, and waits for the oldest one. */
    public static ClosedLoop ofThreads(int threads, int window, Call call) {
        ClosedLoop loop = new ClosedLoop(threads);
        IntStream.range(0, threads).forEach(thread -> THREADS.execute(() -> loop.repeat(call, thread, window)));
        return loop;
    }

    private void repeat(Call call, int thread, int window) {
        record Sent(long at, Future<?> reply) {}
        Deque<Sent> outstanding = new ArrayDeque<>();
        try {
            outstanding.add(new Sent(System.nanoTime(), call.begin(thread)));
            while (!outstanding.isEmpty()) {
                Sent oldest = outstanding.remove();
                oldest.reply().get(LONGEST_DRAIN.toSeconds(), TimeUnit.SECONDS);
                micros.recordValue((System.nanoTime() - oldest.at()) / 1_000);
                while (!stopping && outstanding.size() < window) {
                    outstanding.add(new Sent(System.nanoTime(), call.begin(thread)));
                }
            }
            drained.countDown();
        } catch (Exception e) {
            giveUp(e);
        }
    }

    /** Ends a slot or a thread, so that a system that refuses at once is not flooded. */
    private void giveUp(Object reason) {
        if (failed.getAndIncrement() == 0) {
            System.err.println("a command has failed: " + reason);
        }
        drained.countDown();
    }

    @Override
    public Histogram latencies() {
        return micros.getIntervalHistogram();
    }

    @Override
    public int stop() throws IOException, InterruptedException {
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

        @Override
        public void failed(Object reason) {
            giveUp(reason);
        }
    }
}
