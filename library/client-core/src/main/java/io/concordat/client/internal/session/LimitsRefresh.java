package io.concordat.client.internal.session;

import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.routing.EpochFollower;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks the members for later epochs before a limit refuses or shortens something: a client may have old files, and an
 * idle client hears of no change.
 */
public final class LimitsRefresh {
    private final ClientContext context;
    private final @Nullable EpochFollower follower;
    private CompletableFuture<Void> refreshing = CompletableFuture.completedFuture(null);

    /** {@code follower} is null for a client that stays in epoch 0. */
    public LimitsRefresh(ClientContext context, @Nullable EpochFollower follower) {
        this.context = context;
        this.follower = follower;
    }

    boolean mayChangeLimits() {
        return follower != null;
    }

    /** Completes normally within one attempt. Runs and completes on the loop. */
    public CompletableFuture<Void> run() {
        if (follower != null && !context.isClosed() && refreshing.isDone()) {
            // A further task of the loop, so that it runs after the one that enters a new epoch.
            refreshing = follower.refreshAll(context.setup.timeouts().attempt()).thenRunAsync(() -> {}, context.loop);
        }
        return refreshing;
    }

    /** Runs {@code task} on the loop, after a refresh if the request {@code exceedsLimit}. Any thread. */
    public void before(boolean exceedsLimit, Runnable task) {
        context.loop.execute(exceedsLimit ? () -> Futures.whenDone(run(), task) : task);
    }
}
