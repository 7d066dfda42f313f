package io.concordat.engine.internal.execution.feed;

import java.util.Comparator;
import java.util.TreeSet;

/** Who waits for a group to execute an index. A batch costs only those that it wakes. Not thread-safe. */
final class FeedWaiters {
    private final TreeSet<Waiter> waiting =
            new TreeSet<>(Comparator.comparingLong(Waiter::index).thenComparingLong(Waiter::number));
    private long added;

    record Waiter(long index, long number, Runnable wake) {}

    Waiter add(long index, Runnable wake) {
        Waiter waiter = new Waiter(index, ++added, wake);
        waiting.add(waiter);
        return waiter;
    }

    void remove(Waiter waiter) {
        waiting.remove(waiter);
    }

    void reached(long index) {
        while (!waiting.isEmpty() && waiting.first().index() <= index) {
            waiting.pollFirst().wake().run();
        }
    }
}
