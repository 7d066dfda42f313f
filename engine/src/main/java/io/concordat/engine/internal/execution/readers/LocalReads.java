package io.concordat.engine.internal.execution.readers;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.CallFuture;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The queries of a program to its own member. Each runs as a task of the applying loop, so it never sees a part of a
 * batch, an installation or a repair. While that loop is idle, the caller's thread runs the task. Other reads wait
 * here, even from one epoch to the next. Thread-safe.
 */
public final class LocalReads {
    /** Longer than a time slice, so that only a slow query sends other readers to the loop's thread. */
    private static final long TURN_NANOS = 20_000_000;

    private final Loop applying;
    private final Loop timers;
    private final Clock clock;
    /** Readers take turns. Otherwise each would find the loop busy with another reader, and wake its thread. */
    private final ReentrantLock turn = new ReentrantLock();

    /** Null before the first state and between epochs. */
    private volatile @Nullable State state;

    private volatile Limits limits;
    private volatile long reached = -1;
    private volatile Outcome.@Nullable Refused stopped;

    // Guarded by this. A read whose query runs has left byPosition, but keeps its deadline.
    private final TreeSet<Read> byPosition =
            new TreeSet<>(Comparator.comparingLong(Read::position).thenComparingLong(Read::number));
    private final TreeSet<Read> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Read::deadline).thenComparingLong(Read::number));
    private long lastNumber;
    private long waitingBytes;
    private boolean scheduled;
    private Loop.@Nullable Timer timer;
    private long timerAt;

    /** The state of one epoch. Called on the applying loop. */
    public interface State {
        /** Whether a thread that the program may interrupt can run a query. */
        boolean toleratesInterrupts();

        Outcome answer(Bytes query);
    }

    private record Read(
            long number, Bytes query, long position, long deadline, CallFuture<Outcome> result, Executor callbacks) {}

    /** {@code timers} must not call the state machine, so that deadlines hold while it blocks. */
    public LocalReads(Loop applying, Loop timers, Clock clock, Limits limits) {
        this.applying = applying;
        this.timers = timers;
        this.clock = clock;
        this.limits = limits;
    }

    /** Answers from a state at {@code position} or later. {@code callbacks} completes a read that had to wait. */
    public CompletableFuture<Outcome> query(Bytes query, long position, long timeoutNanos, Executor callbacks) {
        if (query.length() > limits.pendingBytes()) {
            // It could never wait, so BUSY would invite retries that cannot succeed.
            return CompletableFuture.completedFuture(new Outcome.Refused(
                    ErrorCode.MALFORMED.name(),
                    "a query of " + query.length() + " bytes is too long; limits.pending-bytes allows "
                            + limits.pendingBytes()));
        }
        long deadline = clock.monotonicNanos() + timeoutNanos;
        CompletableFuture<Outcome> atOnce = new CompletableFuture<>();
        if (stopped == null && takeTurn(timeoutNanos)) {
            try {
                applying.tryHere(() -> {
                    State now = state;
                    if (now != null && hasReached(position) && now.toleratesInterrupts()) {
                        atOnce.complete(now.answer(query));
                    }
                });
            } finally {
                turn.unlock();
            }
        }
        return atOnce.isDone() ? atOnce : enqueue(query, position, deadline, callbacks);
    }

    private boolean hasReached(long position) {
        return reached >= position;
    }

    private boolean takeTurn(long timeoutNanos) {
        try {
            return turn.tryLock(Math.min(TURN_NANOS, timeoutNanos), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized CompletableFuture<Outcome> enqueue(
            Bytes query, long position, long deadline, Executor callbacks) {
        Outcome refusal = stopped;
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (!hasRoom(query)) {
            // Callers may have cancelled some.
            byDeadline.stream().filter(read -> read.result.isDone()).toList().forEach(this::remove);
        }
        if (!hasRoom(query)) {
            return CompletableFuture.completedFuture(new Outcome.Refused(
                    ErrorCode.BUSY.name(),
                    "too many reads wait for this member; see limits.pending-reads and limits.pending-bytes"));
        }
        Read read = new Read(++lastNumber, query, position, deadline, new CallFuture<>(), callbacks);
        byPosition.add(read);
        byDeadline.add(read);
        waitingBytes += query.length();
        watchDeadlines();
        scheduleDue();
        return read.result;
    }

    private boolean hasRoom(Bytes query) {
        return byDeadline.size() < limits.pendingReads() && waitingBytes + query.length() <= limits.pendingBytes();
    }

    /** An epoch begins with the state at {@code index}. The earlier state is detached by then. */
    public void attach(State next, long index, Limits ofEpoch) {
        state = next;
        limits = ofEpoch;
        reached(index);
    }

    /** On the applying loop. */
    public void detach() {
        state = null;
        reached = -1;
    }

    /** On the applying loop. */
    public void reached(long index) {
        reached = index;
        scheduleDue();
    }

    private boolean anyDue() {
        return !byPosition.isEmpty() && hasReached(byPosition.first().position);
    }

    /** Queries get tasks of their own, because a network thread may be executing the batch. */
    private synchronized void scheduleDue() {
        if (!scheduled && anyDue()) {
            scheduled = true;
            applying.execute(this::answerNext);
        }
    }

    /** One read for each task, so that readers cannot hold up commands. */
    private void answerNext() {
        State now;
        Read read;
        synchronized (this) {
            now = state;
            scheduled = false;
            if (now == null || !anyDue()) {
                return;
            }
            read = byPosition.pollFirst();
        }
        finish(read, now.answer(read.query));
        scheduleDue();
    }

    /** One timer serves all reads, because each new timer wakes a thread. */
    private void watchDeadlines() {
        if (!byDeadline.isEmpty() && (timer == null || byDeadline.first().deadline < timerAt)) {
            if (timer != null) {
                timer.cancel();
            }
            timerAt = byDeadline.first().deadline;
            timer = timers.schedule(Math.max(0, timerAt - clock.monotonicNanos()), this::expire);
        }
    }

    private void expire() {
        long now = clock.monotonicNanos();
        List<Read> late;
        synchronized (this) {
            late = byDeadline.stream().takeWhile(read -> read.deadline <= now).toList();
            late.forEach(this::remove);
            timer = null;
            watchDeadlines();
        }
        late.forEach(read -> deliver(read, notReady(whyLate(read))));
    }

    private String whyLate(Read read) {
        long index = reached;
        if (index < 0) {
            return "this member did not get the state of its group in time";
        }
        return index >= read.position
                ? "the state machine of this member did not answer in time; it is slow, or busy catching up"
                : "this member did not reach position " + read.position + " in time, only " + index
                        + "; it is behind, or the position belongs to another group";
    }

    /** Refuses all waiting and later reads. */
    public void stop(String reason) {
        stop(notReady(reason));
    }

    public void stop(Outcome.Refused refusal) {
        List<Read> left;
        synchronized (this) {
            stopped = stopped == null ? refusal : stopped;
            left = List.copyOf(byDeadline);
        }
        left.forEach(read -> finish(read, refusal));
    }

    public static Outcome.Refused notReady(String why) {
        return new Outcome.Refused(ErrorCode.NOT_READY.name(), why);
    }

    private void finish(Read read, Outcome outcome) {
        if (remove(read)) {
            deliver(read, outcome);
        }
    }

    private synchronized boolean remove(Read read) {
        byPosition.remove(read);
        boolean waited = byDeadline.remove(read);
        waitingBytes -= waited ? read.query.length() : 0;
        return waited;
    }

    private static void deliver(Read read, Outcome outcome) {
        Runnable completion = () -> read.result.complete(outcome);
        if (!CallFuture.handToWaiter(read.result, completion)) {
            read.callbacks.execute(completion);
        }
    }
}
