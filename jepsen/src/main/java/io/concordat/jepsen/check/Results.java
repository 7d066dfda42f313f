package io.concordat.jepsen.check;

import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates recorded results into the terms of a model: nil, and the keywords that JSON has turned into strings. */
final class Results {
    private final String model;
    private final boolean nilIsAbsent;
    private final boolean log;
    private final boolean json;
    private final boolean emptyIsAnElement;

    Results(Recording recording, List<Operation> operations, String model, boolean nilIsAbsent) {
        this.model = model;
        this.nilIsAbsent = nilIsAbsent;
        log = recording.history().notation() == Notation.LOG;
        json = recording.format().equals("json");
        emptyIsAnElement = json && operations.stream().anyMatch(o -> "empty".equals(o.argument()));
    }

    Operation translate(Operation o) {
        Object result = o.completed() ? result(o) : null;
        return Objects.equals(result, o.result())
                ? o
                : new Operation(o.id(), o.process(), o.f(), o.key(), o.argument(), result, true, o.interval());
    }

    /** Whether the meaning of nil matters to this operation, as it was recorded. */
    boolean readsNil(Operation o) {
        if (!o.completed()) {
            return false;
        }
        return switch (model) {
            case "register", "cas-register", "kv" -> isNil(o.result()) && (o.f().equals("read") || o.f().equals("get"));
            case "multi-register", "rw-register", "list-append" ->
                o.result() instanceof List<?> steps
                        && steps.stream()
                                .anyMatch(s -> s instanceof List<?> step && step.size() > 2 && step.get(2) == null);
            default -> isNil(o.result()) && nothing(o) != null;
        };
    }

    private boolean isNil(@Nullable Object result) {
        return result == null || (log && result.equals(HistoryBuilder.ABSENT));
    }

    private @Nullable Object result(Operation o) {
        Object result = o.result();
        if (isNil(result)) {
            return nilIsAbsent ? nothing(o) : null;
        }
        if (json && result instanceof String word && isKeyword(word, o)) {
            return Keyword.of(word);
        }
        if (nilIsAbsent && IndependentKeys.TRANSACTIONS.contains(model) && result instanceof List<?> steps) {
            return steps.stream()
                    .map(step -> Arrays.asList(
                            o.element(step, 0),
                            o.element(step, 1),
                            Objects.requireNonNullElse(o.element(step, 2), HistoryBuilder.ABSENT)))
                    .toList();
        }
        return result;
    }

    /** The result of an operation that finds nothing stored. */
    private @Nullable Object nothing(Operation o) {
        return switch (model) {
            case "register", "cas-register", "kv" -> HistoryBuilder.ABSENT;
            case "fifo-queue", "stack" ->
                o.f().equals("drain") ? List.of() : o.argument() == null ? QueueOrStack.EMPTY : null;
            case "bank", "strict-bank" -> o.f().equals("read") ? List.of() : null;
            case "set", "broadcast" ->
                o.f().equals("read") ? Set.of() : o.f().equals("contains") ? Boolean.FALSE : null;
            case "counter", "bounded-counter" -> o.f().equals("read") ? Long.valueOf(0) : null;
            default -> null;
        };
    }

    private boolean isKeyword(String word, Operation o) {
        return switch (model) {
            case "cas-register" -> word.equals("different") && o.f().equals("cas");
            case "counter", "bounded-counter" -> word.equals("refused");
            case "fifo-queue", "stack" -> word.equals("empty") && !emptyIsAnElement;
            default -> false;
        };
    }
}
