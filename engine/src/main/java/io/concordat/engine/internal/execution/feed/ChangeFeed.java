package io.concordat.engine.internal.execution.feed;

import io.concordat.api.Changes;
import io.concordat.api.Subscription;
import io.concordat.api.internal.GapHandling;
import io.concordat.api.internal.UnhandledGap;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.text.internal.Logs;
import io.concordat.text.internal.Thrown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the latest changes of one group in memory and hands them to listeners. Executing commands never waits for a
 * listener: one that falls behind the kept changes gets a gap. Thread-safe.
 */
public final class ChangeFeed {
    private static final Logger LOG = Logs.of(ChangeFeed.class);
    /** Short, so that no thread outlives a closed node. */
    private static final long IDLE_MILLIS = 100;

    private static final Duration LAST_CALLS = Duration.ofSeconds(1);

    /** Runs listeners of programs. They may block: each gets a thread while it has something to do. */
    public static final Executor LISTENERS = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_MILLIS, TimeUnit.MILLISECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "concordat-changes");
                thread.setDaemon(true);
                return thread;
            });

    /** Also the lock of all feeds that share it. */
    private final Memory memory;

    private final Executor listeners;
    private final KeptChanges kept = new KeptChanges();
    private final List<Delivery> subscriptions = new ArrayList<>();
    private final FeedWaiters remote = new FeedWaiters();
    private final UnconfirmedFailures failedCalls = new UnconfirmedFailures();
    private boolean suspended;
    private boolean held;
    private boolean removed;
    private @Nullable String abandoned;
    private boolean stopped;
    private long executed;
    private long repairedAt;
    private volatile boolean servesClients;

    /** A feed whose changes take about {@code mostBytes} of the heap. */
    public ChangeFeed(long mostBytes) {
        this(mostBytes, LISTENERS);
    }

    /** As above. Listeners are called on {@code listeners}, which must not run a task in the calling thread. */
    public ChangeFeed(long mostBytes, Executor listeners) {
        this(new Memory(mostBytes), listeners);
    }

    private ChangeFeed(Memory memory, Executor listeners) {
        this.listeners = listeners;
        this.memory = memory;
        synchronized (memory) {
            memory.feeds.add(this);
        }
    }

    /** A feed for another group, within the same bound. The feed that holds the most drops changes first. */
    public ChangeFeed sibling() {
        return new ChangeFeed(memory, listeners);
    }

    /** The state continues from {@code index}, after a start or from a snapshot. */
    public void restarted(long index) {
        restarted(index, index);
    }

    /** As above. Listeners that have had the batch {@code lastChange} have missed nothing. */
    public void restarted(long index, long lastChange) {
        synchronized (memory) {
            memory.free += kept.bytes();
            kept.restart(lastChange);
            passed(index);
            subscriptions.forEach(Delivery::wake);
        }
    }

    /** The state differs from that of a quorum: listeners get nothing until {@link #resume}. */
    public void suspend() {
        synchronized (memory) {
            suspended = true;
        }
    }

    /**
     * While {@code holds}, new changes may still turn out to be wrong, so they wait. They wait only while the feed has
     * room to spare, because a listener that keeps up must not get a gap from a long replay.
     */
    public void hold(boolean holds) {
        synchronized (memory) {
            held = holds;
            subscriptions.forEach(Delivery::wake);
        }
    }

    /** The state at {@code index} is right again. Every listener gets a gap, because it may have had wrong changes. */
    public void resume(long index) {
        synchronized (memory) {
            suspended = false;
            wasRepairedAt(index);
            subscriptions.forEach(each -> each.doubted = true);
            restarted(index);
        }
    }

    /**
     * Changes up to {@code index} may have come from a differing state, perhaps before this member was restarted. A
     * listener that continues after one of them gets a gap.
     */
    public void wasRepairedAt(long index) {
        synchronized (memory) {
            repairedAt = Math.max(repairedAt, index);
        }
    }

    /** A call of the machine has failed in the batch {@code index}, which is not yet {@linkplain #applied applied}. */
    public void callFailed(long index) {
        synchronized (memory) {
            failedCalls.add(index);
        }
    }

    /** Whether listeners wait for {@link #confirmed}. */
    public boolean awaitsQuorum() {
        synchronized (memory) {
            return failedCalls.exist() && !subscriptions.isEmpty();
        }
    }

    /** A quorum has had this member's state after the batch {@code index}. */
    public void confirmed(long index) {
        synchronized (memory) {
            if (failedCalls.exist()) {
                failedCalls.confirmed(index);
                subscriptions.forEach(Delivery::wake);
            }
        }
    }

    /** No executed batch after this index has had a change. */
    public long lastChange() {
        synchronized (memory) {
            return kept.newest();
        }
    }

    /** Passes the kept changes to {@code to} on this thread, after a gap for all earlier ones. */
    public void copyTo(Changes.Listener to) {
        long dropped;
        List<PackedChanges> batches;
        synchronized (memory) {
            dropped = kept.dropped();
            batches = kept.after(dropped, kept.size());
        }
        to.gap(dropped);
        for (PackedChanges batch : batches) {
            if (batch.withoutCommand()) {
                to.changedWithoutCommand(batch.index());
            }
            to.applied(batch.unpack().changes());
        }
    }

    /** Whether a client has asked for changes since this member has started. */
    public boolean servesClients() {
        return servesClients;
    }

    public void applied(Changes changes) {
        applied(changes, false);
    }

    /** {@code withoutCommand}: see {@link Changes.Listener#changedWithoutCommand}. */
    public void applied(Changes changes, boolean withoutCommand) {
        PackedChanges batch = new PackedChanges(changes, withoutCommand);
        synchronized (memory) {
            if (removed) {
                return;
            }
            memory.free -= kept.add(batch);
            held &= memory.free > kept.bytes();
            while (memory.free < 0) {
                ChangeFeed largest = largestThatMayDrop();
                if (largest == null) {
                    break;
                }
                memory.free += largest.kept.dropOldest();
            }
            passed(changes.index());
            subscriptions.forEach(Delivery::wake);
        }
    }

    /** The group has executed the batch {@code index}. Its changes, if it had any, were passed to {@link #applied}. */
    public void passed(long index) {
        synchronized (memory) {
            executed = index;
            remote.reached(index);
        }
    }

    /** Runs {@code wake}, which must not block, once {@code index} is executed. The result ends the wait. */
    public Runnable whenExecuted(long index, Runnable wake) {
        servesClients = true;
        synchronized (memory) {
            FeedWaiters.Waiter waiter = remote.add(index, wake);
            remote.reached(executed);
            return () -> {
                synchronized (memory) {
                    remote.remove(waiter);
                }
            };
        }
    }

    /** What is kept from the batch {@code index} on. Null while the state differs from that of a quorum. */
    @Nullable
    public FeedExtract extract(long index) {
        synchronized (memory) {
            if (suspended || held) {
                return null;
            }
            long dropped = kept.dropped();
            return new FeedExtract(
                    dropped,
                    executed,
                    repairedAt,
                    dropped < index ? kept.after(index - 1, FeedExtract.MOST_BATCHES) : List.of());
        }
    }

    /** The newest batch of a group stays until its listeners have it: a large batch alone must not cause a gap. */
    private @Nullable ChangeFeed largestThatMayDrop() {
        ChangeFeed largest = null;
        for (ChangeFeed feed : memory.feeds) {
            if (feed.kept.bytes() > (largest == null ? 0 : largest.kept.bytes())
                    && (feed.kept.size() > 1
                            || (feed != this && feed.subscriptions.stream().noneMatch(Delivery::lacksChanges)))) {
                largest = feed;
            }
        }
        return largest;
    }

    /** Delivers all changes after {@code index}, the stored ones first, until the returned handle is closed. */
    public Subscription listen(long index, Changes.Listener listener) {
        Delivery subscription = new Delivery(Math.max(0, index), Objects.requireNonNull(listener, "listener"));
        synchronized (memory) {
            if (removed) {
                throw new IllegalArgumentException(RemovedGroup.message(""));
            }
            subscription.doubted = index > 0 && index <= repairedAt;
            subscriptions.add(subscription);
            if (abandoned != null || stopped) {
                subscription.end(abandoned == null ? null : new IllegalStateException(abandoned));
            }
            subscription.wake();
        }
        return subscription;
    }

    /** The group was removed: its changes are dropped, and its listeners get no further call. */
    public void removed(String group) {
        synchronized (memory) {
            endAll(RemovedGroup.message(group));
            memory.feeds.remove(this);
            restarted(Long.MAX_VALUE);
            removed = true;
        }
    }

    /** No further change will come, although the group goes on, so the listeners end with {@code reason}. */
    public void abandon(String reason) {
        synchronized (memory) {
            abandoned = reason;
            endAll(reason);
        }
    }

    private void endAll(String reason) {
        List.copyOf(subscriptions).forEach(each -> each.end(new IllegalStateException(reason)));
    }

    /**
     * The node has stopped. The listeners of this feed and its siblings get a second for the remaining changes; then
     * they are interrupted and get no more. A listener may call it.
     */
    public void endListeners() {
        List<Delivery> all;
        CountDownLatch idle;
        synchronized (memory) {
            all = memory.feeds.stream()
                    .flatMap(feed -> feed.subscriptions.stream())
                    .toList();
            List<Delivery> busy = all.stream().filter(Delivery::runsElsewhere).toList();
            idle = new CountDownLatch(busy.size());
            busy.forEach(each -> each.whenIdle = idle::countDown);
        }
        Uninterruptibly.await(LAST_CALLS, idle::await);
        synchronized (memory) {
            memory.feeds.forEach(feed -> feed.stopped = true);
            all.forEach(Delivery::interrupt);
        }
    }

    private static final class Memory {
        private final List<ChangeFeed> feeds = new ArrayList<>();
        private long free;

        Memory(long free) {
            this.free = free;
        }
    }

    private final class Delivery implements Subscription {
        private final Changes.Listener listener;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        /** Counts down before {@link #ended} runs its callbacks, which may block. */
        private final CountDownLatch lastCall = new CountDownLatch(1);

        private @Nullable RuntimeException endedBy;
        private long delivered;
        /** Whether the listener may have had changes of a differing state, and no gap since. */
        private boolean doubted;

        private long failures;
        /** Not 0 while the last call of {@code gap} has failed. */
        private long gapPauseNanos;

        private long gapAgainAtNanos;
        private boolean running;
        private boolean closed;
        private @Nullable Thread caller;
        private Runnable whenIdle = () -> {};

        Delivery(long after, Changes.Listener listener) {
            this.delivered = after;
            this.listener = listener;
        }

        /** Called with the lock. */
        void wake() {
            if (!running && (closed || behind())) {
                running = true;
                listeners.execute(this::deliver);
            } else if (gapPauseNanos > 0 && closed) {
                LockSupport.unpark(caller);
            }
        }

        private boolean runsElsewhere() {
            return running && !Thread.currentThread().equals(caller);
        }

        private void interrupt() {
            end(null);
            if (caller != null && runsElsewhere()) {
                caller.interrupt();
            }
        }

        private boolean lacksChanges() {
            return !closed && !suspended && !held && (doubted || delivered < kept.newest());
        }

        private boolean behind() {
            return lacksChanges()
                    && (hasGap() || !failedCalls.holdBack(kept.after(delivered).index()));
        }

        private boolean hasGap() {
            return doubted || delivered < kept.dropped();
        }

        private void deliver() {
            for (Runnable step = next(); step != null; step = next()) {
                step.run();
            }
            RuntimeException cause;
            synchronized (memory) {
                if (!closed || caller != null) {
                    return;
                }
                cause = endedBy;
            }
            lastCall.countDown();
            if (cause == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(cause);
            }
        }

        private @Nullable Runnable next() {
            synchronized (memory) {
                if (gapPauseNanos > 0 && !closed) {
                    long left = gapAgainAtNanos - System.nanoTime();
                    return left <= 0 ? () -> gap(null) : () -> call(() -> LockSupport.parkNanos(left));
                }
                if (!behind()) {
                    running = false;
                    caller = null;
                    whenIdle.run();
                    return null;
                }
                caller = Thread.currentThread();
                if (hasGap()) {
                    doubted = false;
                    delivered = Math.max(delivered, kept.dropped());
                    return () -> gap(null);
                }
                PackedChanges packed = kept.after(delivered);
                delivered = packed.index();
                return () -> apply(packed);
            }
        }

        private void apply(PackedChanges packed) {
            Throwable thrown = call(() -> {
                if (packed.withoutCommand()) {
                    try {
                        listener.changedWithoutCommand(packed.index());
                    } catch (UnhandledGap e) {
                        end(UnhandledGap.withoutCommand(packed.index()));
                    }
                }
                if (!packed.withoutCommand() || isOpen()) {
                    listener.applied(packed.unpack().changes());
                }
            });
            if (thrown != null && isOpen()) {
                gap(thrown);
            }
        }

        private boolean isOpen() {
            synchronized (memory) {
                return !closed;
            }
        }

        private void gap(@Nullable Throwable thrown) {
            // A reload fails while there is no quorum, as after a restart. The copy would then stay incomplete.
            Throwable ofReload = call(() -> {
                try {
                    listener.gap(delivered);
                } catch (UnhandledGap e) {
                    end(UnhandledGap.at(delivered, thrown));
                }
            });
            synchronized (memory) {
                gapPauseNanos = ofReload == null ? 0 : GapHandling.pauseAfter(gapPauseNanos);
                gapAgainAtNanos = System.nanoTime() + gapPauseNanos;
            }
        }

        /** Returns what the method has thrown. */
        private @Nullable Throwable call(Runnable method) {
            try {
                method.run();
                return null;
            } catch (Throwable e) {
                if (Long.bitCount(++failures) == 1) {
                    LOG.warn(
                            "A listener for changes has failed at index {} ({} times in all). That counts as a gap.",
                            delivered,
                            failures,
                            Thrown.printable(e));
                }
                return e;
            } finally {
                // A flag that one call leaves would fail the next one.
                Thread.interrupted();
            }
        }

        /** {@code cause} is null for an orderly end. */
        private void end(@Nullable RuntimeException cause) {
            synchronized (memory) {
                if (closed) {
                    return;
                }
                closed = true;
                endedBy = cause;
                subscriptions.remove(this);
                wake();
            }
            if (cause != null) {
                LOG.error("The listener {} has ended: {}", listener.getClass().getName(), cause.getMessage());
            }
        }

        @Override
        public CompletableFuture<Void> ended() {
            return ended.copy();
        }

        @Override
        public void close() {
            boolean inCall;
            synchronized (memory) {
                end(null);
                inCall = caller != null && runsElsewhere();
            }
            if (inCall) {
                Uninterruptibly.await(LAST_CALLS, lastCall::await);
            }
        }
    }
}
