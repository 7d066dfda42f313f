package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.StoreView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The newest view of the store at this node, and those who wait for a later one. Thread-safe. */
public final class AppliedViews {
    private static final long WAIT_NANOS = 5_000_000_000L;

    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private volatile @Nullable StoreView newest;
    private volatile Runnable listener = () -> {};

    private volatile long written;
    private volatile long fillsAt;

    private record Waiter(long index, long deadline, Executor executor, CompletableFuture<StoreView> view) {}

    /** Called on the applying thread, so all further work is handed on. */
    public void publish(StoreView view) {
        List<Waiter> served = new ArrayList<>(0);
        synchronized (this) {
            StoreView known = newest;
            if (known != null && known.index() > view.index()) {
                return;
            }
            written += Math.max(
                    0,
                    view.figures().bytes()
                            - (known == null ? 0 : known.figures().bytes()));
            fillsAt = written + Math.max(0, view.figures().room());
            newest = view;
            while (!waiters.isEmpty() && waiters.element().index() <= view.index()) {
                served.add(waiters.remove());
            }
        }
        served.forEach(waiter -> waiter.executor().execute(() -> waiter.view().complete(view)));
        listener.run();
    }

    /** {@code next} runs on the applying thread after each view, in place of the last listener. */
    public void onChange(Runnable next) {
        listener = next;
    }

    /** By how many bytes the store has grown in all, without what was cleared. */
    public long written() {
        return written;
    }

    /**
     * An old view keeps alive what the store has cleared since. The newest view and all later ones together fit the
     * quota until {@link #written} reaches this number.
     */
    public long fillsAt() {
        return fillsAt;
    }

    /** Throws before the first view. */
    public StoreView newest() {
        StoreView view = newest;
        if (view == null) {
            throw EtcdError.NO_LEADER.exception();
        }
        return view;
    }

    /** A view that contains the batch {@code index}. If it is not there yet, {@code executor} completes the result. */
    CompletableFuture<StoreView> reaching(long index, Executor executor) {
        synchronized (this) {
            StoreView view = newest;
            if (view != null && view.index() >= index) {
                return CompletableFuture.completedFuture(view);
            }
            Waiter waiter = new Waiter(index, System.nanoTime() + WAIT_NANOS, executor, new CompletableFuture<>());
            waiters.add(waiter);
            return waiter.view();
        }
    }

    void failOverdue(long now) {
        List<Waiter> overdue = new ArrayList<>(0);
        synchronized (this) {
            waiters.removeIf(waiter -> now - waiter.deadline() > 0 && overdue.add(waiter));
        }
        overdue.forEach(waiter -> waiter.view().completeExceptionally(EtcdError.TIMED_OUT.exception()));
    }
}
