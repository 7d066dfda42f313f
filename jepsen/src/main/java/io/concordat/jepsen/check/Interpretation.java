package io.concordat.jepsen.check;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.Bank;
import io.concordat.jepsen.model.internal.Broadcast;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.DrainedQueue;
import io.concordat.jepsen.model.internal.IsolationLevel;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.Models;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A recording as a model reads it. A file does not say whether its pairs are keys, which state it begins in, or what a
 * result of nil means. This class chooses as {@code concordat jepsen check} does: from the events, whatever the format
 * of the file. Immutable.
 */
public final class Interpretation {
    private static final Set<String> REGISTERS = Set.of("register", "cas-register", "multi-register", "rw-register");
    private static final Set<String> LOCKS = Set.of("mutex", "owner-mutex", "rw-lock");

    private final Builder choices;
    private final String name;
    private final boolean independent;
    private final boolean nilIsAbsent;
    private final boolean startMatters;
    private final @Nullable String initial;
    private final boolean valuesInResults;
    private final boolean readsNil;
    private final History history;
    private final Model<?> model;

    /** The choices that replace defaults. Null restores a default. */
    public static final class Builder {
        private final Recording recording;
        private final @Nullable String model;
        private @Nullable String initial;
        private @Nullable Boolean independent;
        private @Nullable Boolean nilIsAbsent;
        private IsolationLevel level = IsolationLevel.STRICT_SERIALIZABLE;

        private Builder(Recording recording, @Nullable String model) {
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

        /**
         * What transactions must satisfy: strict-serializable (the default), serializable, snapshot-isolation or
         * read-committed. At a weaker level, the order in a valid verdict is that of the commits.
         */
        public Builder consistency(@Nullable String name) {
            level = name == null ? IsolationLevel.STRICT_SERIALIZABLE : IsolationLevel.named(name);
            return this;
        }

        /** @throws MalformedHistoryException when the history or the initial state does not fit the model */
        public Interpretation build() {
            Builder chosen = copy();
            if (initial == null && (model == null || REGISTERS.contains(model) || model.equals("semaphore"))) {
                recording.declaredInitial().ifPresent(value -> chosen.initial(Long.toString(value)));
            }
            return new Interpretation(chosen);
        }

        private Builder copy() {
            return new Builder(recording, model)
                    .initial(initial)
                    .consistency(level.word())
                    .independent(independent)
                    .nilIsAbsent(nilIsAbsent);
        }
    }

    /** @param model one of {@link Models#NAMES} */
    public static Builder builder(Recording recording, String model) {
        return new Builder(recording, model);
    }

    /** Finds the model from the operations. {@link Builder#build} throws when none fits, or more than one. */
    public static Builder builder(Recording recording) {
        return new Builder(recording, null);
    }

