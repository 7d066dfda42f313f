package io.concordat.services.lock;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A semaphore in which every call takes permits of its own, even if the calling thread already holds some. Any thread
 * may return them, by closing the {@link HeldLock}. Thread-safe.
 *
 * <pre>{@code
 * HeldLock permit = locks.semaphore("exports", 3).acquire();
 * workers.execute(() -> {
 *     try (permit) {
 *         export();
 *     }
 * });
 * }</pre>
 *
 * <p>Calls wait and fail like those of {@link LockClient}. The permits belong to no thread, so a deadlock that involves
 * them is not detected. Asking for less than one permit, or more than there are, is an {@link
 * IllegalArgumentException}.
 */
public final class CountingSemaphore {
    private final LockClient locks;
    private final String name;
    private final int size;

    CountingSemaphore(LockClient locks, String name, int size) {
        if (size < 1) {
            throw new IllegalArgumentException("the semaphore " + name + " needs at least 1 permit, not " + size);
        }
        this.locks = locks;
        this.name = Objects.requireNonNull(name, "name");
        this.size = size;
    }

    /** Waits for one permit. */
    public HeldLock acquire() {
        return acquire(1);
    }

    /** Waits until it can take all {@code permits} at once. */
    public HeldLock acquire(int permits) {
        return locks.acquire(request(permits));
    }

    /** Empty if no permit is free, or others already wait. */
    public Optional<HeldLock> tryAcquire() {
        return tryAcquire(Duration.ZERO);
    }

    /** Empty if no permit was free within {@code timeout}. */
    public Optional<HeldLock> tryAcquire(Duration timeout) {
        return tryAcquire(1, timeout);
    }

    /** Takes all {@code permits} within {@code timeout}, or none. */
    public Optional<HeldLock> tryAcquire(int permits, Duration timeout) {
        return locks.tryAcquire(request(permits).within(timeout));
    }

    /** Cancelling the future leaves the queue. */
    public CompletableFuture<HeldLock> acquireAsync(int permits) {
        return locks.acquireAsync(request(permits));
    }

    private LockRequest request(int permits) {
        return LockRequest.permits(name, permits, size).as(locks.newOwner());
    }
}
