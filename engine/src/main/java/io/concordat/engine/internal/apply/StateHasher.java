package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Hashes frozen states off the loops: keyed state in the pool, a machine's own structure on {@code views}. */
public record StateHasher(Executor pool, ViewThread views) {
    /** {@code then} gets null if there is no state, or if the machine's view fails. */
    public <T> void hash(@Nullable FrozenGroup frozen, Function<FrozenGroup, T> hash, Consumer<@Nullable T> then) {
        Executor executor = frozen == null || frozen.own() == null ? pool : views;
        executor.execute(() -> {
            T result;
            try {
                result = frozen == null ? null : hash.apply(frozen.guardedBy(views.calls()));
            } catch (UncheckedIOException | CancellationException e) {
                // The guard has logged the cause, or the replica has stopped.
                result = null;
            }
            then.accept(result);
        });
    }
}
