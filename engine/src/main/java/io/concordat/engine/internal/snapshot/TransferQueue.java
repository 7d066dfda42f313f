package io.concordat.engine.internal.snapshot;

import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.config.Settings;
import io.concordat.pacing.internal.Allowance;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one peer for pieces of snapshots and for old entries, from all groups of a node. They are read and
 * answered in order, within {@code snapshot.transfer-rate}. A request beyond the rate waits: each group of a correct
 * peer asks for itself, and a dropped request would cost it a timeout. Thread-safe.
 */
public final class TransferQueue {
    static final int READS = 8;

    /** Several for each of a thousand groups. */
    static final int MOST_WAITING = 8_192;

    /** A peer that still needs the answer has repeated its request by then. */
    private static final long STALE_NANOS = 10_000_000_000L;

    private static final long RETRY_NANOS = 20_000_000;

    private final Clock clock;
    private final Loop timers;
    private final Allowance rate;

    // All under this.
    private final Map<Object, Request> waiting = new LinkedHashMap<>();
    private final Set<Object> reading = new LinkedHashSet<>();
    private boolean timerRuns;

    /** What a read has found. {@code send} must not block. */
    public record Answer(long bytes, Runnable send) {}

    private record Request(Object subject, long at, Executor reader, Supplier<Answer> read) {}

    public TransferQueue(Clock clock, Loop timers, long bytesPerSecond) {
        this.clock = clock;
        this.timers = timers;
        this.rate = new Allowance(bytesPerSecond, (long) READS * Manifest.Chunk.MAX);
    }

    /** Bytes per second that one transfer fetches, and that all transfers to one peer send. */
    public static long rate(Settings settings) {
        return Math.max(1, LocalOverrides.applied(settings).bytes("snapshot.transfer-rate", "64MiB"));
    }

    public void setRate(long bytesPerSecond) {
        rate.setRate(bytesPerSecond);
    }

    /**
     * Runs {@code read} on {@code reader} in its turn, or never. It takes the place of a waiting request with an equal
     * {@code subject}, and is dropped while such a request is being read.
     */
    public void add(Object subject, Executor reader, Supplier<Answer> read) {
        synchronized (this) {
            if (waiting.size() < MOST_WAITING && !reading.contains(subject)) {
                waiting.put(subject, new Request(subject, clock.monotonicNanos(), reader, read));
            }
        }
        startReads();
    }

    private void startReads() {
        for (Request next = next(); next != null; next = next()) {
            Request request = next;
            request.reader().execute(() -> answer(request));
        }
    }

    private synchronized @Nullable Request next() {
        long now = clock.monotonicNanos();
        Iterator<Request> oldestFirst = waiting.values().iterator();
        while (oldestFirst.hasNext() && reading.size() < READS) {
            Request request = oldestFirst.next();
            if (now - request.at() > STALE_NANOS) {
                oldestFirst.remove();
            } else if (rate.take(Manifest.Chunk.MAX, now)) {
                oldestFirst.remove();
                reading.add(request.subject());
                return request;
            } else {
                retryLater();
                break;
            }
        }
        return null;
    }

    private void retryLater() {
        if (!timerRuns) {
            timerRuns = true;
            timers.schedule(RETRY_NANOS, () -> {
                synchronized (this) {
                    timerRuns = false;
                }
                startReads();
            });
        }
    }

    private void answer(Request request) {
        Answer answer;
        try {
            answer = request.read().get();
        } finally {
            // Before the answer leaves, because the peer may ask again at once.
            synchronized (this) {
                reading.remove(request.subject());
            }
        }
        rate.correct(Manifest.Chunk.MAX, answer.bytes());
        answer.send().run();
        startReads();
    }
}