    private Interpretation(Builder choices) {
        this.choices = choices;
        History written = choices.recording.history();
        name = choices.model == null
                ? ModelChoice.of(choices.recording, choices.independent, choices.initial != null)
                : choices.model;
        independent =
                choices.independent == null ? IndependentKeys.detect(choices.recording, name) : choices.independent;
        List<Operation> operations = independent
                ? written.operations().stream().map(IndependentKeys::split).toList()
                : written.operations();
        boolean usualNil = true;
        if (REGISTERS.contains(name)) {
            boolean transactions = IndependentKeys.TRANSACTIONS.contains(name);
            RegisterStart start = new RegisterStart(operations, transactions);
            // Jepsen's tests with keys, and those of Elle, use every key for the first time.
            boolean zero = start.suggestsZero() && !independent && !name.equals("rw-register");
            initial = Objects.requireNonNullElse(choices.initial, zero ? "0" : "nil");
            // Elle's registers begin empty. Only an early read of 0 casts doubt on that.
            startMatters =
                    choices.initial == null && (name.equals("rw-register") ? start.suggestsZero() : start.matters());
            boolean logWithInitial = choices.initial != null && written.notation() == Notation.LOG;
            usualNil = (initial.strip().equals("nil") && (transactions || start.seesNil()))
                    || (logWithInitial && !transactions && !independent);
        } else {
            initial = choices.initial;
            startMatters = false;
        }
        nilIsAbsent = choices.nilIsAbsent == null ? usualNil : choices.nilIsAbsent;
        Model<?> named = Models.named(name, Notation.EDN, initial);
        Results results = new Results(choices.recording, operations, name, nilIsAbsent);
        boolean register = named instanceof Register;
        valuesInResults = register && WrittenValues.areInResults(operations, named.initial());
        readsNil = operations.stream().anyMatch(results::readsNil);
        List<Operation> translated = operations.stream()
                .map(o -> valuesInResults || (register && o.argument() == null) ? WrittenValues.fromResult(o) : o)
                .map(results::translate)
                .toList();
        if (named instanceof QueueOrStack queue && translated.stream().anyMatch(DrainedQueue::isDrain)) {
            named = new DrainedQueue(queue);
            translated = DrainedQueue.expand(translated);
        }
        if (named instanceof Transactions transactions) {
            named = transactions.at(choices.level);
        } else if (choices.level != IsolationLevel.STRICT_SERIALIZABLE) {
            throw new MalformedHistoryException("--consistency " + choices.level.word()
                    + " needs the model list-append or rw-register, with unique values, not " + name);
        }
        model = named instanceof Bank bank ? bank.withAccountsOf(translated) : named;
        history = new History(translated, written.invocations(), written.failed(), written.notation());
        rejectUnknownOperations(model, history);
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

    /** The operations as the model reads them. A drain has become the removals that it consists of. */
    public History history() {
        return history;
    }

    public Model<?> model() {
        return model;
    }

    /** One of {@link Models#NAMES}: the one that was given, or else the one that was found. */
    public String modelName() {
        return name;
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
        if (model instanceof Transactions && !independent) {
            return history.operations().stream()
                    .flatMap(o -> MicroOperation.of(o).stream().map(MicroOperation::key))
                    .distinct()
                    .count();
        }
        return IndependentKeys.calls(choices.recording)
                .map(o -> independent ? IndependentKeys.key(o) : o.key())
                .distinct()
                .count();
    }

    /** The initial state of every key, as text. An empty register is "nil". */
    public String initial() {
        if (initial != null) {
            return initial;
        }
        return switch (name) {
            case "kv", "set", "broadcast" -> Edn.write(model.initial());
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

    /** Explains what {@link #judge} has found; empty unless the history is invalid. */
    public Optional<Explanation> explain(Judgement judgement, SearchBudget budget) {
        Optional<Explanation> explanation = Explanation.of(judgement, choices.recording, budget);
        explanation.ifPresent(found -> found.addOtherObjects(history, choices.recording, budget));
        return explanation;
    }

    /**
     * What a reader of the verdict should know: that the history shows nothing, that it is out of order, or that
     * an assumption decides the verdict. It is checked again under each assumption that can matter, within the budget.
     * No note offers a start other than nil and 0, since any first read can be excused by starting with its value.
     */
    public List<String> notes(Validity verdict, SearchBudget budget) {
        if (history.operations().stream().noneMatch(Operation::completed)) {
            return List.of("no operation succeeded, so the verdict says nothing about the system");
        }
        if (verdict == Validity.VALID && lacksValues()) {
            return List.of("no successful operation has a :value, so the verdict says nothing about the system");
        }
        if (verdict == Validity.VALID && lacksMoney()) {
            return List.of("no read shows any money, so all of it may be lost. Give the total with --initial");
        }
        if (verdict == Validity.UNKNOWN) {
            return List.of();
        }
        List<String> notes = new ArrayList<>();
        if (valuesInResults) {
            notes.add("written values were taken from the results, as in Knossos: no read returns one from a call");
        }
        if (verdict == Validity.INVALID && model instanceof Register) {
            notes.addAll(RecordingMistakes.in(
                    history.operations(),
                    failed(),
                    model.initial(),
                    valuesInResults,
                    new Quotations(choices.recording)));
        }
        if (verdict == Validity.VALID) {
            DoubtfulAnswers.in(history.operations(), model, new Quotations(choices.recording))
                    .ifPresent(notes::add);
        }
        if (TimeOrder.contradicts(history)) {
            notes.add("the verdict follows the order of the file, which contradicts :time");
        }
        if (verdict == Validity.VALID && model instanceof Broadcast && !endsWithRead()) {
            notes.add("no read follows the last acknowledged broadcast, so a lost message may go unnoticed");
        }
        if (verdict == Validity.VALID && model instanceof Broadcast && !readsAnyMessage()) {
            notes.add("no read has returned any message, so the history does not show that messages arrive");
        }
        if (startMatters) {
            noteOtherStart(verdict, budget).ifPresent(notes::add);
        }
        if (verdict == Validity.VALID) {
            stricterReadings().forEach((warning, stricter) -> {
                Validity changed = judgeAlternative(stricter, budget);
                if (changed != Validity.VALID) {
                    notes.add(warning + " the history "
                            + (changed == Validity.INVALID ? "is invalid" : "was not decided"));
                }
            });
        }
        return List.copyOf(notes);
    }

    private Optional<String> noteOtherStart(Validity verdict, SearchBudget budget) {
        String other = initial().equals("nil") ? "0" : "nil";
        // If nil became lenient together with the start, a start of 0 would seem to excuse every read of nil.
        boolean absent = verdict == Validity.INVALID ? nilIsAbsent : Boolean.TRUE.equals(choices.nilIsAbsent);
        Validity changed = judgeAlternative(again().initial(other).nilIsAbsent(absent), budget);
        if (changed == verdict) {
            return Optional.empty();
        }
        return Optional.of("the history does not say how a register begins, and the verdict "
                + (changed == Validity.UNKNOWN ? "may depend" : "depends") + " on it: with --initial " + initial()
                + " (assumed) the history is " + word(verdict) + ", with --initial " + other + " the history is "
                + word(changed));
    }

    private static String word(Validity validity) {
        return validity == Validity.UNKNOWN ? "undecided" : validity.name().toLowerCase(Locale.ROOT);
    }

    /** The assumptions that can hide a violation, each with the beginning of its warning. */
    private Map<String, Builder> stricterReadings() {
        Map<String, Builder> readings = new LinkedHashMap<>();
        if (choices.nilIsAbsent == null && !nilIsAbsent && readsNil) {
            readings.put(
                    "a read of nil was accepted as a read without a result, as in Knossos. If your store answers nil"
                            + " for \"not found\", it may have lost a write: with --nil absent",
                    again().nilIsAbsent(true));
        }
        if (pairsMayBeOwners()) {
            readings.put(
                    "the values were read as [key owner]. If they are owners of one lock: with --independent no",
                    again().independent(false));
        }
        return readings;
    }

    /** The choices that lead to this interpretation, whatever else is changed. */
    private Builder again() {
        return new Builder(choices.recording, name)
                .consistency(choices.level.word())
                .initial(initial)
                .independent(independent)
                .nilIsAbsent(nilIsAbsent);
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

    private boolean readsAnyMessage() {
        return history.operations().stream()
                .anyMatch(o -> model.readOnly(o) && o.result() instanceof Collection<?> read && !read.isEmpty());
    }

    private boolean endsWithRead() {
        int lastRead = history.operations().stream()
                .filter(o -> model.readOnly(o) && o.result() != null)
                .mapToInt(Operation::called)
                .max()
                .orElse(-1);
        return history.operations().stream()
                .noneMatch(o -> !model.readOnly(o) && o.required() && o.returned() > lastRead);
    }

    private boolean lacksValues() {
        return (REGISTERS.contains(name) || name.equals("kv"))
                && history.operations().stream()
                        .allMatch(o -> o.argument() == null
                                && (o.result() == null || HistoryBuilder.ABSENT.equals(o.result())));
    }

    /** The total is then taken to be 0, which every such read has. */
    private boolean lacksMoney() {
        return model instanceof Bank
                && choices.initial == null
                && history.operations().stream()
                        .filter(o -> o.f().equals("read") && o.result() != null)
                        .allMatch(read -> Bank.sum(read).signum() == 0);
    }

    private boolean pairsMayBeOwners() {
        return choices.independent == null
                && independent
                && LOCKS.contains(name)
                && history.operations().stream().allMatch(o -> o.argument() != null);
    }
}
