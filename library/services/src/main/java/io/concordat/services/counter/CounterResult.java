package io.concordat.services.counter;

import io.concordat.api.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * A supertype of its successor, so that declarations of the first release still compile.
 *
 * @deprecated use {@code io.concordat.services.counter.CounterClient.CounterResult}
 */
@Deprecated
public sealed interface CounterResult
        permits CounterResult.Value, CounterResult.Refused, CounterResult.Unknown, CounterClient.CounterResult {
    long orThrow();

    static CounterResult of(Outcome outcome) {
        return CounterClient.CounterResult.of(outcome);
    }

    sealed interface Value extends CounterResult permits CounterClient.CounterResult.Value {
        long value();
    }

    sealed interface Refused extends CounterResult permits CounterClient.CounterResult.Refused {
        String code();

        String message();

        @Nullable
        Long found();
    }

    sealed interface Unknown extends CounterResult permits CounterClient.CounterResult.Unknown {
        String message();
    }
}
