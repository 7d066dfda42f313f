package io.concordat.benchmark.load;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Calls that arrive independently, as those of a service's users do (a Poisson process). A latency counts from the time
 * at which the call was due, so a stall also counts for the calls that it has kept from being sent.
 */
public final class RandomArrivals implements RunningLoad {
    private final Recorder micros = new Recorder(3);
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();
    private final Semaphore ended = new Semaphore(0);
    private final Thread sender;
    private volatile boolean stopping;

    private RandomArrivals(int perSecond, Callable<CompletableFuture<?>> call) {
        sender = new Thread(() -> send(perSecond, call), "arrivals");
    }

    public static RandomArrivals start(int perSecond, Callable<CompletableFuture<?>> call) {
        RandomArrivals arrivals = new RandomArrivals(perSecond, call);
        arrivals.sender.start();
        return arrivals;
    }

    private void send(int perSecond, Callable<CompletableFuture<?>> call) {
        long due = System.nanoTime();
        while (!stopping) {
            long early = due - System.nanoTime();
            if (early > 0) {
                LockSupport.parkNanos(early);
            } else {
                begin(call, due);
                due += Math.round(ThreadLocalRandom.current().nextExponential() * 1e9 / perSecond);
            }
        }
    }

    private void begin(Callable<CompletableFuture<?>> call, long due) {
        begun.incrementAndGet();
        CompletableFuture<?> reply;
        try {
            reply = call.call();
        } catch (Exception e) {
            reply = CompletableFuture.failedFuture(e);
        }
        var unused = reply.whenComplete((result, failure) -> {
            if (failure == null) {
                micros.recordValue((System.nanoTime() - due) / 1_000);
            } else if (failed.getAndIncrement() == 0) {
                System.err.println("a command has failed: " + failure);
            }
            ended.release();
        });
    }

    @Override
    public Histogram latencies() {
        return micros.getIntervalHistogram();
    }

    /** How many calls have failed since the start. */
    int failed() {
        return failed.get();
    }

    @Override
    public int stop() throws IOException, InterruptedException {
        stopping = true;
        sender.join(LONGEST_DRAIN.toMillis());
        if (!ended.tryAcquire(begun.get(), LONGEST_DRAIN.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("some commands have no reply after " + LONGEST_DRAIN.toSeconds() + " s");
        }
        return failed.get();
    }
}
