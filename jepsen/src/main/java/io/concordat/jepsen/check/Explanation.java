package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Why a history is invalid, and where its file shows that: as text, as JSON fields and as a page. Not thread-safe. */
public final class Explanation {
    private final Problem<?> problem;
    private final Quotations quotations;
    private final List<Anomaly> anomalies = new ArrayList<>();
    private Supplier<Optional<Window<?>>> search;
    private @Nullable Attempts attempts;

    private Explanation(Problem<?> problem, @Nullable Recording recording, Supplier<Optional<Window<?>>> search) {
        this.problem = problem;
        this.quotations = new Quotations(recording);
        this.search = search;
    }

    /**
     * Explains the object that decided the verdict; empty unless the history is invalid. For transactions on several
     * objects, {@link Interpretation#explain} also shows the anomalies of the others.
     *
     * @param recording the file that was judged; null for a history without one
     * @param budget for the search of a {@link Window}. Without a window, the explanation names no states.
     */
    public static Optional<Explanation> of(
            Checker.Judgement judgement, @Nullable Recording recording, SearchBudget budget) {
        return explain(
                judgement, recording, problem -> Window.find(problem, budget).map(window -> window));
    }

    /** As {@link #of}, for a caller that has already searched for the window. */
    public static Optional<Explanation> withWindow(
            Checker.Judgement judgement, @Nullable Recording recording, @Nullable Window<?> window) {
        return explain(judgement, recording, problem -> Optional.ofNullable(window));
    }

    private static Optional<Explanation> explain(
            Checker.Judgement judgement,
            @Nullable Recording recording,
            Function<Problem<?>, Optional<Window<?>>> search) {
        Checker.Judgement.Part<?> part = judgement.decisive();
        if (part == null || !(part.verdict() instanceof Verdict.Invalid verdict)) {
            return Optional.empty();
        }
        Explanation explanation = new Explanation(part.problem(), recording, () -> search.apply(part.problem()));
        explanation.findAnomalies(
                verdict,
                failedCalls(recording, part.problem())
                        .getOrDefault(verdict.culprit().key(), List.of()));
        explanation.anomalies.replaceAll(explanation.quotations::respelled);
        return Optional.of(explanation);
    }

    /**
     * The checker stops at the first invalid object, but the transactions of another may hold a graver anomaly. The
     * budget limits only the search for an order of the writes.
     */
    void addOtherObjects(History history, Recording recording, SearchBudget budget) {
        if (!(problem.model() instanceof Transactions)) {
            return;
        }
        Map<@Nullable Object, List<Operation>> failed = failedCalls(recording, problem);
        Map<String, Anomaly> examples = new LinkedHashMap<>();
        anomalies.forEach(anomaly -> examples.put(anomaly.name(), anomaly));
        for (Problem<?> other : Problem.split(problem.model(), history)) {
            if (other.operations().isEmpty() || Objects.equals(keyOf(other), keyOf(problem))) {
                continue;
            }
            try {
                new TransactionDecider()
                        .decide(
                                other,
                                budget,
                                failed.getOrDefault(keyOf(other), List.of()),
                                anomaly -> examples.computeIfAbsent(
                                        anomaly.name(), name -> quotations.respelled(anomaly)));
            } catch (MalformedHistoryException e) {
                // An object that cannot be checked at this level must not cost the explanation of the others.
            }
        }
        anomalies.clear();
        anomalies.addAll(Anomaly.oneOfEachKind(List.copyOf(examples.values())));
    }

    private static @Nullable Object keyOf(Problem<?> object) {
        return object.operations().get(0).key();
    }

    /** By key, in the form that the operations of the invalid object have. */
    private static Map<@Nullable Object, List<Operation>> failedCalls(
            @Nullable Recording recording, Problem<?> invalid) {
        Map<@Nullable Object, List<Operation>> failed = new HashMap<>();
        if (recording == null) {
            return failed;
        }
        for (Operation written : recording.failed()) {
            Object first = IndependentKeys.key(written);
            boolean pair =
                    keyOf(invalid) != null && first != null && (written.key() == null || first.equals(written.key()));
            Operation o = pair ? IndependentKeys.split(written) : written;
            try {
                invalid.model().examine(o);
                failed.computeIfAbsent(o.key(), key -> new ArrayList<>()).add(o);
            } catch (MalformedHistoryException e) {
                // A failed call need not fit the model, since no verdict depends on it.
            }
        }
        return failed;
    }

    private void findAnomalies(Verdict.Invalid verdict, List<Operation> failed) {
        for (Decider decider : Checker.standard().deciders()) {
            if (!decider.name().equals(verdict.engine())) {
                continue;
            }
            if (decider instanceof LockDecider locks) {
                locks.explain(problem, anomalies::add);
            } else if (decider instanceof ExplainingDecider explaining) {
                // It repeats work that has finished once, so it needs no limit.
                explaining.decide(problem, SearchBudget.of(Long.MAX_VALUE), failed, anomalies::add);
                // These deciders take histories that are beyond the general search.
                search = Optional::empty;
            }
        }
        if (anomalies.isEmpty()) {
            anomalies.add(
                    StaleReads.find(problem, verdict.culprit(), failed).orElseGet(() -> byStates(verdict.culprit())));
        }
    }

