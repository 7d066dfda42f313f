package io.concordat.spring.internal.locks;

import java.time.Duration;
import java.util.concurrent.locks.Lock;

/** The methods of {@code DistributedLock}, which Spring Integration has only from version 7 on. */
public interface LockWithTtl extends Lock {
    /** As {@link #lock()}, but the lock is lost after {@code ttl} unless it is renewed. */
    void lock(Duration ttl);

    boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException;
}
