package io.concordat.services.lock;

import io.concordat.client.internal.Futures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock that this process holds. It is renewed automatically until it is released, and lost if no renewal succeeds in
 * time. {@link #isHeld} is false before another owner can get the lock. A process that was paused may notice the loss
 * late, so pass {@link #fence} to the resource that the lock protects. Thread-safe.
 *
 * <p>A lock whose handle becomes unreachable stays held, and the client logs a warning.
 */
public final class HeldLock implements AutoCloseable {
    private final HoldLease lease;
    private final long acquisition;
    private final int holds;
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile boolean resigned;

    HeldLock(HoldLease lease, long acquisition, int holds) {
        this.lease = lease;
        this.acquisition = acquisition;
        this.holds = holds;
    }

    public String name() {
        return lease.name().toUtf8();
    }

    /** Greater than that of every earlier grant of any lock of the group. */
    public long fence() {
        return lease.fence();
    }

    /** How many acquisitions the owner had after this one: 1, or more if it acquired the lock again. */
    public int holds() {
        return holds;
    }

    public boolean isHeld() {
        return !released.get() && !resigned && lease.remainingNanos() > 0;
    }

    /**
     * The lease that each renewal gives: {@link LockOptions#ttl}, or half of {@code limits.session-life-seconds} if
     * that was less when the session was opened.
     */
    public Duration ttl() {
        return lease.ttl();
    }

    /** How long the lock is certainly held without another renewal; zero after its loss or release. */
    public Duration remaining() {
        return released.get() || resigned ? Duration.ZERO : Duration.ofNanos(lease.remainingNanos());
    }

    /**
     * Calls {@code listener} once if the lock is lost before it is released, or at once if it is lost already.
     * Listeners run side by side on the threads for callbacks. They may block or throw.
     */
    public void onLost(Runnable listener) {
        if (!released.get()) {
            lease.onLost(acquisition, Objects.requireNonNull(listener));
        }
    }

    /** The holder must stop. The lock is renewed until it is released, so that no other owner begins before. */
    void resign() {
        resigned = true;
    }

    /** Takes the lock from a holder that does not stop. */
    void revoke() {
        lease.revoke();
    }

    /** Renews the lock now. Completes with whether it is still held. */
    public CompletableFuture<Boolean> renewAsync() {
        return isHeld() ? lease.renewNow().copy() : CompletableFuture.completedFuture(false);
    }

    /** Completes with false if the lock was lost or released before. */
    public CompletableFuture<Boolean> releaseAsync() {
        return released.compareAndSet(false, true)
                ? lease.release(acquisition)
                : CompletableFuture.completedFuture(false);
    }

    /**
     * Releases the lock and waits for the answer, also in an interrupted thread. Returns false if the lock was lost
     * before, or if no answer came within the lease and {@link LockOptions#timeout}; the release is then repeated in
     * the background.
     */
    public boolean release() {
        return release(false);
    }

    boolean release(boolean withoutAnswer) {
        Duration rest = Duration.ofNanos(lease.remainingNanos());
        CompletableFuture<Boolean> done = releaseAsync();
        boolean answered = Futures.await(done, rest) && !done.isCompletedExceptionally();
        return answered ? done.join() : (withoutAnswer && !lease.sessionEnded());
    }

    /** Calls {@link #release} and ignores its result. */
    @Override
    public void close() {
        release();
    }
}
