package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.StoreView;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the index that a linearizable read must see. All reads that arrive during one query share the next one: the
 * running one may have been answered before they began. Thread-safe.
 */
final class ReadRounds {
    private final Supplier<CompletableFuture<StoreView>> query;
    private @Nullable CompletableFuture<StoreView> running;
    private @Nullable CompletableFuture<StoreView> next;

    /** {@code query} asks the group, and completes with a view of this node that is at least as new as the answer. */
    ReadRounds(Supplier<CompletableFuture<StoreView>> query) {
        this.query = query;
    }

    /** The result is shared: do not complete or cancel it. */
    CompletableFuture<StoreView> join() {
        CompletableFuture<StoreView> round;
        synchronized (this) {
            if (running != null) {
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            round = new CompletableFuture<>();
            running = round;
        }
        start(round);
        return round;
    }

    private void start(CompletableFuture<StoreView> round) {
        Stages.whenDone(query.get(), (view, error) -> {
            CompletableFuture<StoreView> following = null;
            synchronized (this) {
                if (round == running) {
                    following = next;
                    running = next;
                    next = null;
                }
            }
            if (following != null) {
                start(following);
            }
            Stages.complete(round, view, error);
        });
    }

    /** Fails all reads that wait. */
    void abort() {
        CompletableFuture<StoreView> first;
        CompletableFuture<StoreView> second;
        synchronized (this) {
            first = running;
            second = next;
            running = null;
            next = null;
        }
        for (CompletableFuture<StoreView> round : Arrays.asList(first, second)) {
            if (round != null) {
                round.completeExceptionally(EtcdError.NO_LEADER.exception());
            }
        }
    }
}
