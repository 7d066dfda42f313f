package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a transaction: {@code [:r key value]}, {@code [:w key value]} or {@code [:append key element]}.
 *
 * @param value null only for a read whose result is unknown; {@link HistoryBuilder#ABSENT} for "nothing stored"
 */
public record MicroOperation(Kind kind, Object key, @Nullable Object value) {
    /** What a step does. */
    public enum Kind {
        READ,
        WRITE,
        APPEND
    }

    /** The steps as they were answered, or else as they were called. */
    public static List<MicroOperation> of(Operation transaction) {
        boolean answered = transaction.completed() && transaction.result() instanceof List<?>;
        if (!((answered ? transaction.result() : transaction.argument()) instanceof List<?> steps)) {
            throw transaction.malformed("a vector of steps such as [:r key value]");
        }
        List<MicroOperation> all = new ArrayList<>(steps.size());
        for (Object step : steps) {
            Kind kind = kindOf(step);
            if (kind == null) {
                throw transaction.malformed("[:r key value], [:w key value] or [:append key element]");
            }
            Object key = transaction.present(transaction.element(step, 1));
            Object value = transaction.element(step, 2);
            if (kind == Kind.READ) {
                all.add(new MicroOperation(kind, key, answered ? value : null));
            } else {
                all.add(new MicroOperation(kind, key, value == null ? HistoryBuilder.ABSENT : value));
            }
        }
        return all;
    }

    /** Null when {@code step} is not a step of a transaction. */
    public static @Nullable Kind kindOf(@Nullable Object step) {
        return switch (nameOf(step)) {
            case "r", "read" -> Kind.READ;
            case "w", "write" -> Kind.WRITE;
            case "append" -> Kind.APPEND;
            default -> null;
        };
    }

    /** The first element of a step, which is a keyword in EDN and a string in JSON; empty for any other value. */
    public static String nameOf(@Nullable Object step) {
        if (!(step instanceof List<?> parts) || parts.size() != 3) {
            return "";
        }
        String name = parts.get(0) instanceof Keyword keyword ? keyword.name() : String.valueOf(parts.get(0));
        return name.startsWith(":") ? name.substring(1) : name;
    }

    public boolean reads() {
        return kind == Kind.READ;
    }

    /** The value of a write, an append, or a read whose result is known. */
    public Object known() {
        if (value == null) {
            throw new IllegalStateException("the result of this read is unknown");
        }
        return value;
    }

    /** What a read of a list returned. */
    public List<?> elements() {
        return value instanceof List<?> list ? list : List.of();
    }
}
