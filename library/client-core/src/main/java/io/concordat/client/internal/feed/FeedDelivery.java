package io.concordat.client.internal.feed;

import io.concordat.api.Changes;
import io.concordat.api.Subscription;
import io.concordat.api.internal.GapHandling;
import io.concordat.api.internal.UnhandledGap;
import io.concordat.api.internal.UnusableChanges;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.feed.internal.FeedBatch;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Joins pieces to batches and calls a listener with them, one call at a time, on the client's executor for callbacks.
 * Confined to the client's loop, except for the methods of {@link Subscription} and {@link #end}.
 */
final class FeedDelivery implements Subscription {
    private static final Logger LOG = Logs.of(FeedDelivery.class);
    /** No more is fetched while so much waits for the listener. One batch may exceed it. */
    private static final long BUFFER_BYTES = 1 << 20;

    private static final int GAP_BYTES = 64;
    private static final Duration LAST_CALL = Duration.ofSeconds(1);

    private final ClientContext context;
    private final String group;
    private final Changes.Listener listener;
    private final Runnable changed;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Set once, with the failure if there is one. */
    private final AtomicReference<@Nullable Optional<RuntimeException>> ending = new AtomicReference<>();
    /** Held during each call of the listener. */
    private final ReentrantLock calling = new ReentrantLock();

    private final List<FeedPiece> unfinished = new ArrayList<>();
    private final WakeUp repeatGap;
    private Deque<Step> waiting = new ArrayDeque<>();
    private long bufferedBytes;
    private long gapPauseNanos;
    private long gapAgainAt = Long.MIN_VALUE;
    private boolean running;
    private long failures; // under calling

    /** A batch, or without one, a gap. */
    private record Step(long index, @Nullable FeedBatch batch, long bytes) {}

    /** {@code changed} runs on the loop when there is room again, and when the subscription has ended. */
    FeedDelivery(ClientContext context, String group, Changes.Listener listener, Runnable changed) {
        this.context = context;
        this.group = group;
        this.listener = listener;
        this.changed = changed;
        this.repeatGap = new WakeUp(context.loop, context.clock, this::handOver);
    }

    boolean hasRoom() {
        return bufferedBytes < BUFFER_BYTES;
    }

    boolean isOver() {
        return ending.get() != null;
    }

    void add(FeedPiece piece) {
        long index = piece.position().index();
        // Pieces fail to fit together only if they came from members whose states differ.
        if (!unfinished.isEmpty() && unfinished.get(0).position().index() != index) {
            gap(index - 1);
        }
        unfinished.add(piece);
        if (!piece.last()) {
            return;
        }
        try {
            if (unfinished.size() != piece.position().piece() + 1) {
                throw new MalformedException("pieces are missing");
            }
            FeedBatch batch = FeedBatch.decode(
                    index,
                    Bytes.concat(unfinished.stream().map(FeedPiece::bytes).toArray(Bytes[]::new)));
            queue(new Step(
                    index,
                    batch,
                    unfinished.stream().mapToLong(FeedPiece::weight).sum()));
        } catch (MalformedException e) {
            gap(index);
        }
    }

    void gap(long index) {
        queue(new Step(index, null, GAP_BYTES));
    }

    private void queue(Step step) {
        unfinished.clear();
        bufferedBytes += step.bytes;
        waiting.add(step);
    }

    /** Passes what waits to the listener, unless it is still busy with earlier changes. */
    void handOver() {
        if (running) {
            return;
        }
        Optional<RuntimeException> over = ending.get();
        if (over != null) {
            // Nothing runs after this.
            running = true;
            waiting.clear();
            repeatGap.cancel();
            context.deliver(() -> over.ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null)));
        } else if (context.now() < gapAgainAt) {
            repeatGap.by(gapAgainAt);
        } else if (!waiting.isEmpty()) {
            Deque<Step> steps = waiting;
            waiting = new ArrayDeque<>();
            running = true;
            context.deliver(() -> {
                long bytes = take(steps);
                context.loop.execute(() -> taken(steps, bytes));
            });
        }
    }

    private void taken(Deque<Step> left, long bytes) {
        running = false;
        bufferedBytes -= bytes;
        gapPauseNanos = bytes > 0 ? 0 : gapPauseNanos;
        if (!left.isEmpty()) {
            left.addAll(waiting);
            waiting = left;
            gapPauseNanos = GapHandling.pauseAfter(gapPauseNanos);
            gapAgainAt = context.now() + gapPauseNanos;
        }
        changed.run();
    }

    // These four run on the executor for callbacks.

    /**
     * Returns the bytes of the finished steps. It stops at a gap whose reload fails, as it does without a quorum, and
     * leaves that gap at the head.
     */
    private long take(Deque<Step> steps) {
        long bytes = 0;
        while (!steps.isEmpty()) {
            Step step = steps.removeFirst();
            FeedBatch batch = step.batch;
            Throwable failure = batch == null ? null : call(step.index, () -> apply(batch));
            if ((batch == null || failure != null) && !reload(step.index, failure)) {
                steps.addFirst(new Step(step.index, null, step.bytes));
                break;
            }
            bytes += step.bytes;
        }
        return bytes;
    }

    private void apply(FeedBatch batch) {
        if (batch.withoutCommand()) {
            long index = batch.changes().index();
            try {
                listener.changedWithoutCommand(index);
            } catch (UnhandledGap e) {
                end(UnhandledGap.withoutCommand(index));
            }
        }
        if (!isOver()) {
            listener.applied(batch.changes());
        }
    }

    /** Returns false if it must be tried again. Without a {@code failure} of the listener, the members made the gap. */
    private boolean reload(long index, @Nullable Throwable failure) {
        Runnable gap = () -> {
            try {
                listener.gap(index);
            } catch (UnhandledGap e) {
                end(UnhandledGap.at(index, failure));
            }
        };
        return call(index, gap) == null;
    }

    /** Returns what the listener has thrown. */
    private @Nullable Throwable call(long index, Runnable method) {
        calling.lock();
        try {
            if (!isOver()) {
                method.run();
            }
            return null;
        } catch (UnusableChanges e) {
            end(e.reason());
            return null;
        } catch (Throwable e) {
            if (Long.bitCount(++failures) == 1) {
                LOG.warn(
                        "A listener for changes of group {} has failed at index {} ({} times in all). That counts as a"
                                + " gap.",
                        group,
                        index,
                        failures,
                        e);
            }
            return e;
        } finally {
            calling.unlock();
            // A flag that one call leaves would fail the next one.
            Thread.interrupted();
        }
    }

    /** Any thread; never blocks. {@code failure} is null for an orderly end. */
    void end(@Nullable RuntimeException failure) {
        if (ending.compareAndSet(null, Optional.ofNullable(failure))) {
            if (failure != null) {
                LOG.error("A listener for changes of group {} has ended: {}", group, failure.getMessage());
            }
            context.loop.execute(changed);
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        end(null);
        if (Uninterruptibly.await(LAST_CALL, calling::tryLock)) {
            calling.unlock();
        }
    }
}
