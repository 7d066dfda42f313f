package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.pacing.internal.Overlap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the view that a linearizable read must see. A read never joins a running query, which may have been answered
 * before the read began. The reads that wait share the next query. That begins when none runs, or as soon as
 * {@link Overlap} permits it. Thread-safe.
 */
final class ReadRounds<V> {
    private final Supplier<CompletableFuture<V>> query;
    private final LongSupplier clock;
    private final ObjLongConsumer<Runnable> timer;
    private final Overlap overlap = Overlap.ofReads();
    private final List<Round> running = new ArrayList<>();
    private Round next = new Round();
    private boolean timerIsSet;

    private final class Round {
        final CompletableFuture<V> view = new CompletableFuture<>();
        int reads;
        long beganAt;
    }

    /**
     * {@code query} asks the group, and completes with a view of this node that is at least as new as the answer.
     * {@code timer} runs a task after a number of nanoseconds.
     */
    ReadRounds(Supplier<CompletableFuture<V>> query, LongSupplier clock, ObjLongConsumer<Runnable> timer) {
        this.query = query;
        this.clock = clock;
        this.timer = timer;
    }

    /** The result is shared: do not complete or cancel it. */
    CompletableFuture<V> join() {
        Round joined;
        synchronized (this) {
            joined = next;
            joined.reads++;
        }
        startIfDue();
        return joined.view;
    }

    private void startIfDue() {
        Round round = takeIfDue();
        if (round != null) {
            Stages.whenDone(query.get(), (view, error) -> {
                end(round, error == null);
                startIfDue();
                Stages.complete(round.view, view, error);
            });
        }
    }

    private synchronized @Nullable Round takeIfDue() {
        if (next.reads == 0) {
            return null;
        }
        long now = clock.getAsLong();
        long dueAt = running.isEmpty() ? now : overlap.nextAt(now, running.size());
        if (now < dueAt) {
            if (dueAt != Long.MAX_VALUE && !timerIsSet) {
                timerIsSet = true;
                timer.accept(this::wakeUp, dueAt - now);
            }
            return null;
        }
        Round due = next;
        next = new Round();
        due.beganAt = now;
        running.add(due);
        overlap.beginGap(now);
        return due;
    }

    private void wakeUp() {
        synchronized (this) {
            timerIsSet = false;
        }
        startIfDue();
    }

    /** A refusal may come at once, and says nothing about the travel time. */
    private synchronized void end(Round round, boolean answered) {
        long reads = running.stream().mapToLong(each -> each.reads).sum();
        if (running.remove(round) && answered) {
            long now = clock.getAsLong();
            overlap.answered(now, now - round.beganAt, reads);
        }
    }

    /** Fails all reads that wait. */
    void abort() {
        List<Round> all;
        synchronized (this) {
            all = new ArrayList<>(running);
            all.add(next);
            running.clear();
            next = new Round();
        }
        all.forEach(round -> round.view.completeExceptionally(EtcdError.NO_LEADER.exception()));
    }
}
