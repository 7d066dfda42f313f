package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.Models;
import io.concordat.jepsen.model.RegisterModels.Register;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A recording as a model reads it. A file does not say whether its pairs are keys, which state it begins in, or what a
 * result of nil means. This class chooses as {@code concordat jepsen check} does. Immutable.
 */
public final class Interpretation {
    private static final Set<String> REGISTERS = Set.of("register", "cas-register", "multi-register");
    private static final Set<String> LOCKS = Set.of("mutex", "owner-mutex", "rw-lock");

    private final Builder choices;
    private final boolean independent;
    private final boolean nilIsAbsent;
    private final boolean beginsEmpty;
    private final boolean valuesInResults;
    private final boolean readsNil;
    private final History history;
    private final Model<?> model;

    /** The choices that replace defaults. Null restores a default. */
    public static final class Builder {
        private final Recording recording;
        private final String model;
        private @Nullable String initial;
        private @Nullable Boolean independent;
        private @Nullable Boolean nilIsAbsent;

        private Builder(Recording recording, String model) {
            this.recording = recording;
            this.model = model;
        }

        /** The initial state of every key, in EDN, as for {@link Models#named}. */
        public Builder initial(@Nullable String edn) {
            initial = edn;
            return this;
        }

        /** Whether values are {@code [key value]} pairs. */
        public Builder independent(@Nullable Boolean pairs) {
            independent = pairs;
            return this;
        }

        /** Whether a result of nil says that nothing is stored. Otherwise it fits any state. */
        public Builder nilIsAbsent(@Nullable Boolean absent) {
            nilIsAbsent = absent;
            return this;
        }

        /** @throws MalformedHistoryException when the history or the initial state does not fit the model */
        public Interpretation build() {
            return new Interpretation(copy());
        }

        private Builder copy() {
            return new Builder(recording, model)
                    .initial(initial)
                    .independent(independent)
                    .nilIsAbsent(nilIsAbsent);
        }
    }

    /** @param model one of {@link Models#NAMES} */
    public static Builder builder(Recording recording, String model) {
        return new Builder(recording, model);
    }

    private Interpretation(Builder choices) {
        this.choices = choices;
        History written = choices.recording.history();
        independent = choices.independent == null
                ? IndependentKeys.detect(choices.recording, choices.model)
                : choices.independent;
        // Pairs and transactions are read alike in all files of a run, and as Jepsen reads them.
        boolean single = !independent && !choices.model.equals("multi-register");
        boolean log = single && written.notation() == Notation.LOG;
        nilIsAbsent = choices.nilIsAbsent == null ? log : choices.nilIsAbsent;
        beginsEmpty = hasDefaultRegister(choices) && (independent || log || (single && nilIsAbsent));
        model = Models.named(choices.model, Notation.EDN, beginsEmpty ? "nil" : choices.initial);
        List<Operation> operations = independent
                ? written.operations().stream().map(IndependentKeys::split).toList()
                : written.operations();
        Results results = new Results(choices.recording, operations, choices.model, nilIsAbsent);
        boolean register = model instanceof Register;
        valuesInResults = register && WrittenValues.areInResults(operations, model.initial());
        readsNil = operations.stream().anyMatch(results::readsNil);
        history = new History(
                operations.stream()
                        .map(o ->
                                valuesInResults || (register && o.argument() == null) ? WrittenValues.fromResult(o) : o)
                        .map(results::translate)
                        .toList(),
                written.invocations(),
                written.failed(),
                written.notation());
        rejectUnknownOperations(model, history);
    }

    private static boolean hasDefaultRegister(Builder choices) {
        return choices.initial == null && REGISTERS.contains(choices.model);
    }

    /** Otherwise a wrong model could refute the history before the search reaches an operation that it lacks. */
    private static <S> void rejectUnknownOperations(Model<S> model, History history) {
        Set<String> seen = new HashSet<>();
        for (Operation operation : history.operations()) {
            if (operation.completed() && seen.add(operation.f())) {
                model.step(model.initial(), operation);
            }
        }
    }

    public History history() {
        return history;
    }

    public Model<?> model() {
        return model;
    }

    /** Whether values were split as {@code [key value]} pairs. */
    public boolean independent() {
        return independent;
    }

    public boolean nilIsAbsent() {
        return nilIsAbsent;
    }

    /** How many objects were called; 1 for a history without keys. */
    public long keys() {
        return IndependentKeys.calls(choices.recording)
                .map(o -> independent ? IndependentKeys.key(o) : o.key())
                .distinct()
                .count();
    }

