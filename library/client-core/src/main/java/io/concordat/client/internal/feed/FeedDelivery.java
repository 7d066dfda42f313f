package io.concordat.client.internal.feed;

import io.concordat.api.Changes;
import io.concordat.api.Subscription;
import io.concordat.api.internal.GapHandling;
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
import java.util.ArrayList;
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
    private List<Runnable> waiting = new ArrayList<>();
    private long bufferedBytes;
    private long newestIndex;
    private long gapPauseNanos;
    private boolean running;
    private long failures; // under calling

    /** {@code changed} runs on the loop when there is room again, and when the subscription has ended. */
    FeedDelivery(ClientContext context, String group, Changes.Listener listener, Runnable changed) {
        this.context = context;
        this.group = group;
        this.listener = listener;
        this.changed = changed;
        this.repeatGap = new WakeUp(context.loop, context.clock, () -> {
            queueGap(newestIndex);
            handOver();
        });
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
            bufferedBytes += unfinished.stream().mapToLong(FeedPiece::weight).sum();
            newestIndex = index;
            unfinished.clear();
            waiting.add(() -> applied(batch));
        } catch (MalformedException e) {
            gap(index);
        }
    }

    void gap(long index) {
        unfinished.clear();
        newestIndex = index;
        queueGap(index);
    }

    private void queueGap(long index) {
        bufferedBytes += GAP_BYTES;
        waiting.add(() -> missing(index));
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
        } else if (!waiting.isEmpty()) {
            List<Runnable> calls = waiting;
            long bytes = bufferedBytes;
            waiting = new ArrayList<>();
            running = true;
            context.deliver(() -> {
                calls.forEach(Runnable::run);
                context.loop.execute(() -> {
                    running = false;
                    bufferedBytes -= bytes;
                    changed.run();
                });
            });
        }
    }

    // These three run on the executor for callbacks.

    private void applied(FeedBatch batch) {
        long index = batch.changes().index();
        if (batch.withoutCommand()) {
            call(index, () -> listener.changedWithoutCommand(index));
        }
        call(index, () -> listener.applied(batch.changes()));
    }

    private void missing(long index) {
        if (!GapHandling.isOverriddenBy(listener)) {
            end(new IllegalStateException("the members no longer keep the changes up to index " + index
                    + ", and the listener does not override gap(). Override it to reload your data and continue"));
            return;
        }
        // A reload fails while there is no quorum. The listener's copy would then stay incomplete.
        boolean reloaded = call(index, () -> listener.gap(index));
        context.loop.execute(() -> {
            repeatGap.cancel();
            gapPauseNanos = reloaded ? 0 : GapHandling.pauseAfter(gapPauseNanos);
            if (!reloaded) {
                repeatGap.by(context.now() + gapPauseNanos);
            }
        });
    }

    /** Returns false if the method has thrown. */
    private boolean call(long index, Runnable method) {
        calling.lock();
        try {
            if (!isOver()) {
                method.run();
            }
            return true;
        } catch (UnusableChanges e) {
            end(e.reason());
            return true;
        } catch (Throwable e) {
            if (Long.bitCount(++failures) == 1) {
                LOG.warn(
                        "A listener for changes of group {} has failed at index {} ({} times in all). The next changes"
                                + " follow.",
                        group,
                        index,
                        failures,
                        e);
            }
            return false;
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
