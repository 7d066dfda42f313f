package io.concordat.simulation.internal.cpu;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The effects for one receiver. A cheap task may be paid for before an earlier one, but its effects must not overtake:
 * it has seen what the earlier task did.
 */
final class OrderedEffects {
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    private record Held(@Nullable Bill bill, Runnable effect) {}

    /** {@code bill} is null for an effect that no task has caused. */
    void add(@Nullable Bill bill, Runnable effect) {
        held.add(new Held(bill, effect));
        if (bill == null) {
            release();
        } else {
            bill.whenPaid(this::release);
        }
    }

    private void release() {
        Held first = held.peek();
        while (first != null && (first.bill == null || first.bill.isPaid())) {
            held.remove().effect.run();
            first = held.peek();
        }
    }
}
