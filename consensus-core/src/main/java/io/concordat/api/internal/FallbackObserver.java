package io.concordat.api.internal;

import io.concordat.api.CallObserver;
import io.concordat.api.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An observer that a framework offers to a node or client. It never replaces one that the program has set. */
public record FallbackObserver(CallObserver offered) implements CallObserver {
    /** The observer that counts after {@code next} was set. */
    public static CallObserver choose(@Nullable CallObserver present, CallObserver next) {
        return present != null && !(present instanceof FallbackObserver) && next instanceof FallbackObserver
                ? present
                : next;
    }

    @Override
    public CompletableFuture<Outcome> observe(String group, String kind, Supplier<CompletableFuture<Outcome>> call) {
        return offered.observe(group, kind, call);
    }
}
