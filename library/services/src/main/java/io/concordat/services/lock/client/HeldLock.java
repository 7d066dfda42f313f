package io.concordat.services.lock.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.lock.HeldLock}
 */
@Deprecated
public final class HeldLock implements AutoCloseable {
    private final io.concordat.services.lock.HeldLock current;

    HeldLock(io.concordat.services.lock.HeldLock current) {
        this.current = current;
    }

    public String name() {
        return current.name();
    }

    public long fence() {
        return current.fence();
    }

    public int holds() {
        return current.holds();
    }

    public boolean isHeld() {
        return current.isHeld();
    }

    public Duration remaining() {
        return current.remaining();
    }

    public void onLost(Runnable listener) {
        current.onLost(listener);
    }

    public CompletableFuture<Boolean> renewAsync() {
        return current.renewAsync();
    }

    public CompletableFuture<Boolean> releaseAsync() {
        return current.releaseAsync();
    }

    public boolean release() {
        return current.release();
    }

    @Override
    public void close() {
        current.close();
    }
}
