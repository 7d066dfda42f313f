package io.concordat.etcd.internal.calls;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.text.internal.Logs;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Ends of futures whose errors are {@link EtcdException}s. */
final class Stages {
    private static final Logger LOG = Logs.of(Stages.class);

    private Stages() {}

    /** Gets the result or the error; the other one is null. */
    interface Ending<T> {
        void accept(@Nullable T result, @Nullable EtcdException error);
    }

    static <T> void whenDone(CompletableFuture<T> future, Ending<T> ending) {
        CompletableFuture<T> unused = future.whenComplete((result, thrown) -> {
            try {
                ending.accept(result, thrown == null ? null : errorOf(thrown));
            } catch (RuntimeException e) {
                LOG.error("A call of an etcd client could not be ended. Please report this.", e);
            }
        });
    }

    static <T> void complete(CompletableFuture<T> future, @Nullable T result, @Nullable EtcdException error) {
        if (error != null) {
            future.completeExceptionally(error);
        } else {
            future.complete(Objects.requireNonNull(result));
        }
    }

    /** Turns what {@code start} throws into a failed future. */
    static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> start) {
        try {
            return start.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** {@code future}, with {@code replacement} where it fails with {@code error}. */
    static <T> CompletableFuture<T> recover(
            CompletableFuture<T> future, EtcdError error, Supplier<CompletableFuture<T>> replacement) {
        return future.exceptionallyCompose(thrown -> {
            EtcdException found = errorOf(thrown);
            return found.code() == error.code() ? replacement.get() : CompletableFuture.failedFuture(found);
        });
    }

    static EtcdException errorOf(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof EtcdException known) {
            return known;
        } else if (cause instanceof CancellationException) {
            return EtcdError.STOPPED.exception();
        } else if (cause instanceof OutcomeException failed) {
            return errorOf(failed.outcome());
        }
        LOG.error("A call of an etcd client has failed unexpectedly. Please report this.", cause);
        return new EtcdException(EtcdException.INTERNAL, "concordat: " + cause);
    }

    /** What may have been executed is never called refused: clients would send it again. */
    private static EtcdException errorOf(Outcome outcome) {
        if (!(outcome instanceof Outcome.Refused refused)) {
            return EtcdError.TIMED_OUT.exception();
        }
        ErrorCode code = ErrorCode.of(refused.code()).orElse(ErrorCode.INTERNAL);
        String text = "concordat: " + refused.code() + ": " + refused.message();
        return switch (code) {
            case BUSY, SESSION_LIMIT -> EtcdError.TOO_MANY_REQUESTS.exception();
            case STATE_FULL, NO_SPACE -> EtcdError.NO_SPACE.exception();
            case NO_QUORUM, NOT_LEADER, SESSION_UNKNOWN -> EtcdError.NO_LEADER.exception();
            case MALFORMED -> new EtcdException(EtcdException.INVALID_ARGUMENT, "concordat: " + refused.message());
            case INTERNAL, FAILED -> new EtcdException(EtcdException.INTERNAL, text);
            default ->
                new EtcdException(
                        Setback.of(code) == Setback.PASSING
                                ? EtcdException.UNAVAILABLE
                                : EtcdException.FAILED_PRECONDITION,
                        text);
        };
    }
}
