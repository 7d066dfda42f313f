package io.concordat.spring.internal.locks;

import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The time for which one call of an adapter keeps trying. An interrupt does not end its waits. */
final class Deadline {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final long began = System.nanoTime();
    private final Duration time;

    Deadline(Duration time) {
        this.time = time;
    }

    /** Always positive, so that it can serve as a timeout. */
    Duration remaining() {
        return Duration.ofNanos(Math.max(1, time.toNanos() - (System.nanoTime() - began)));
    }

    /** Repeats {@code attempt} after passing failures while there is time. A lasting refusal is thrown at once. */
    <T> T keepTrying(Supplier<T> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (ClientException e) {
                if (Setback.of(e.code()) == Setback.LASTING || remaining().compareTo(PAUSE.multipliedBy(2)) < 0) {
                    throw e;
                }
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, PAUSE.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
            }
        }
    }

    /** Waits for a step that may have more time than this call. The step itself continues. */
    <T> T await(CompletableFuture<T> step) {
        try {
            // A step that ends at the same moment gets a little longer, because its own failure names the cause.
            return step.copy()
                    .orTimeout(remaining().plus(PAUSE).toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new ClientException(ErrorCode.TIMEOUT, "no answer within " + time);
            }
            throw e.getCause() instanceof ClientException reason ? reason : e;
        }
    }
}
