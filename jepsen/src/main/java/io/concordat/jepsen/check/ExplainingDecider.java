package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A decider that can name the operations which prove a violation. A {@link Verdict} has no room for them. */
interface ExplainingDecider extends Decider {
    /**
     * Decides as {@link #decide(Problem, SearchBudget)} does.
     *
     * @param failed the calls to this object that ended with {@code :fail}; they only improve an explanation
     * @param proof gets the anomalies behind an invalid verdict, the gravest first
     */
    <S> Optional<Verdict> decide(
            Problem<S> problem, SearchBudget budget, List<Operation> failed, Consumer<Anomaly> proof);

    @Override
    default <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        return decide(problem, budget, List.of(), anomaly -> {});
    }

    /** Hands over an anomaly, and returns the verdict that blames its first operation. */
    default Verdict refute(Anomaly anomaly, Consumer<Anomaly> proof) {
        proof.accept(anomaly);
        return new Verdict.Invalid(anomaly.culprit(), anomaly.reason(), name());
    }
}
