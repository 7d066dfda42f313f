package io.concordat.simulation.internal.world;

import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import java.util.TreeMap;

/** Counts faults by the role that they struck, and events around handovers, while seeds run. */
public final class FaultCounts {
    public static final String VOID_ENTRIES = "void-entries";

    public final TreeMap<String, TreeMap<String, Long>> byRole = new TreeMap<>();
    public final TreeMap<String, Long> handovers = new TreeMap<>();

    public static String crashIn(HandoverStep step, boolean power) {
        return (power ? "powercut-while-" : "crash-while-") + step.word();
    }

    /**
     * {@code role}: leader, follower, candidate …, "down", or "world" for a fault that belongs to no single node.
     */
    public void count(FaultKind kind, String role) {
        add(kind.word(), role, 1);
    }

    public void count(String fault, String role) {
        add(fault, role, 1);
    }

    /** A change has ended an epoch. */
    public void count(ChangeKind kind) {
        add(kind.word(), "world", 1);
    }

    public void countInHandovers(String what, long times) {
        if (times > 0) {
            handovers.merge(what, times, Long::sum);
        }
    }

    private void add(String fault, String role, long times) {
        byRole.computeIfAbsent(fault, k -> new TreeMap<>()).merge(role, times, Long::sum);
    }

    public void add(FaultCounts other) {
        other.byRole.forEach((fault, roles) -> roles.forEach((role, times) -> add(fault, role, times)));
        other.handovers.forEach(this::countInHandovers);
    }
}
