package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.DrainedQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues to which every value is added once. A general search must carry both orders of any two concurrent additions
 * until they are removed, which is hopeless for a queue that is drained only at the end. This decider looks for
 * invented, repeated, lost and overtaken elements, and otherwise builds an order. If both fail, it gives no answer.
 */
final class QueueDecider implements ExplainingDecider {
    @Override
    public String name() {
        return "queue-order";
    }

    @Override
    public <S> Optional<Verdict> decide(
            Problem<S> problem, SearchBudget budget, List<Operation> failed, Consumer<Anomaly> proof) {
        Object queue = problem.model() instanceof DrainedQueue drained ? drained.queue() : problem.model();
        if (!queue.equals(new QueueOrStack(true))
                || !problem.initial().equals(problem.model().initial())) {
            return Optional.empty();
        }
        Map<@Nullable Object, QueueElement> elements = new LinkedHashMap<>();
        List<Operation> removals = new ArrayList<>();
        List<Operation> unanswered = new ArrayList<>();
        for (Operation o : problem.operations()) {
            // Refuses an operation that a queue does not have.
            Object unused = problem.model().effect(o);
            if (DrainedQueue.isAddition(o)) {
                if (QueueOrStack.EMPTY.equals(o.argument())
                        || elements.put(o.argument(), new QueueElement(o)) != null) {
                    return Optional.empty();
                }
            } else if (!o.completed()) {
                unanswered.add(o);
            } else if (o.result() == null || !o.required()) {
                return Optional.empty();
            } else {
                removals.add(o);
            }
        }
        return match(removals, elements)
                .or(() -> overtaken(removals, elements, unanswered))
                .<Verdict>map(anomaly -> {
                    proof.accept(anomaly);
                    return new Verdict.Invalid(
                            Collections.max(anomaly.operations(), Comparator.comparingInt(Operation::returned)),
                            anomaly.reason(),
                            name());
                })
                .or(() -> new QueueOrder(elements, removals, unanswered)
                        .build()
                        .map(order -> new Verdict.Valid(order, name())));
    }

    /** Gives each element its removal. */
    private static Optional<Anomaly> match(List<Operation> removals, Map<@Nullable Object, QueueElement> elements) {
        Map<Integer, QueueElement> lastOfDrain = new HashMap<>();
        for (Operation removal : removals) {
            if (QueueOrStack.EMPTY.equals(removal.result())) {
                continue;
            }
            QueueElement element = elements.get(removal.result());
            if (element == null || element.added.called() > removal.returned()) {
                return Optional.of(Anomaly.of(
                        "A returned " + Anomaly.text(removal.result()) + ", which was not added before.", removal));
            }
            if (element.removed != null) {
                return Optional.of(Anomaly.of(
                        value(element) + " was added once and removed twice, by A and B.", removal, element.removed));
            }
            element.removed = removal;
            if (removal.argument() instanceof DrainedQueue.Step step) {
                QueueElement before = lastOfDrain.put(step.drain(), element);
                element.drainedAfter = before;
            }
        }
        return Optional.empty();
    }

    /** A removal needs every element gone that was certainly added before its own, or before it found none. */
    private static Optional<Anomaly> overtaken(
            List<Operation> removals, Map<@Nullable Object, QueueElement> elements, List<Operation> unanswered) {
        Comparator<Operation> byStart = Comparator.comparingInt(removal -> start(removal, elements));
        List<QueueElement> added = elements.values().stream()
                .filter(element -> element.added.required())
                .sorted(Comparator.comparingInt(element -> element.added.returned()))
                .toList();
        List<QueueElement> neverRemoved = new ArrayList<>();
        QueueElement latest = null;
        Map<Integer, QueueElement> latestOfDrain = new HashMap<>();
        int next = 0;
        for (Operation removal : removals.stream().sorted(byStart).toList()) {
            for (; next < added.size() && added.get(next).added.returned() < start(removal, elements); next++) {
                QueueElement element = added.get(next);
                if (element.removed == null) {
                    neverRemoved.add(element);
                    continue;
                }
                latest = latest == null || element.removalCalled() > latest.removalCalled() ? element : latest;
                if (element.removed.argument() instanceof DrainedQueue.Step step) {
                    latestOfDrain.merge(step.drain(), element, (a, b) -> a.removalId() > b.removalId() ? a : b);
                }
            }
            int lost = neverRemoved.size();
            if (lost > 0
                    && (lost > unanswered.size() || unanswered.get(lost - 1).called() > removal.returned())) {
                String more = lost == 1 ? "" : ", nor " + (lost - 1) + " more";
                return Optional.of(Anomaly.of(
                        "An element was lost or overtaken: A should have found " + value(neverRemoved.get(0))
                                + ", which B had added earlier, but no operation returned it" + more + ".",
                        removal,
                        neverRemoved.get(0).added));
            }
            QueueElement ahead = latest != null && latest.removalCalled() > removal.returned() ? latest : null;
            if (ahead == null && removal.argument() instanceof DrainedQueue.Step step) {
                QueueElement own = latestOfDrain.get(step.drain());
                ahead = own != null && own.removalId() > removal.id() ? own : null;
            }
            if (ahead != null && ahead.removed != null) {
                return Optional.of(Anomaly.of(
                        "A skipped " + value(ahead)
                                + ", which B had added earlier, and which stayed in the queue until C.",
                        removal,
                        ahead.added,
                        ahead.removed));
            }
        }
        return Optional.empty();
    }

    /** Whatever was added before this event is ahead of what the removal found. */
    private static int start(Operation removal, Map<@Nullable Object, QueueElement> elements) {
        QueueElement element = elements.get(removal.result());
        return element == null ? removal.called() : element.added.called();
    }

    private static String value(QueueElement element) {
        return SafeText.excerpt(Edn.write(element.added.argument()));
    }
}
