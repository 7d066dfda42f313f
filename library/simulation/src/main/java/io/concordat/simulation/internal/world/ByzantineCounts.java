package io.concordat.simulation.internal.world;

import io.concordat.simulation.SimulationReport.ByzantineTally.Counts;
import java.util.Map;
import java.util.TreeMap;

/** Counts Byzantine behaviours and the reactions of correct replicas while seeds run. */
public final class ByzantineCounts {
    static final Counts ZERO = new Counts(0, 0, 0, 0, 0, 0);
    static final Counts DEVIATED = new Counts(1, 0, 0, 0, 0, 0);
    public static final Counts REFUSED = new Counts(0, 1, 0, 0, 0, 0);
    public static final Counts CONTRADICTION = new Counts(0, 0, 1, 0, 0, 0);
    public static final Counts DEPOSED = new Counts(0, 0, 0, 1, 0, 0);
    public static final Counts LED = new Counts(0, 0, 0, 0, 0, 1);
    static final Counts EXECUTED = new Counts(0, 0, 0, 0, 1, 0);

    public final TreeMap<String, Counts> byBehaviour = new TreeMap<>();
    public final TreeMap<String, TreeMap<String, Long>> changedFields = new TreeMap<>();

    void count(String behaviour, Counts more) {
        byBehaviour.merge(behaviour, more, ByzantineCounts::sum);
    }

    public void add(ByzantineCounts other) {
        other.byBehaviour.forEach(this::count);
        changed(other.changedFields);
    }

    public void changed(Map<String, ? extends Map<String, Long>> more) {
        more.forEach((field, states) -> states.forEach((state, times) ->
                changedFields.computeIfAbsent(field, f -> new TreeMap<>()).merge(state, times, Long::sum)));
    }

    private static Counts sum(Counts one, Counts other) {
        return new Counts(
                one.deviated() + other.deviated(),
                one.refused() + other.refused(),
                one.contradictions() + other.contradictions(),
                one.deposed() + other.deposed(),
                one.executed() + other.executed(),
                one.led() + other.led());
    }
}
