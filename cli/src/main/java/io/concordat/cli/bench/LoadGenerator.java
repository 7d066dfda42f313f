package io.concordat.cli.bench;

import io.concordat.cli.bench.Bench.BenchPlan;
import io.concordat.error.ErrorCode;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps operations in flight: a fixed number (closed loop), or as they fall due (open loop). */
final class LoadGenerator {
    private static final long REFUSAL_PAUSE_MILLIS = 20;
    private static final long TICK_NANOS = 200_000;
    private static final long NONE = Long.MIN_VALUE;

    private final BenchPlan plan;
    private final BenchWorkload load;
    private final Meter meter;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final AtomicInteger fillings = new AtomicInteger();
    private final AtomicInteger nextSlot = new AtomicInteger();

    LoadGenerator(BenchPlan plan, BenchWorkload load, Meter meter) {
        this.plan = plan;
        this.load = load;
        this.meter = meter;
    }

    /** Returns at once; operations go on until {@link #stop}. */
    void start() {
        if (plan.rate() > 0) {
            Thread pacer = new Thread(this::pace, "bench-pacer");
            pacer.setDaemon(true);
            pacer.start();
            return;
        }
        inFlight.set(plan.outstanding());
        for (int slot = 0; slot < plan.outstanding(); slot++) {
            closedLoop(slot);
        }
    }

    private void closedLoop(int slot) {
        if (stopping.get()) {
            left();
            return;
        }
        attempt(slot, System.nanoTime(), () -> closedLoop(slot));
    }

