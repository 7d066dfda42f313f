package io.concordat.simulation.internal.cpu;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The effects for one receiver. A cheap task may be paid for before an earlier one, but its effects must not overtake:
 * it has seen what the earlier task did.
 */
final class OrderedEffects {
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    private static final class Held {
        private final Runnable effect;
        private boolean paid;

        Held(Runnable effect) {
            this.effect = effect;
        }
    }

    /** {@code bill} is null for an effect that no task has caused. */
    void add(@Nullable Bill bill, Runnable effect) {
        Held last = new Held(effect);
        held.add(last);
        if (bill == null) {
            release(last);
        } else {
            bill.whenPaid(() -> release(last));
        }
    }

    private void release(Held due) {
        due.paid = true;
        Held first = held.peek();
        while (first != null && first.paid) {
            held.remove().effect.run();
            first = held.peek();
        }
    }
}
