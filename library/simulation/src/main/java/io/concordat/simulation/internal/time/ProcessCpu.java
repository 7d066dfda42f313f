package io.concordat.simulation.internal.time;

import java.util.concurrent.Executor;

/**
 * How the tasks of one process get their CPU. The executors of loops, pool and sockets are called at the start of an
 * event of that process, when a task is ready. The task then runs at once, or when a thread is free.
 */
public interface ProcessCpu {
    /** Work costs no time, so nothing waits. */
    ProcessCpu FREE = new ProcessCpu() {};

    /** What costs time besides the task itself. */
    enum Work {
        /** The check of a signature that is not cached. */
        CHECK,
        SIGNATURE,
        /** Sent, received or written to disk. */
        BYTE,
        /** In the state machine. */
        COMMAND
    }

    /** A thread with one queue. */
    default Executor newLoop() {
        return Runnable::run;
    }

    /** Several threads with one queue. */
    default Executor pool() {
        return Runnable::run;
    }

    /** Where work is free, enough for the engine to verify the frames of one peer in parallel. */
    default int poolThreads() {
        return 4;
    }

    /** One more queue of the I/O thread, which serves its queues in turn. */
    default Executor newSocket() {
        return Runnable::run;
    }

    /** Runs {@code task} on the I/O thread, after each socket has had its turn. It may be called within a task. */
    default void afterReading(Runnable task) {
        task.run();
    }

    /** Whether the running task is one of the I/O thread, behind which frames may wait. */
    default boolean isReading() {
        return false;
    }

    /** Takes effects of tasks. They leave in order, each when its task has paid for the work before it. */
    default Executor newOutbox() {
        return Runnable::run;
    }

    /** As an outbox that takes only this effect. */
    default void whenPaid(Runnable effect) {
        effect.run();
    }

    /** Adds to the cost of the running task. Outside a task, as while a process starts, work is free. */
    default void charge(Work work, long amount) {}

    /**
     * How far the I/O thread is ahead of virtual time. A task runs in an instant and is paid for afterwards, but the
     * engine limits inline work by the time that it has taken so far.
     */
    default long unpaidReadingNanos() {
        return 0;
    }
}
