package io.concordat.simulation.internal.invariants;

import io.concordat.simulation.SimulationResult.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Counts the checks of one simulation and keeps the first violations. */
public final class Checks {
    private static final int KEPT = 20;

    private final LongSupplier now;
    private final List<Violation> violations = new ArrayList<>();
    private long count;

    public Checks(LongSupplier now) {
        this.now = now;
    }

    /** One check; {@code message} is only built for a violation. */
    void require(boolean holds, String invariant, Supplier<String> message) {
        count++;
        if (!holds) {
            violated(invariant, message.get());
        }
    }

    public void violated(String invariant, String message) {
        if (violations.size() < KEPT) {
            violations.add(new Violation(invariant, message, now.getAsLong()));
        }
    }

    public boolean broken() {
        return !violations.isEmpty();
    }

    public List<Violation> violations() {
        return List.copyOf(violations);
    }

    public long count() {
        return count;
    }
}
