package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.MicroOperation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A database whose transactions take effect at one moment, as in the workloads of Elle. A history is linearizable by
 * this model exactly when it is strictly serializable.
 *
 * @param update {@link Kind#APPEND} for lists, {@link Kind#WRITE} for registers
 * @param unwritten the value of a key that no transaction has changed
 */
public record Transactions(Kind update, Object unwritten, IsolationLevel level)
        implements Model<PersistentMap<Object>>, RelaxedModel {
    public static Transactions listAppend() {
        return new Transactions(Kind.APPEND, List.of(), IsolationLevel.STRICT_SERIALIZABLE);
    }

    public static Transactions registers(Object unwritten) {
        return new Transactions(Kind.WRITE, unwritten, IsolationLevel.STRICT_SERIALIZABLE);
    }

    public Transactions at(IsolationLevel other) {
        return new Transactions(update, unwritten, other);
    }

    @Override
    public boolean relaxed() {
        return level != IsolationLevel.STRICT_SERIALIZABLE;
    }

    public boolean lists() {
        return update == Kind.APPEND;
    }

    @Override
    public PersistentMap<Object> initial() {
        return PersistentMap.empty();
    }

    @Override
    public @Nullable PersistentMap<Object> step(PersistentMap<Object> state, Operation operation) {
        PersistentMap<Object> next = state;
        for (MicroOperation step : MicroOperation.of(operation)) {
            Object stored = Objects.requireNonNullElse(next.get(step.key()), unwritten);
            if (!step.reads()) {
                next = next.with(step.key(), lists() ? appended((List<?>) stored, step.known()) : step.known());
            } else if (step.value() != null && !stored.equals(lists() ? step.elements() : step.value())) {
                return null;
            }
        }
        return next;
    }

    private static List<Object> appended(List<?> list, Object element) {
        List<Object> longer = new ArrayList<>(list);
        longer.add(element);
        return longer;
    }

    @Override
    public void examine(Operation operation) {
        for (MicroOperation step : MicroOperation.of(operation)) {
            if (!step.reads() && step.kind() != update) {
                throw operation.malformed(
                        lists() ? "[:r key list] or [:append key element]" : "[:r key value] or [:w key value]");
            }
            Object value = step.value();
            boolean isList = value == null || value instanceof List<?> || value.equals(HistoryBuilder.ABSENT);
            if (lists() && step.reads() && !isList) {
                throw operation.malformed("a list or nil as the result of a read, not " + Edn.write(value));
            }
        }
    }

    @Override
    public boolean readOnly(Operation operation) {
        return MicroOperation.of(operation).stream().allMatch(MicroOperation::reads);
    }

    @Override
    public String describe(PersistentMap<Object> state) {
        return Edn.write(state.toMap());
    }
}
