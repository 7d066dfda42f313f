package io.concordat.services.lock;

import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * An exclusive lock as a Java lock. Its holds are kept by the client, so all objects for one name are the same lock.
 */
final class ThreadLock implements Lock {
    private final LockClient client;
    private final LockRequest request;
    /** The last acquisition comes first. Only its own thread uses an entry. */
    private final Map<Holder, Deque<HeldLock>> holds;

    record Holder(Thread thread, String name) {}

    ThreadLock(LockClient client, String name, Map<Holder, Deque<HeldLock>> holds) {
        this.client = client;
        this.request = LockRequest.exclusive(name);
        this.holds = holds;
    }

    @Override
    public void lock() {
        keep(client.acquireUninterruptibly(request));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        keep(client.acquireInterruptibly(request));
    }

    @Override
    public boolean tryLock() {
        try {
            keep(client.acquireUninterruptibly(request.within(Duration.ZERO)));
            return true;
        } catch (LockFailedException e) {
            throwUnlessBusy(e);
            return false;
        }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        try {
            keep(client.acquireInterruptibly(request.within(Duration.ofNanos(unit.toNanos(time)))));
            return true;
        } catch (LockFailedException e) {
            throwUnlessBusy(e);
            return false;
        }
    }

    /** A caller of {@code tryLock} backs off when it gets false, and so dissolves a cycle. */
    private static void throwUnlessBusy(LockFailedException e) {
        if (e.code() != ErrorCode.LOCK_BUSY && e.code() != ErrorCode.DEADLOCK) {
            throw e;
        }
    }

    private Holder holder() {
        return new Holder(Thread.currentThread(), request.name());
    }

    private void keep(HeldLock held) {
        holds.computeIfAbsent(holder(), holder -> new ArrayDeque<>()).push(held);
    }

    @Override
    public void unlock() {
        Deque<HeldLock> mine = holds.get(holder());
        if (mine == null) {
            throw new IllegalMonitorStateException("this thread does not hold " + request.name());
        }
        HeldLock held = mine.pop();
        if (mine.isEmpty()) {
            holds.remove(holder());
        }
        // A release without an answer is no loss: the lock was held until now.
        if (!held.release(true)) {
            throw new IllegalMonitorStateException(request.name() + " was lost before it was unlocked");
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock of a cluster has no conditions");
    }
}
