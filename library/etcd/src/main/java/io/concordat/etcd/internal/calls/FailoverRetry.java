package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Repeats one step of {@code Lock} or {@code Campaign} through a failover. Other calls fail soon, so that their clients
 * try another node. These two are expected to wait, and clients do not repeat them.
 */
final class FailoverRetry<T> {
    /** After this time the node is probably cut off, and its client should learn that. */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long PAUSE_MILLIS = 100;

    private final ScheduledExecutorService loop;
    private final Supplier<CompletableFuture<T>> step;
    private final BooleanSupplier givenUp;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long began = System.nanoTime();

    private FailoverRetry(ScheduledExecutorService loop, Supplier<CompletableFuture<T>> step, BooleanSupplier givenUp) {
        this.loop = loop;
        this.step = step;
        this.givenUp = givenUp;
    }

    /** {@code step} must do no harm if it is executed twice. It is not repeated once {@code givenUp} holds. */
    static <T> CompletableFuture<T> run(
            ScheduledExecutorService loop, Supplier<CompletableFuture<T>> step, BooleanSupplier givenUp) {
        FailoverRetry<T> retry = new FailoverRetry<>(loop, step, givenUp);
        retry.attempt(EtcdError.NO_LEADER.exception());
        return retry.result;
    }

    /** {@code soFar} remains a timeout after the first one, because "no leader" promises that nothing was executed. */
    private void attempt(EtcdException soFar) {
        Stages.whenDone(Stages.of(step), (value, error) -> {
            if (error != null && error.code() == EtcdError.TIMED_OUT.code()) {
                repeatLater(error);
            } else if (error != null && error.code() == EtcdError.NO_LEADER.code()) {
                repeatLater(soFar);
            } else {
                Stages.complete(result, value, error);
            }
        });
    }

    private void repeatLater(EtcdException soFar) {
        Runnable repeat = () -> {
            if (givenUp.getAsBoolean() || System.nanoTime() - began > LONGEST_NANOS) {
                result.completeExceptionally(soFar);
            } else {
                attempt(soFar);
            }
        };
        try {
            Future<?> unused = loop.schedule(repeat, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            result.completeExceptionally(soFar);
        }
    }
}
