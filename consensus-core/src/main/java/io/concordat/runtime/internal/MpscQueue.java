package io.concordat.runtime.internal;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * An unbounded queue with many producers and one consumer (D. Vyukov's linked queue). Offering never blocks. While one
 * offer is incomplete, polling returns nothing, even if later offers are complete.
 */
public final class MpscQueue<T> {
    private final AtomicReference<Node<T>> last;
    private Node<T> first;

    private static final class Node<T> {
        private @Nullable T value;
        private volatile @Nullable Node<T> next;

        private Node(@Nullable T value) {
            this.value = value;
        }
    }

    public MpscQueue() {
        first = new Node<>(null);
        last = new AtomicReference<>(first);
    }

    /** Callable from any thread. */
    public void offer(T value) {
        Node<T> node = new Node<>(value);
        last.getAndSet(node).next = node;
    }

    /** The oldest value, which stays queued; for the consumer's thread only. */
    public @Nullable T peek() {
        Node<T> next = first.next;
        return next == null ? null : next.value;
    }

    /**
     * Whether nothing is queued, incomplete offers included. Another thread may get false just after the last value was
     * taken, but never true while a value that it offered is queued.
     */
    public boolean isEmpty() {
        return last.get() == first;
    }

    /** Takes the oldest value; for the consumer's thread only. */
    public @Nullable T poll() {
        Node<T> next = first.next;
        if (next == null) {
            return null;
        }
        T value = next.value;
        next.value = null;
        first = next;
        return value;
    }
}
