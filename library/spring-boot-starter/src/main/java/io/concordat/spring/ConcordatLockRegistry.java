package io.concordat.spring;

import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.LockClient;
import io.concordat.spring.internal.locks.DistributedLocks;
import io.concordat.spring.internal.locks.ReentrantLocks;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * Keeps the locks of Spring Integration in a cluster. They are fair, reentrant per thread, and renewed in the
 * background. If their process dies, they are free when their lease ends.
 *
 * <p>A process that was paused or cut off can lose a lock, so pass {@link #fence} to the resource that the lock
 * protects. After a loss, {@code unlock} throws {@link IllegalMonitorStateException}, and so does an attempt to lock
 * again before that. An unreachable cluster is a {@link io.concordat.services.lock.LockFailedException}. So is a
 * deadlock, except that a timed {@code tryLock} returns false. Thread-safe.
 *
 * <p>Under Spring Integration 7 the locks are {@code DistributedLock}s. The interfaces are implemented without a type
 * argument, so the bean fits both {@code LockRegistry<Lock>} and {@code LockRegistry<DistributedLock>}.
 *
 * <p>Only the thread that holds a lock can unlock it. An interrupt ends {@code lockInterruptibly} and a timed {@code
 * tryLock}. The other calls complete, and keep the interrupt flag.
 */
public final class ConcordatLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {
    private final ReentrantLocks locks;
    private final String prefix;

    /** Uses {@link ConcordatClient#locks()}. {@code prefix}, which may be empty, precedes every name. */
    public ConcordatLockRegistry(ConcordatClient client, String prefix) {
        this(client::locks, prefix);
    }

    /** For another lease or another group. The caller closes {@code locks}. */
    public ConcordatLockRegistry(LockClient locks, String prefix) {
        this(() -> locks, prefix);
    }

    private ConcordatLockRegistry(Supplier<LockClient> client, String prefix) {
        this.locks = new ReentrantLocks(client);
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    /**
     * Returns the lock without acquiring it. All objects for one key are the same lock.
     *
     * @param lockKey a string, a {@code UUID}, a number or an enum constant
     */
    @Override
    public Lock obtain(Object lockKey) {
        return DistributedLocks.adapt(locks.named(name(lockKey)));
    }

    /** Does nothing, because the registry keeps nothing for locks that are not held. */
    @Override
    public void expireUnusedOlderThan(long age) {}

    /**
     * Keeps the lock until it is unlocked, even if it was acquired with a time to live.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock, or has lost it
     */
    @Override
    public void renewLock(Object lockKey) {
        locks.renew(name(lockKey), null);
    }

    /** As {@link #renewLock(Object)}, but the lock is lost after {@code ttl}. Spring Integration 7 declares it. */
    public void renewLock(Object lockKey, Duration ttl) {
        locks.renew(name(lockKey), Objects.requireNonNull(ttl, "ttl"));
    }

    /** Makes the registry renew even those locks that get a time to live. It needs no thread of the scheduler. */
    @Override
    public void setRenewalTaskScheduler(TaskScheduler scheduler) {
        locks.ignoreTtl();
    }

    /**
     * The fence of the lock that the calling thread has acquired: a number that is greater for every later grant.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock, or has unlocked it
     */
    public long fence(Object lockKey) {
        return locks.fence(name(lockKey));
    }

    /** The text of other objects may differ between processes, which would then not exclude each other. */
    private String name(Object key) {
        Objects.requireNonNull(key, "lockKey");
        if (key instanceof Enum<?> constant) {
            return prefix + constant.name();
        }
        if (key instanceof CharSequence || key instanceof UUID || key instanceof Number) {
            return prefix + key;
        }
        throw new IllegalArgumentException("the key of a lock must be a string, a UUID, a number or an enum constant,"
                + " not a " + key.getClass().getName());
    }
}
