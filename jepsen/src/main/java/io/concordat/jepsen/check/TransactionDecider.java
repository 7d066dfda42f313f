package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.check.internal.Anomalies;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.check.internal.AwaitedVersions;
import io.concordat.jepsen.check.internal.Dependencies;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.Optional;

/** Transactions in which every value is written or appended once, so that each read names its writer. */
final class TransactionDecider implements Decider {
    @Override
    public String name() {
        return "dependencies";
    }

    @Override
    public <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        if (!(problem.model() instanceof Transactions model)
                || !problem.initial().equals(model.initial())) {
            return Optional.empty();
        }
        return Anomalies.dependencies(model, problem.operations()).map(found -> decide(model, found, budget));
    }

    private Verdict decide(Transactions model, Dependencies dependencies, SearchBudget budget) {
        Optional<Anomaly> anomaly = dependencies.findAnomaly();
        if (anomaly.isPresent()) {
            Anomaly found = anomaly.get();
            return new Verdict.Invalid(found.culprit(), found.name() + ": " + found.explanation(), name());
        }
        if (model.lists()) {
            return new Verdict.Valid(dependencies.order(), name());
        }
        AwaitedVersions versions = new AwaitedVersions(dependencies.committed(), model.unwritten());
        Verdict verdict =
                new TreeSearch().decide(new Problem<>(versions, versions.initial(), dependencies.committed()), budget);
        if (verdict instanceof Verdict.Invalid invalid) {
            return new Verdict.Invalid(
                    invalid.culprit(), "no order of the writes up to here gives every read its value", name());
        }
        return verdict instanceof Verdict.Valid valid ? new Verdict.Valid(valid.order(), name()) : verdict;
    }
}
