package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.List;
import java.util.Optional;

/** Chooses the inference that fits a model. */
public final class Anomalies {
    private Anomalies() {}

    /** Empty when the values are not unique, so that nothing can be inferred. */
    public static Optional<Dependencies> dependencies(Transactions model, List<Operation> transactions) {
        return model.lists()
                ? ListDependencies.of(transactions)
                : RegisterDependencies.of(transactions, model.unwritten());
    }

    /** The anomaly behind an invalid verdict; empty for other models, and when only a search refutes the history. */
    public static Optional<Anomaly> find(Model<?> model, List<Operation> operations) {
        return model instanceof Transactions transactions
                ? dependencies(transactions, operations).flatMap(Dependencies::findAnomaly)
                : Optional.empty();
    }
}
