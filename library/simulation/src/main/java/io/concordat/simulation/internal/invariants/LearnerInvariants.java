package io.concordat.simulation.internal.invariants;

import java.util.Map;
import java.util.TreeMap;

/** Shows whether learners answer queries themselves. Clients cannot tell, because they fall back to the voters. */
public final class LearnerInvariants {
    private final Map<Integer, Long> answers = new TreeMap<>();

    /** The state machine of {@code node} has run a query. */
    public void answered(int node) {
        answers.merge(node, 1L, Long::sum);
    }

    public long answersOf(int node) {
        return answers.getOrDefault(node, 0L);
    }
}
