package io.concordat.runtime.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs steps that wait for the disk on several threads, because syncs that run together share a flush. */
public final class SideBySide {
    private SideBySide() {}

    /** One step. */
    @FunctionalInterface
    public interface Step<T, R, E extends Exception> {
        R apply(T item) throws E;
    }

    /**
     * Returns the results in the order of {@code items}. With one thread or one item, the caller does the work.
     * After a failure no further step begins, and the failure of the earliest item is thrown. In any case, no step runs
     * any more when this method ends.
     */
    public static <T, R, E extends Exception> List<R> map(List<T> items, int threads, Step<T, R, E> step) throws E {
        List<R> results = new ArrayList<>();
        if (threads == 1 || items.size() == 1) {
            for (T item : items) {
                results.add(step.apply(item));
            }
            return results;
        }
        List<CompletableFuture<Ended<R, E>>> ends = new ArrayList<>();
        items.forEach(item -> ends.add(new CompletableFuture<>()));
        AtomicInteger next = new AtomicInteger();
        AtomicBoolean failed = new AtomicBoolean();
        OwnedThreads workers = new OwnedThreads();
        for (int i = 0; i < Math.min(threads, items.size()); i++) {
            Thread worker = workers.create("concordat-open-" + i, () -> {
                int at;
                while (!failed.get() && (at = next.getAndIncrement()) < items.size()) {
                    ends.get(at).complete(attempt(step, items.get(at), failed));
                }
            });
            worker.start();
        }
        while (!workers.running(Duration.ofMinutes(1)).isEmpty()) {
            // The caller would close the disk under them.
        }
        for (CompletableFuture<Ended<R, E>> end : ends) {
            results.add(end.join().result());
        }
        return results;
    }

    private interface Ended<R, E extends Exception> {
        R result() throws E;
    }

    private static <T, R, E extends Exception> Ended<R, E> attempt(Step<T, R, E> step, T item, AtomicBoolean failed) {
        try {
            R result = step.apply(item);
            return () -> result;
        } catch (Exception | Error e) {
            failed.set(true);
            return () -> {
                throw e;
            };
        }
    }
}
