package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.Broadcast;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.MicroOperation.Kind;
import io.concordat.jepsen.model.internal.Transactions;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Notes on answers that suggest a defect, although the model accepts them, as Jepsen's checker does. */
final class DoubtfulAnswers {
    private DoubtfulAnswers() {}

    static Optional<String> in(List<Operation> operations, Model<?> model, Quotations quotations) {
        if (model instanceof Transactions) {
            return operations.stream()
                    .filter(DoubtfulAnswers::changesSteps)
                    .findFirst()
                    .map(o -> "the answer " + quotations.withPlace(o)
                            + " has other steps than its call, and only the answer was checked");
        }
        return model instanceof Broadcast ? laggingProcess(operations, model, quotations) : Optional.empty();
    }

    private static boolean changesSteps(Operation o) {
        return o.argument() instanceof List<?> called
                && !called.isEmpty()
                && o.result() instanceof List<?> answered
                && (called.size() != answered.size()
                        || IntStream.range(0, called.size()).anyMatch(i -> !fits(called.get(i), answered.get(i))));
    }

    private static boolean fits(@Nullable Object called, @Nullable Object answered) {
        Kind kind = MicroOperation.kindOf(called);
        if (kind == null || !(called instanceof List<?> call) || !(answered instanceof List<?> answer)) {
            return true;
        }
        return kind == MicroOperation.kindOf(answer)
                && Objects.equals(call.get(1), answer.get(1))
                && (kind == Kind.READ || call.get(2) == null || call.get(2).equals(answer.get(2)));
    }

    /** The verdict rests on the very last read, which shows only one node. */
    private static Optional<String> laggingProcess(List<Operation> operations, Model<?> model, Quotations quotations) {
        List<Operation> sent = operations.stream()
                .filter(o -> !model.readOnly(o) && o.completed())
                .toList();
        int allSent = sent.stream().mapToInt(Operation::returned).max().orElse(-1);
        Map<Long, Operation> lastReads = new LinkedHashMap<>();
        for (Operation o : operations) {
            if (model.readOnly(o) && o.result() != null && o.called() > allSent) {
                lastReads.put(o.process(), o);
            }
        }
        for (Operation read : lastReads.values()) {
            Set<Object> seen = new HashSet<>(read.result() instanceof Collection<?> all ? all : List.of());
            for (Operation o : sent) {
                if (Objects.equals(o.key(), read.key()) && !seen.contains(o.argument())) {
                    return Optional.of("message " + Quotations.printable(Edn.write(o.argument()))
                            + " may never have reached every node: the last read of a process lacks it ("
                            + quotations.place(read) + ")");
                }
            }
        }
        return Optional.empty();
    }
}
