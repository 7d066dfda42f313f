package io.concordat.spring.internal.locks;

import io.concordat.error.ErrorCode;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Java locks whose holder enters again without asking the cluster, and only while its first grant is valid.
 *
 * <p>{@link LockClient#asLock} would get a new grant after a loss. Spring Integration's leader election checks its
 * lock by locking and unlocking once more, so it would release that grant and continue to lead without a lock.
 */
public final class ReentrantLocks {
    private final Supplier<LockClient> client;
    private final Map<ThreadAndLock, Entered> entered = new ConcurrentHashMap<>();

    private volatile boolean ignoresTtl;

    /** {@code expiry}: releases the lock unless it is cancelled first; null for a lock without a time to live. */
    private record Entered(HeldLock held, int times, @Nullable Future<?> expiry) {
        Entered plus(int entries) {
            return new Entered(held, times + entries, expiry);
        }

        /** Returns false if it is too late. */
        boolean cancelExpiry() {
            return expiry == null || expiry.cancel(false);
        }
    }

    public ReentrantLocks(Supplier<LockClient> client) {
        this.client = client;
    }

    public LockWithTtl named(String name) {
        return new Named(name);
    }

    public long fence(String name) {
        return own(name).held().fence();
    }

    /** From now on, locks with a time to live are kept until they are unlocked, as all others are. */
    public void ignoreTtl() {
        ignoresTtl = true;
    }

    /**
     * Keeps the lock of this thread for {@code ttl} from now, or with null until it is unlocked. This needs no request,
     * because the lease in the cluster is renewed in the background.
     */
    public void renew(String name, @Nullable Duration ttl) {
        if (ttl != null) {
            requirePositive(ttl);
        }
        if (!own(name).held().isHeld() || !limit(name, ttl)) {
            throw new IllegalMonitorStateException("the lock " + name + " was lost before it was renewed");
        }
    }

    /** Returns false if the earlier time to live has run out. */
    private boolean limit(String name, @Nullable Duration ttl) {
        Entered own = own(name);
        if (!own.cancelExpiry()) {
            return false;
        }
        Future<?> expiry = ttl == null || ignoresTtl ? null : releaseAfter(ttl, own.held());
        entered.put(ThreadAndLock.current(name), new Entered(own.held(), own.times(), expiry));
        return true;
    }

    private static Future<?> releaseAfter(Duration ttl, HeldLock held) {
        CompletableFuture<HeldLock> due = new CompletableFuture<>();
        CompletableFuture<Boolean> unused = due.thenCompose(HeldLock::releaseAsync);
        return due.completeOnTimeout(held, TimeUnit.NANOSECONDS.convert(ttl), TimeUnit.NANOSECONDS);
    }

    private static void requirePositive(Duration ttl) {
        if (ttl.compareTo(Duration.ZERO) <= 0) {
            throw new IllegalArgumentException("the time to live of a lock must be positive, not " + ttl);
        }
    }

    private Entered own(String name) {
        Entered own = entered.get(ThreadAndLock.current(name));
        if (own == null) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
        }
        return own;
    }

    private final class Named implements LockWithTtl {
        private final String name;

        Named(String name) {
            this.name = name;
        }

        @Override
        public void lock() {
            if (!enterAgain()) {
                enter(Optional.of(uninterruptibly(client.get().acquireAsync(request()))));
            }
        }

        @Override
        public boolean tryLock() {
            return enterAgain() || enter(uninterruptibly(client.get().tryAcquireAsync(request())));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            interruptibly(() -> Optional.of(client.get().acquire(request())));
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            try {
                return interruptibly(
                        () -> client.get().tryAcquire(request().within(Duration.ofNanos(unit.toNanos(time)))));
            } catch (LockFailedException e) {
                if (e.code() != ErrorCode.DEADLOCK) {
                    throw e;
                }
                // The caller backs off, and so dissolves the cycle.
                return false;
            }
        }

        @Override
        @SuppressWarnings("LockNotBeforeTry") // The caller unlocks it.
        public void lock(Duration ttl) {
            requirePositive(ttl);
            lock();
            limitEntry(ttl);
        }

        @Override
        public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
            requirePositive(ttl);
            boolean locked = tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
            if (locked) {
                limitEntry(ttl);
            }
            return locked;
        }

        /** An inner entry must not limit a lock that the outer code has taken without a time to live. */
        private void limitEntry(Duration ttl) {
            Entered own = own(name);
            if (own.times() == 1 || own.expiry() != null) {
                limit(name, ttl);
            }
        }

        /** The owner that the client's blocking calls use, so that a deadlock between both kinds of lock is found. */
        private LockRequest request() {
            return LockRequest.exclusive(name)
                    .as("thread-" + Thread.currentThread().getId());
        }

        private boolean interruptibly(Supplier<Optional<HeldLock>> acquisition) throws InterruptedException {
            if (!Thread.interrupted()) {
                try {
                    return enterAgain() || enter(acquisition.get());
                } catch (LockFailedException e) {
                    if (!Thread.interrupted()) {
                        throw e;
                    }
                }
            }
            throw new InterruptedException("interrupted while waiting for the lock " + name);
        }

        private boolean enter(Optional<HeldLock> grant) {
            grant.ifPresent(held -> entered.put(ThreadAndLock.current(name), new Entered(held, 1, null)));
            return grant.isPresent();
        }

        private boolean enterAgain() {
            Entered own = entered.get(ThreadAndLock.current(name));
            if (own == null) {
                return false;
            }
            if (!own.held().isHeld()) {
                throw new IllegalMonitorStateException(
                        "the lock " + name + " was lost; unlock it before locking again");
            }
            entered.put(ThreadAndLock.current(name), own.plus(1));
            return true;
        }

        @Override
        public void unlock() {
            Entered own = own(name);
            boolean last = own.times() == 1;
            if (last) {
                own.cancelExpiry();
                entered.remove(ThreadAndLock.current(name));
            } else {
                entered.put(ThreadAndLock.current(name), own.plus(-1));
            }
            if (!(last ? release(own.held()) : own.held().isHeld())) {
                throw new IllegalMonitorStateException("the lock " + name + " was lost before it was unlocked");
            }
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a lock of a cluster has no conditions");
        }

        @Override
        public String toString() {
            return "Concordat lock " + name;
        }
    }

    /** Returns false after a loss. A missing answer is no loss, unless the session has ended. */
    private static boolean release(HeldLock held) {
        long rest = held.remaining().toNanos();
        return held.releaseAsync()
                .exceptionally(failure -> !(failure.getCause() instanceof LockFailedException refusal
                        && refusal.code() == ErrorCode.SESSION_UNKNOWN))
                .completeOnTimeout(true, rest, TimeUnit.NANOSECONDS)
                .join();
    }

    private static <T> T uninterruptibly(CompletableFuture<T> acquisition) {
        try {
            return acquisition.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof LockFailedException reason ? reason : e;
        }
    }
}
