package io.concordat.client.internal;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The children that are closed with their parent. Thread-safe. */
public final class CloseHooks {
    private final Set<Supplier<CompletableFuture<Void>>> hooks = new LinkedHashSet<>();
    private boolean closed;

    /** {@code hook} begins to close a child and must not block. It runs at once if the parent is closed already. */
    public void add(Supplier<CompletableFuture<Void>> hook, CompletableFuture<?> childClosed) {
        boolean late;
        synchronized (this) {
            late = closed;
            hooks.add(hook);
        }
        Futures.whenDone(childClosed, () -> remove(hook));
        if (late) {
            CompletableFuture<Void> unused = hook.get();
        }
    }

    private synchronized void remove(Supplier<CompletableFuture<Void>> hook) {
        hooks.remove(hook);
    }

    /** Completes when all children are closed. A second call runs the hooks of those that are not closed yet. */
    public CompletableFuture<Void> run() {
        List<Supplier<CompletableFuture<Void>>> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(hooks);
        }
        return Futures.all(all.stream().map(Supplier::get).toList());
    }
}
