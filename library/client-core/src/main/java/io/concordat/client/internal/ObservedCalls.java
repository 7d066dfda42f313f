package io.concordat.client.internal;

import io.concordat.api.CallObserver;
import io.concordat.api.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The observer of the calls to one group. */
public record ObservedCalls(String group, CallObserver observer) {
    public CompletableFuture<Outcome> command(Supplier<CompletableFuture<Outcome>> call) {
        return observer.observe(group, "command", call);
    }

    public CompletableFuture<Outcome> query(Supplier<CompletableFuture<Outcome>> call) {
        return observer.observe(group, "query", call);
    }

    public CompletableFuture<Outcome> staleQuery(Supplier<CompletableFuture<Outcome>> call) {
        return observer.observe(group, "stale-query", call);
    }
}
