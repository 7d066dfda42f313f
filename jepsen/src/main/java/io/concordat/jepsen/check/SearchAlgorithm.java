package io.concordat.jepsen.check;

import java.util.Optional;

/** Decides any problem, given time and memory. Stateless. */
public interface SearchAlgorithm {
    String name();

    <S> Verdict decide(Problem<S> problem, SearchBudget budget);

    /** Decides problems of one kind in nearly linear time. Returns empty for all others. */
    public interface Decider {
        String name();

        <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget);
    }
}
