package io.concordat.client.internal;

import io.concordat.runtime.internal.CallFuture;
import io.concordat.runtime.internal.Uninterruptibly;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;

/** What {@link CompletableFuture} lacks: cancellation that reaches the source, and waiting through interrupts. */
public final class Futures {
    private Futures() {}

    /** As {@code thenApply}, but cancelling the result cancels {@code source}. */
    public static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> function) {
        return CallFuture.map(source, function);
    }

    /** Returns {@code derived}. When it is cancelled or ended by {@code orTimeout}, {@code source} is cancelled. */
    public static <R> CompletableFuture<R> cancelling(Future<?> source, CompletableFuture<R> derived) {
        whenDone(derived, () -> {
            if (!source.isDone()) {
                source.cancel(false);
            }
        });
        return derived;
    }

    /** Runs {@code action} after a result, a failure or a cancellation. */
    public static void whenDone(CompletableFuture<?> future, Runnable action) {
        CompletableFuture<?> unused = future.whenComplete((result, failure) -> action.run());
    }

    public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /** The results in the order of {@code futures}. */
    public static <T> CompletableFuture<List<T>> results(List<CompletableFuture<T>> futures) {
        return all(futures)
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Returns whether {@code future} was done in time. An interrupt does not end the wait, and stays set. */
    public static boolean await(CompletableFuture<?> future, Duration timeout) {
        CountDownLatch done = new CountDownLatch(1);
        whenDone(future, done::countDown);
        return Uninterruptibly.await(Duration.ofNanos(Durations.nanos(timeout)), done::await);
    }

    /** The failure without the wrappers of futures. */
    public static Throwable cause(Throwable failure) {
        Throwable inner = failure.getCause();
        boolean wrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapper && inner != null ? cause(inner) : failure;
    }
}