    /** The initial state of every key, as text. An empty register is "nil". */
    public String initial() {
        if (choices.initial != null) {
            return choices.initial;
        }
        return switch (choices.model) {
            case "register", "cas-register", "multi-register" -> beginsEmpty ? "nil" : "0";
            case "kv", "set" -> Edn.write(model.initial());
            case "limiter" -> "{:burst 1 :per-token-nanos 0}";
            default -> describeInitial(model);
        };
    }

    private static <S> String describeInitial(Model<S> model) {
        return model.describe(model.initial());
    }

    /** With the standard checker. */
    public Judgement judge(SearchBudget budget) {
        return Checker.standard().judge(model, history, budget);
    }

    /**
     * What a reader of the verdict should know: that the history shows nothing, that it is out of order, or that
     * another default changes the verdict. It is checked again under each default that can matter, within the budget.
     */
    public List<String> notes(Validity verdict, SearchBudget budget) {
        if (history.operations().stream().noneMatch(Operation::completed)) {
            return List.of("no operation succeeded, so the verdict says nothing about the system");
        }
        if (verdict == Validity.VALID && lacksValues()) {
            return List.of("no successful operation has a :value, so the verdict says nothing about the system");
        }
        if (verdict == Validity.UNKNOWN) {
            return List.of();
        }
        Map<String, Builder> alternatives = new LinkedHashMap<>();
        if (hasDefaultRegister(choices)) {
            for (String other : InitialValues.alternatives(history, beginsEmpty, verdict)) {
                alternatives.put(
                        "the initial value " + initial() + ": with --initial " + other,
                        choices.copy().initial(other));
            }
        }
        if (otherNilCanChange(verdict)) {
            String option = nilIsAbsent ? "--nil any" : "--nil absent";
            Builder other = choices.copy().nilIsAbsent(!nilIsAbsent);
            if (choices.model.equals("multi-register") && choices.initial == null && !beginsEmpty) {
                // From 0, even a read before the first write would be refuted.
                option += " --initial nil";
                other.initial("nil");
            }
            alternatives.put("what a read of nil means: with " + option, other);
        }
        if (pairsMayBeOwners()) {
            alternatives.put(
                    "reading values as [key owner]: with --independent no",
                    choices.copy().independent(false));
        }
        List<String> notes = new ArrayList<>();
        if (valuesInResults) {
            notes.add("written values were taken from the results, as in Knossos: no read returns one from a call");
        }
        if (verdict == Validity.INVALID && model instanceof Register) {
            notes.addAll(RecordingMistakes.in(history.operations(), failed(), model.initial(), valuesInResults));
        }
        if (TimeOrder.contradicts(history)) {
            notes.add("the verdict follows the order of the file, which contradicts :time;"
                    + " if the times are from one clock, sort the events by them");
        }
        alternatives.forEach((text, other) -> {
            Validity changed = judgeAlternative(other, budget);
            if (changed == Validity.UNKNOWN) {
                notes.add("the verdict may depend on " + text + " the history was not decided");
            } else if (changed != verdict) {
                notes.add("the verdict depends on " + text + " the history is "
                        + changed.name().toLowerCase(Locale.ROOT));
            }
        });
        return List.copyOf(notes);
    }

    /** Only their calls are known. */
    private List<Operation> failed() {
        return choices.recording.failed().stream()
                .filter(o -> !independent || IndependentKeys.key(o) != null)
                .map(o -> independent ? IndependentKeys.split(o) : o)
                .toList();
    }

    private static Validity judgeAlternative(Builder other, SearchBudget budget) {
        try {
            return budget.spent(0) == null ? other.build().judge(budget).validity() : Validity.UNKNOWN;
        } catch (MalformedHistoryException | OutOfMemoryError e) {
            // This search may get further than the first one did. Its failure must not cost the verdict.
            return Validity.UNKNOWN;
        }
    }

    private boolean otherNilCanChange(Validity verdict) {
        return choices.nilIsAbsent == null && nilIsAbsent == (verdict == Validity.INVALID) && readsNil;
    }

    private boolean lacksValues() {
        return (REGISTERS.contains(choices.model) || choices.model.equals("kv"))
                && history.operations().stream()
                        .allMatch(o -> o.argument() == null
                                && (o.result() == null || HistoryBuilder.ABSENT.equals(o.result())));
    }

    private boolean pairsMayBeOwners() {
        return choices.independent == null
                && independent
                && LOCKS.contains(choices.model)
                && history.operations().stream().allMatch(o -> o.argument() != null);
    }
}
