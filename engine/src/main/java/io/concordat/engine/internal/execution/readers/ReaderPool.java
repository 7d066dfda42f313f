package io.concordat.engine.internal.execution.readers;

import io.concordat.engine.internal.execution.ReaderSource;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The threads of all readers of a node. It has none before its first job. Queries and rehearsals have separate shares,
 * so neither can crowd out the other. Thread-safe.
 *
 * <p>One thread at a time is called, and calls the next as it begins its job. Behind a quick job that call is put off,
 * because waking a thread costs more than a query from the cache.
 */
public final class ReaderPool {
    // The threads mostly wait for the disk, so their number does not follow the cores.
    private static final int REHEARSAL_THREADS = 48;

    private static final long WATCH_NANOS = 500_000_000;
    private static final long BEHIND_QUICK_NANOS = 2_000_000;

    private final HostRuntime runtime;
    private final ReaderQueue queries;
    private final ReaderQueue rehearsals = new ReaderQueue(REHEARSAL_THREADS);
    private @Nullable Loop timers;
    private @Nullable Executor threads;

    /** The job that began last, while it runs. */
    private @Nullable ReaderJob newest;

    private boolean called;
    private boolean callsLater;
    private boolean watching;

    public ReaderPool(HostRuntime runtime, int queryThreads) {
        this.queries = new ReaderQueue(queryThreads);
        this.runtime = runtime;
    }

    public GroupReaders open(ReaderSource source) {
        return new GroupReaders(source, runtime.clock(), this::timers);
    }

    /** Ends the group's present jobs, without waiting for their threads. */
    public void cancel(GroupReaders group) {
        jobs().stream().filter(job -> job.readers.equals(group)).forEach(job -> job.end(ReaderJob.End.CANCELLED));
    }

    /** As {@link #cancel}, for its later jobs too. */
    public void close(GroupReaders group) {
        group.close();
        cancel(group);
    }

    /** Ends the jobs that their next read would end, so that their views are free at once. */
    public void endDue() {
        long now = runtime.clock().monotonicNanos();
        jobs().forEach(job -> job.endIfDue(now));
    }

    /** Runs {@code becomesLong} and returns true, unless enough long jobs are running. */
    synchronized boolean admitAsLong(ReaderJob job, Runnable becomesLong) {
        boolean room = queueOf(job).hasRoomAsLong(job);
        if (room) {
            becomesLong.run();
        }
        return room;
    }

    public void submit(List<? extends ReaderJob> jobs) {
        synchronized (this) {
            jobs.forEach(job -> queueOf(job).add(job));
            if (!watching) {
                watching = true;
                timers().schedule(WATCH_NANOS, this::watch);
            }
        }
        callThread();
    }

    private ReaderQueue queueOf(ReaderJob job) {
        return job.isQuery() ? queries : rehearsals;
    }

    private void callThread() {
        if (needsThread()) {
            try {
                threads().execute(this::work);
            } catch (RejectedExecutionException | OutOfMemoryError noThread) {
                // The node is closed, or the watch tries again.
                callEnded();
            }
        }
    }

    private synchronized boolean needsThread() {
        if (called || (rehearsals.peek() == null && queries.peek() == null)) {
            return false;
        }
        called = newest == null || !newest.isQuick();
        if (!called && !callsLater) {
            callsLater = true;
            timers().schedule(BEHIND_QUICK_NANOS, this::callAnyway);
        }
        return called;
    }

    private void callAnyway() {
        synchronized (this) {
            callsLater = false;
            newest = null;
        }
        callThread();
    }

    private synchronized void callEnded() {
        called = false;
    }

    private void work() {
        callEnded();
        for (ReaderJob job = next(null); job != null; job = next(job)) {
            callThread();
            job.run();
        }
    }

    private synchronized @Nullable ReaderJob next(@Nullable ReaderJob done) {
        if (done != null) {
            queueOf(done).returned(done);
        }
        // The kinds take turns, for when the cores allow only a few threads to run.
        boolean queryFirst = done != null && !done.isQuery();
        ReaderJob preferred = (queryFirst ? queries : rehearsals).begin();
        newest = preferred != null ? preferred : (queryFirst ? rehearsals : queries).begin();
        return newest;
    }

    private void watch() {
        jobs().forEach(job -> job.watch(WATCH_NANOS));
        callThread();
        synchronized (this) {
            watching = !jobs().isEmpty();
            if (watching) {
                timers().schedule(WATCH_NANOS, this::watch);
            }
        }
    }

    private synchronized List<ReaderJob> jobs() {
        return Stream.concat(queries.all(), rehearsals.all()).toList();
    }

    private synchronized Loop timers() {
        if (timers == null) {
            timers = runtime.newLoop("readers-watch");
        }
        return timers;
    }

    private synchronized Executor threads() {
        if (threads == null) {
            threads = runtime.newDetachedPool("reader");
        }
        return threads;
    }
}
