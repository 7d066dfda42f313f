package io.concordat.runtime.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a call. Completing it runs codecs and callbacks of the user, so a network thread must leave that to
 * another thread. If the caller waits in {@code get} or {@code join}, it is that thread, which saves a wake-up.
 */
public class CallFuture<T> extends CompletableFuture<T> {

    /** Where the waiting thread gets its task. The futures that are derived from one call share it. */
    private final AtomicReference<@Nullable Offer> waiter;

    private volatile @Nullable CompletableFuture<?> source;

    /** A thread waits for {@code awaited}, and will run {@code task}. */
    private record Offer(CallFuture<?> awaited, CompletableFuture<Runnable> task) {
        boolean accept(Runnable completion) {
            if (awaited.getNumberOfDependents() > 0) {
                // Methods that combine futures add a callback without a call of newIncompleteFuture.
                task.complete(() -> {});
            }
            return task.complete(completion);
        }
    }

    public CallFuture() {
        this.waiter = new AtomicReference<>();
    }

    /** A future that the caller completes from {@code source}. If it ends in another way, that is cancelled. */
    public CallFuture(CompletableFuture<?> source) {
        this.waiter = source instanceof CallFuture<?> call ? call.waiter : new AtomicReference<>();
        this.source = source;
    }

    /** As {@code thenApply}, but a cancellation or an {@code orTimeout} of the result cancels {@code source}. */
    public static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> function) {
        CallFuture<R> mapped = new CallFuture<>(source);
        CompletableFuture<?> unused = source.handle((result, failure) -> {
            try {
                return failure == null ? mapped.complete(function.apply(result)) : mapped.fail(failure);
            } catch (Throwable e) {
                return mapped.fail(e);
            }
        });
        return mapped;
    }

    private boolean fail(Throwable cause) {
        return completeExceptionally(cause instanceof CompletionException ? cause : new CompletionException(cause));
    }

    /** Returns whether a thread that waits for {@code future} will run {@code completion}. */
    public static boolean handToWaiter(CompletableFuture<?> future, Runnable completion) {
        Offer offer = future instanceof CallFuture<?> call ? call.waiter.get() : null;
        return offer != null && offer.accept(completion);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        CompletableFuture<Runnable> task = offerHelp();
        if (task != null) {
            try {
                task.get();
            } finally {
                help(task);
            }
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Runnable> task = timeout > 0 ? offerHelp() : null;
        if (task == null) {
            return super.get(timeout, unit);
        }
        long began = System.nanoTime();
        try {
            task.get(timeout, unit);
        } finally {
            help(task);
        }
        return super.get(unit.toNanos(timeout) - (System.nanoTime() - began), TimeUnit.NANOSECONDS);
    }

    @Override
    public T join() {
        CompletableFuture<Runnable> task = offerHelp();
        if (task != null) {
            task.join().run();
        }
        return super.join();
    }

    /** Null if this thread just waits. It does so beside callbacks, which may block for longer than it wants to. */
    private @Nullable CompletableFuture<Runnable> offerHelp() {
        // A worker of a ForkJoinPool runs other tasks while it waits, and one of those may wait for this result.
        if (isDone() || getNumberOfDependents() > 0 || ForkJoinTask.inForkJoinPool()) {
            return null;
        }

        CompletableFuture<Runnable> task = new CompletableFuture<>();
        if (!waiter.compareAndSet(null, new Offer(this, task))) {
            return null;
        }
        if (isDone()) {
            task.complete(() -> {});
        }
        return task;
    }

    /** Withdraws the offer. A task that has arrived just before must run, even after a timeout or an interrupt. */
    private static void help(CompletableFuture<Runnable> task) {
        task.complete(() -> {});
        task.join().run();
    }

    @Override
    public boolean complete(T value) {
        return ended(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return ended(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean interrupt) {
        return ended(super.cancel(interrupt));
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        // The inherited method sets the result without calling complete.
        CompletableFuture<?> unused = handle((result, failure) -> ended(true));
        return super.completeAsync(supplier, executor);
    }

    @Override
    public void obtrudeValue(T value) {
        super.obtrudeValue(value);
        ended(true);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        super.obtrudeException(failure);
        ended(true);
    }

    private boolean ended(boolean result) {
        releaseWaiter();
        CompletableFuture<?> call = source;
        source = null;
        if (call != null && !call.isDone()) {
            call.cancel(false);
        }
        return result;
    }

    private void releaseWaiter() {
        handToWaiter(this, () -> {});
    }

    /** A callback that is added while a thread waits sends that thread back to waiting as usual. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        Offer offer = waiter.get();
        if (offer != null && offer.awaited.equals(this)) {
            releaseWaiter();
        }
        return super.newIncompleteFuture();
    }
}
