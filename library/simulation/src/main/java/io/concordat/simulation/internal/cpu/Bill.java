package io.concordat.simulation.internal.cpu;

import java.util.ArrayDeque;
import java.util.Queue;

/** What one task has cost, and its effects. Each effect waits until the work before it is paid for. */
final class Bill {
    private final Queue<Effect> waiting = new ArrayDeque<>(2);
    private long nanos;
    private long paid;

    private record Effect(long afterNanos, Runnable action) {}

    void add(long more) {
        nanos += more;
    }

    long nanos() {
        return nanos;
    }

    boolean isPaid() {
        return paid == nanos && waiting.isEmpty();
    }

    void whenPaid(Runnable effect) {
        waiting.add(new Effect(nanos, effect));
    }

    /** The work up to the next effect, or to the end. To save events, no part below {@code least} is split off. */
    long nextInstalment(long least) {
        Effect next = waiting.peek();
        long until = next == null ? nanos : Math.max(next.afterNanos(), paid + least);
        return (nanos - until < least ? nanos : until) - paid;
    }

    void pay(long instalment) {
        paid += instalment;
        while (!waiting.isEmpty() && waiting.element().afterNanos() <= paid) {
            waiting.remove().action().run();
        }
    }
}