    /**
     * Tries one operation until it has a definite outcome. In an open loop BUSY is one, because the next operations
     * fall due whether or not this one is tried again.
     */
    private void attempt(int slot, long began, Runnable then) {
        load.next(slot).whenComplete((result, broken) -> {
            if (result instanceof CounterResult.Refused refused
                    && BenchWorkload.transientRefusal(refused)
                    && !stopping.get()) {
                boolean busy = refused.code().equals(ErrorCode.BUSY.name());
                if (busy) {
                    meter.busy(1);
                }
                if (!busy || plan.rate() == 0) {
                    // Certainly not executed: another attempt is not a duplicate.
                    CompletableFuture.delayedExecutor(REFUSAL_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .execute(() -> attempt(slot, began, then));
                    return;
                }
            } else {
                meter.answered(broken == null ? result : new CounterResult.Unknown(broken.toString()), began);
            }
            then.run();
        });
    }

    private void pace() {
        Schedule schedule =
                new Schedule(plan.rate(), System.nanoTime(), plan.waitForRoom().toNanos());
        while (!stopping.get()) {
            meter.busy(schedule.giveUp(System.nanoTime()));
            fill(schedule);
            LockSupport.parkNanos(TICK_NANOS);
        }
    }

    /** By one thread at a time: an operation refused on the spot asks for the next one, and must not call it. */
    private void fill(Schedule schedule) {
        int asked = fillings.getAndIncrement() == 0 ? 1 : 0;
        while (asked != 0) {
            beginWhatIsDue(schedule);
            asked = fillings.addAndGet(-asked);
        }
    }

    private void beginWhatIsDue(Schedule schedule) {
        while (!stopping.get() && schedule.waiting(System.nanoTime())) {
            if (inFlight.incrementAndGet() > plan.outstanding()) {
                left();
                return;
            }
            long due = schedule.begin(System.nanoTime(), NONE);
            if (due == NONE) {
                left();
                return;
            }
            attempt(nextSlot.getAndIncrement() & Integer.MAX_VALUE, due, () -> {
                left();
                fill(schedule);
            });
        }
    }

    private void left() {
        if (inFlight.decrementAndGet() == 0 && stopping.get()) {
            drained.complete(null);
        }
    }

    /** Begins nothing new. Completes when every operation has its outcome. */
    CompletableFuture<Void> stop() {
        stopping.set(true);
        if (inFlight.get() == 0) {
            drained.complete(null);
        }
        return drained;
    }

    static void sleep(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    /**
     * When the operations of an open loop fall due, at a constant rate, and which are given up because they found no
     * room in time. An operation that has not begun is a number, so that no load makes it grow. Thread-safe.
     */
    static final class Schedule {
        private final double rate;
        private final long start;
        private final long longestWait;
        private long next;

        /**
         * @param rate operations per second
         * @param start nanoseconds, when the first one is due
         * @param longestWait how long an operation may wait for room after it was due, nanoseconds
         */
        Schedule(double rate, long start, long longestWait) {
            this.rate = rate;
            this.start = start;
            this.longestWait = longestWait;
        }

        /** Whether an operation is due that has not begun. */
        synchronized boolean waiting(long now) {
            return next < due(now);
        }

        /** Takes the next one and returns when it was due; {@code none} if none is due yet. */
        synchronized long begin(long now, long none) {
            return next < due(now) ? dueAt(next++) : none;
        }

        /** Gives up what has waited too long and returns how many those were. */
        synchronized long giveUp(long now) {
            long late = Math.max(0, due(now - longestWait) - next);
            next += late;
            return late;
        }

        /** How many operations are due by {@code now}. */
        private long due(long now) {
            return now < start ? 0 : 1 + (long) ((now - start) / 1e9 * rate);
        }

        private long dueAt(long ordinal) {
            return start + (long) (ordinal / rate * 1e9);
        }
    }

    /** Counts outcomes and measures latencies. Thread-safe. */
    static final class Meter {
        private static final long LONGEST_MICROS = 600_000_000L;
        private static final int MAX_REASONS = 16;

        final Histogram latency = new ConcurrentHistogram(LONGEST_MICROS, 3);
        final LongAdder completed = new LongAdder();
        final LongAdder acknowledged = new LongAdder();
        final LongAdder failed = new LongAdder();
        final LongAdder unknown = new LongAdder();
        final LongAdder busy = new LongAdder();
        private final ConcurrentMap<String, LongAdder> reasons = new ConcurrentHashMap<>();
        private final AtomicLong lastCompletion = new AtomicLong();
        private final AtomicLong longestGap = new AtomicLong();
        private volatile boolean measuring;

        void begin() {
            lastCompletion.set(System.nanoTime());
            measuring = true;
        }

        void end() {
            gapUntil(System.nanoTime());
            measuring = false;
        }

        /** {@code due}: when the operation began, or in an open loop when it should have. */
        void answered(CounterResult result, long due) {
            if (result instanceof CounterResult.Unknown lost) {
                unknown.increment();
                reason(lost.message());
                return;
            }
            if (result instanceof CounterResult.Refused refused) {
                failed.increment();
                reason(refused.code() + ": " + refused.message());
                return;
            }
            acknowledged.increment();
            if (measuring) {
                long now = System.nanoTime();
                completed.increment();
                latency.recordValue(Math.min(LONGEST_MICROS, Math.max(0, (now - due) / 1_000)));
                gapUntil(now);
            }
        }

        /** {@code more} operations were refused with BUSY, or given up here because too many were in flight. */
        void busy(long more) {
            if (measuring && more > 0) {
                busy.add(more);
            }
        }

        private void reason(String why) {
            if (reasons.size() < MAX_REASONS || reasons.containsKey(why)) {
                reasons.computeIfAbsent(why, w -> new LongAdder()).increment();
            }
        }

        /** Why operations failed or are unknown, and how many each; the first few reasons. */
        SortedMap<String, Long> reasons() {
            SortedMap<String, Long> counted = new TreeMap<>();
            reasons.forEach((why, times) -> counted.put(why, times.sum()));
            return counted;
        }

        private void gapUntil(long now) {
            long gap = now - lastCompletion.getAndAccumulate(now, Math::max);
            longestGap.accumulateAndGet(gap, Math::max);
        }

        long longestGapMillis() {
            return longestGap.get() / 1_000_000;
        }
    }
}
