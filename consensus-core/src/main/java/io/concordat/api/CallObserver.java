package io.concordat.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Surrounds the commands and queries of a client or a node, for example with spans of a trace. {@code
 * io.concordat.remote.CallTraces} does that with Micrometer.
 */
@FunctionalInterface
public interface CallObserver {
    /**
     * Runs in the thread that makes the call, and must not block. That includes the library's own threads, when they
     * renew locks and tokens.
     *
     * @param kind {@code command}, {@code query} or {@code stale-query}
     * @param call starts the call; use it exactly once
     * @return its future, or one that ends in the same way and passes a cancellation on
     */
    CompletableFuture<Outcome> observe(String group, String kind, Supplier<CompletableFuture<Outcome>> call);
}
