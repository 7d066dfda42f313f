package io.concordat.etcd.internal.auth;

import io.concordat.etcd.internal.state.EtcdError;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Bounds what slow hashes can cost. One runs at a time, and a pause of the same length follows it, so they take at most
 * half a core. Users take turns, so guessing at one user's password does not keep the others out. Thread-safe.
 */
public final class HashQueue {
    private static final int MOST_OF_ONE_USER = 256;
    private static final int MOST = 2_048;
    /** By then the client has given up. */
    private static final long LONGEST_WAIT_NANOS = 10_000_000_000L;

    private final ObjLongConsumer<Runnable> worker;
    private final LongSupplier nanos;
    /** In the order of their turns. */
    private final Map<String, Deque<Job<?>>> byUser = new LinkedHashMap<>();

    private int waiting;
    private boolean working;

    private record Job<T>(Supplier<T> work, CompletableFuture<T> result, long since) {
        void run(long now) {
            try {
                if (now - since > LONGEST_WAIT_NANOS) {
                    throw EtcdError.TOO_MANY_REQUESTS.exception();
                }
                result.complete(work.get());
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }
    }

    /** {@code worker} runs a task after so many nanoseconds, on a thread that may be kept busy. */
    public HashQueue(ObjLongConsumer<Runnable> worker, LongSupplier nanos) {
        this.worker = worker;
        this.nanos = nanos;
    }

    /** Fails with "too many requests" if too many wait, or for too long. */
    synchronized <T> CompletableFuture<T> submit(String user, Supplier<T> work) {
        Deque<Job<?>> own = byUser.get(user);
        if (waiting >= MOST || (own != null && own.size() >= MOST_OF_ONE_USER)) {
            return CompletableFuture.failedFuture(EtcdError.TOO_MANY_REQUESTS.exception());
        }
        Job<T> job = new Job<>(work, new CompletableFuture<>(), nanos.getAsLong());
        byUser.computeIfAbsent(user, key -> new ArrayDeque<>()).add(job);
        waiting++;
        if (!working) {
            working = true;
            worker.accept(this::runNext, 0);
        }
        return job.result();
    }

    private void runNext() {
        Job<?> job;
        synchronized (this) {
            working = waiting > 0;
            if (!working) {
                return;
            }
            Map.Entry<String, Deque<Job<?>>> first =
                    byUser.entrySet().iterator().next();
            String user = first.getKey();
            Deque<Job<?>> own = first.getValue();
            byUser.remove(user);
            job = own.remove();
            waiting--;
            if (!own.isEmpty()) {
                byUser.put(user, own);
            }
        }
        long began = nanos.getAsLong();
        try {
            job.run(began);
        } finally {
            worker.accept(this::runNext, nanos.getAsLong() - began);
        }
    }
}
