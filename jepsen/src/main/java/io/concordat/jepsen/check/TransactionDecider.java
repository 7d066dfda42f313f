package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.AnomalyKind;
import io.concordat.jepsen.check.internal.CycleSearch;
import io.concordat.jepsen.check.internal.Dependencies;
import io.concordat.jepsen.check.internal.DependencyGraph;
import io.concordat.jepsen.check.internal.Digraph;
import io.concordat.jepsen.check.internal.ListDependencies;
import io.concordat.jepsen.check.internal.RegisterDependencies;
import io.concordat.jepsen.check.internal.Updates;
import io.concordat.jepsen.check.internal.WriteChain;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.IsolationLevel;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Transactions in which every value is written or appended once, so that each read names its writer. */
final class TransactionDecider implements ExplainingDecider {
    /** Limits the attempt to find an order that respects real time, at a level that does not ask for one. */
    private static final long CHOICES_PER_NODE = 20;

    /** One fewer than the search keeps, so that a longer proof is noticed. */
    private static final int MOST_SHOWN = WriteOrderSearch.MOST_WITNESSES - 1;

    @Override
    public String name() {
        return "dependencies";
    }

    @Override
    public <S> Optional<Verdict> decide(
            Problem<S> problem, SearchBudget budget, List<Operation> failed, Consumer<Anomaly> proof) {
        if (!(problem.model() instanceof Transactions model)
                || !problem.initial().equals(model.initial())) {
            return Optional.empty();
        }
        IsolationLevel level = model.level();
        Optional<Updates> updates =
                Updates.of(problem.operations()).filter(all -> model.lists() || !all.anyIs(model.unwritten()));
        if (updates.isEmpty()) {
            if (model.relaxed()) {
                throw new MalformedHistoryException(
                        "a key gets the same value twice, or its initial value, so a read does not"
                                + " identify its writer; such a history cannot be checked for " + level.word());
            }
            return Optional.empty();
        }
        Dependencies inferred = model.lists()
                ? new ListDependencies(updates.get(), level == IsolationLevel.SNAPSHOT_ISOLATION)
                : new RegisterDependencies(updates.get(), model.unwritten());
        DependencyGraph graph = inferred.infer(problem.operations(), failed);
        List<Anomaly> anomalies = anomalies(inferred, graph, level);
        if (anomalies.isEmpty()) {
            return Optional.of(order(graph, inferred.chains, level, budget, proof));
        }
        anomalies.forEach(proof);
        return Optional.of(
                new Verdict.Invalid(anomalies.get(0).culprit(), anomalies.get(0).reason(), name()));
    }

    private static List<Anomaly> anomalies(Dependencies inferred, DependencyGraph graph, IsolationLevel level) {
        Digraph cyclic = graph.all().cyclicPart();
        Map<AnomalyKind, Anomaly> found =
                CycleSearch.find(graph, cyclic.only(edge -> !edge.why().timed()), level, Set.of());
        found.putAll(inferred.anomalies);
        found.keySet().removeIf(kind -> !level.includes(kind.breaks));
        List<Anomaly> all = new ArrayList<>(found.values());
        if (level == IsolationLevel.STRICT_SERIALIZABLE) {
            all.addAll(CycleSearch.find(graph, cyclic, level, found.keySet()).values());
        }
        return all;
    }

    private Verdict order(
            DependencyGraph graph,
            List<List<WriteChain>> chains,
            IsolationLevel level,
            SearchBudget budget,
            Consumer<Anomaly> proof) {
        boolean snapshots = level == IsolationLevel.SNAPSHOT_ISOLATION;
        Digraph timed = snapshots ? graph.withSnapshots(graph.all()) : graph.all();
        Digraph edges =
                switch (level) {
                    case STRICT_SERIALIZABLE -> timed;
                    case SERIALIZABLE, SNAPSHOT_ISOLATION ->
                        timed.only(edge -> !edge.why().timed());
                    case READ_COMMITTED ->
                        timed.only(edge -> !edge.why().timed() && edge.why().relation() != Relation.RW);
                };
        if (chains.isEmpty() || level == IsolationLevel.READ_COMMITTED) {
            return new Verdict.Valid(graph.commits(edges.sorted(node -> node)), name());
        }
        // Many databases respect real time without promising it, and that leaves far fewer orders to try.
        if (level != IsolationLevel.STRICT_SERIALIZABLE
                && timed.cyclicPart().edges().isEmpty()) {
            WriteOrderSearch inTime = new WriteOrderSearch(graph, timed, chains, snapshots);
            if (inTime.run(budget, CHOICES_PER_NODE * timed.size())) {
                return new Verdict.Valid(inTime.commits(), name());
            }
        }
        WriteOrderSearch search = new WriteOrderSearch(graph, edges, chains, snapshots);
        if (search.run(budget, Long.MAX_VALUE)) {
            return new Verdict.Valid(search.commits(), name());
        }
        WriteOrderSearch.Conflict conflict = search.conflict();
        if (conflict == null) {
            return new Verdict.Unknown(
                    budget.spent(0) + ": no cycle or other anomaly was found, but the search for an order of the"
                            + " writes did not finish",
                    0,
                    name());
        }
        return refute(explain(conflict, level), proof);
    }

    private static Anomaly explain(WriteOrderSearch.Conflict conflict, IsolationLevel level) {
        Set<Operation> involved = new LinkedHashSet<>(
                List.of(conflict.one().first(), conflict.other().first()));
        involved.addAll(conflict.witnesses());
        List<Operation> shown = new ArrayList<>(involved).subList(0, Math.min(involved.size(), MOST_SHOWN));
        shown.subList(2, shown.size()).sort(Comparator.comparingInt(Operation::called));
        return new Anomaly(
                "no-write-order",
                level,
                "A and B both updated key " + Anomaly.text(conflict.one().key())
                        + ". Whichever came first, some read would have returned another value."
                        + " Either order leads to a cycle among these transactions"
                        + (involved.size() > shown.size() ? " and others that are not shown." : "."),
                List.copyOf(shown),
                List.of(),
                conflict.one().key());
    }
}
