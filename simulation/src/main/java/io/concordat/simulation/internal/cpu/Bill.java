package io.concordat.simulation.internal.cpu;

import java.util.ArrayList;
import java.util.List;

/** What one task has cost, and what waits until that is paid. */
final class Bill {
    private final List<Runnable> waiting = new ArrayList<>(2);
    private long nanos;
    private boolean paid;

    void add(long more) {
        nanos += more;
    }

    long nanos() {
        return nanos;
    }

    boolean isPaid() {
        return paid;
    }

    void whenPaid(Runnable effect) {
        waiting.add(effect);
    }

    void pay() {
        paid = true;
        waiting.forEach(Runnable::run);
    }
}
