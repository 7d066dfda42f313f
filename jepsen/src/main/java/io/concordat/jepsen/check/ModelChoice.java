package io.concordat.jepsen.check;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.MicroOperation.Kind;
import io.concordat.jepsen.model.internal.Models;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the model of a history from its operations, failed ones included. It refuses where it would have to guess. */
final class ModelChoice {
    private final List<Operation> calls;
    private final Set<String> names;
    private final boolean hasInitial;

    private ModelChoice(List<Operation> calls, boolean hasInitial) {
        this.calls = calls;
        this.names = calls.stream().map(Operation::f).collect(Collectors.toCollection(TreeSet::new));
        this.hasInitial = hasInitial;
    }

    /** @throws MalformedHistoryException when no model fits, or more than one */
    static String of(Recording recording, @Nullable Boolean independent, boolean hasInitial) {
        boolean transactions = IndependentKeys.calls(recording)
                .anyMatch(o -> isTransaction(o.argument())
                        || (IndependentKeys.key(o) != null && isTransaction(o.element(o.argument(), 1))));
        boolean pairs = independent == null
                ? IndependentKeys.detect(recording, transactions ? "multi-register" : "")
                : independent;
        List<Operation> calls = IndependentKeys.calls(recording)
                .filter(o -> !pairs || IndependentKeys.key(o) != null)
                .map(o -> pairs ? IndependentKeys.split(o) : o)
                .toList();
        ModelChoice choice = new ModelChoice(calls, hasInitial);
        return transactions ? choice.transactions() : choice.object(recording.declaredObject());
    }

    private static boolean isTransaction(@Nullable Object value) {
        return value instanceof List<?> steps
                && !steps.isEmpty()
                && steps.stream().allMatch(step -> MicroOperation.kindOf(step) != null);
    }

    private String transactions() {
        Set<List<@Nullable Object>> written = new HashSet<>();
        boolean repeats = false;
        boolean readsList = false;
        for (Operation o : calls) {
            for (MicroOperation step : MicroOperation.of(o)) {
                if (step.kind() == Kind.APPEND) {
                    return "list-append";
                }
                readsList |= step.reads() && step.value() instanceof List<?>;
                repeats |= !step.reads() && !written.add(Arrays.asList(o.key(), step.key(), step.value()));
            }
        }
        if (readsList && written.isEmpty()) {
            return "list-append";
        }
        // Elle writes :r and :w, and no value twice. Knossos writes :read and :write.
        boolean longNames = any(o -> o.argument() instanceof List<?> steps
                && steps.stream().anyMatch(step -> MicroOperation.nameOf(step).length() > 1));
        return repeats || longNames ? "multi-register" : "rw-register";
    }

    private String object(String declared) {
        if (only("read", "transfer") && (names.contains("transfer") || readsBalances())) {
            return "bank";
        }
        if (only("read") && !hasInitial && results().anyMatch(Collection.class::isInstance)) {
            throw new MalformedHistoryException("the history has only reads of collections, which fit several models;"
                    + " give --model set, --model broadcast or --model register");
        }
        if (only("read", "write", "cas")) {
            return names.contains("cas") ? "cas-register" : "register";
        }
        if (only("broadcast", "read")) {
            return "broadcast";
        }
        if (only("get", "put", "append")) {
            return "kv";
        }
        if (only("acquire", "acquire-shared", "release")) {
            return lock();
        }
        if (only("take", "peek")) {
            return withInitial("limiter", "its burst and rate");
        }
        if (only("add", "enq", "enqueue", "push", "remove", "deq", "dequeue", "pop", "drain") && isSequence(declared)) {
            return sequence(declared);
        }
        if (only("add", "add-and-get", "read") && counts()) {
            boolean bounded = results().anyMatch(r -> r.equals("refused") || r.equals(Keyword.of("refused")));
            return bounded ? withInitial("bounded-counter", "its bounds") : "counter";
        }
        if (only("add", "remove", "contains", "read")) {
            return "set";
        }
        throw new MalformedHistoryException("no model has the operations " + SafeText.excerpt(names.toString())
                + "; the models are " + String.join(", ", Models.NAMES));
    }

    private boolean readsBalances() {
        return results().findAny().isPresent()
                && results()
                        .allMatch(r -> r instanceof Map<?, ?> map
                                && map.values().stream().allMatch(Number.class::isInstance));
    }

    private boolean counts() {
        return names.contains("add-and-get")
                || !(any(o -> o.f().equals("read") && o.result() instanceof Collection<?>)
                        || any(o -> o.f().equals("add") && o.argument() != null && !(o.argument() instanceof Number)));
    }

    /** A set also has add and remove, but its remove names the element. */
    private boolean isSequence(String declared) {
        return !declared.isEmpty()
                || !only("add", "remove")
                || any(o -> o.f().equals("remove") && o.argument() == null);
    }

    private String sequence(String declared) {
        boolean stack = declared.contains("stack");
        boolean queue = declared.contains("queue");
        if (stack == queue) {
            stack = has("push", "pop");
            queue = has("enq", "enqueue", "deq", "dequeue") || (!stack && has("drain"));
        }
        if (stack == queue) {
            throw new MalformedHistoryException("the operations " + names
                    + " fit both a queue and a stack; give --model fifo-queue or --model stack");
        }
        return stack ? "stack" : "fifo-queue";
    }

    private String lock() {
        if (names.contains("acquire-shared")) {
            return "rw-lock";
        }
        if (any(o -> o.f().equals("acquire")
                && o.result() instanceof List<?> answer
                && answer.size() == 2
                && answer.get(1) instanceof Long
                && !answer.equals(o.argument()))) {
            return "fenced-mutex";
        }
        if (!any(o -> o.argument() != null)) {
            return "mutex";
        }
        if (!any(o -> !(o.argument() instanceof Long)) && !numbersAreOwners()) {
            return withInitial("semaphore", "its number of permits (or --model owner-mutex, if the values are owners)");
        }
        return "owner-mutex";
    }

    /** Owners differ between clients and stay the same for each. Numbers of permits do not. */
    private boolean numbersAreOwners() {
        Map<Long, @Nullable Object> byProcess = new HashMap<>();
        calls.forEach(o -> byProcess.putIfAbsent(o.process(), o.argument()));
        boolean differ = new HashSet<>(byProcess.values()).size() > 1;
        return !hasInitial
                && (differ || byProcess.size() == 1)
                && !any(o -> !Objects.equals(byProcess.get(o.process()), o.argument()));
    }

    private String withInitial(String model, String parameters) {
        if (!hasInitial) {
            throw new MalformedHistoryException(
                    "the operations are those of a " + model + "; give --initial with " + parameters);
        }
        return model;
    }

    private Stream<Object> results() {
        return calls.stream().flatMap(o -> Stream.ofNullable(o.result())).filter(r -> !r.equals(HistoryBuilder.ABSENT));
    }

    private boolean only(String... allowed) {
        return Set.of(allowed).containsAll(names);
    }

    private boolean has(String... some) {
        return Stream.of(some).anyMatch(names::contains);
    }

    private boolean any(Predicate<Operation> test) {
        return calls.stream().anyMatch(test);
    }
}