    /** Searches only once, and only if the window is needed. */
    private @Nullable Attempts attempts() {
        try {
            search.get().ifPresent(window -> attempts = new Attempts(window));
        } catch (MalformedHistoryException | OutOfMemoryError e) {
            // This search may get further than the first one did. Its failure must not cost the explanation.
        }
        search = Optional::empty;
        return attempts;
    }

    private Anomaly byStates(Operation blamed) {
        Attempts tried = attempts();
        Optional<Anomaly> rivalry = Optional.ofNullable(tried).flatMap(Attempts::rivalry);
        if (rivalry.isPresent()) {
            return rivalry.get();
        }
        Operation culprit = tried == null ? blamed : tried.window().culprit();
        String reason = tried == null ? "No order explains all results up to the return of A." : tried.reason();
        return problem.operations().stream()
                .filter(o -> o.returned() < culprit.called() && !problem.model().readOnly(o))
                .max(Comparator.comparingInt(Operation::returned))
                .map(update -> Anomaly.of(
                        reason + " B is the last update that returned before A was called.", culprit, update))
                .orElseGet(() -> Anomaly.of(reason, culprit));
    }

    /** The gravest anomaly in one line. */
    public String summary() {
        return SafeText.escaped(anomalies.get(0).line(quotations::withPlace));
    }

    /** Every anomaly with its operations, in several lines. */
    public String text() {
        List<String> lines = new ArrayList<>();
        for (Anomaly anomaly : anomalies) {
            if (anomaly.breaks() != null) {
                lines.add(anomaly.name() + " rules out "
                        + String.join(", ", anomaly.breaks().andStronger()) + ".");
            }
            lines.add(anomaly.explanation());
            for (int i = 0; i < anomaly.operations().size(); i++) {
                lines.add("  " + Anomaly.letter(i) + "  "
                        + quotations.withPlace(anomaly.operations().get(i)));
                if (!anomaly.cycle().isEmpty()) {
                    Dependency step = anomaly.cycle().get(i);
                    lines.add("       " + step.relation().word() + ": "
                            + step.reason().get());
                }
            }
        }
        return lines.stream().map(SafeText::escaped).collect(Collectors.joining("\n"));
    }

    /** What {@code concordat jepsen check -o json} says of a violation, as maps, lists, texts and numbers. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = classification(anomalies.get(0));
        fields.put("reason", summary());
        fields.put("violations", anomalies.stream().map(this::violation).toList());
        return fields;
    }

    private static Map<String, Object> classification(Anomaly anomaly) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (anomaly.breaks() != null) {
            fields.put("anomaly", anomaly.name());
            fields.put("rulesOut", anomaly.breaks().andStronger());
        }
        List<Map<String, Object>> cycle = new ArrayList<>();
        for (Dependency step : anomaly.cycle()) {
            Map<String, Object> edge = new LinkedHashMap<>();
            edge.put(
                    "operation",
                    Quotations.printable(anomaly.operations().get(cycle.size()).describe()));
            edge.put("edge", step.relation().word());
            edge.put("because", step.reason().get());
            cycle.add(edge);
        }
        if (!cycle.isEmpty()) {
            fields.put("cycle", cycle);
        }
        return fields;
    }

    private Map<String, Object> violation(Anomaly anomaly) {
        List<Map<String, Object>> operations = new ArrayList<>();
        for (Operation o : anomaly.operations()) {
            Map<String, Object> quoted = new LinkedHashMap<>();
            quoted.put("label", Anomaly.letter(operations.size()));
            quoted.put("process", o.process());
            quoted.put("text", quotations.text(o));
            quoted.put("call", quotations.call(o));
            quoted.put("return", quotations.answer(o));
            operations.add(quoted);
        }
        Map<String, Object> fields = classification(anomaly);
        fields.put("explanation", SafeText.escaped(anomaly.explanation()));
        fields.put("operations", operations);
        return fields;
    }

    /** A page that loads nothing. The title says what was checked, such as a file and a model. */
    public String page(String title) {
        String names = anomalies.stream()
                .map(Anomaly::name)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.joining(", "));
        Html page = new Html().add("<h1>Not valid%s</h1>\n<p>%s</p>\n", names.isEmpty() ? "" : ": " + names, title);
        write(page);
        return page.page(title);
    }

    /** Appends the drawings to another page. */
    public void write(Html page) {
        if (problem.model() instanceof Transactions model) {
            page.add(
                    "<p>The level that was checked is <b>%s</b>.</p>\n",
                    model.level().word());
        }
        Attempts tried = attempts();
        boolean sameViolation = tried != null
                && tried.window().culprit().id() == anomalies.get(0).culprit().id();
        new AnomalyDrawing(quotations, page).write(anomalies, problem.operations(), sameViolation ? tried : null);
    }
}
