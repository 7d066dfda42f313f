package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.Edn.Keyword;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Quotes operations as their file has them: before pairs were split, drains expanded and nil given a meaning. */
public final class Quotations {
    private static final int LONGEST_TEXT = 2_000;
    private static final Comparator<Operation> BY_CALL = Comparator.comparingInt(Operation::called);

    private final @Nullable Recording recording;
    private final List<Operation> failed;

    /** Without a recording, operations are quoted as they are, and have no lines. */
    public Quotations(@Nullable Recording recording) {
        this.recording = recording;
        failed = recording == null
                ? List.of()
                : recording.failed().stream().sorted(BY_CALL).toList();
    }

    /** An interpretation changes ids and values, but never the position of a call. */
    private Operation original(Operation o) {
        for (List<Operation> all :
                List.of(failed, recording == null ? failed : recording.history().operations())) {
            int at = Collections.binarySearch(all, o, BY_CALL);
            if (at >= 0) {
                return all.get(at);
            }
        }
        return o;
    }

    boolean hasFailed(Operation o) {
        return Collections.binarySearch(failed, o, BY_CALL) >= 0;
    }

    /** Such as {@code read -> 1}. A result that repeats its call stands alone. */
    public String text(Operation operation) {
        Operation o = original(operation);
        String name = o.f() + (o.key() == null ? "" : " of " + value(o.key()));
        String call = name + (o.argument() == null ? "" : " " + value(o.argument()));
        String text;
        if (!o.completed()) {
            text = call + (hasFailed(o) ? " (failed)" : " (no answer)");
        } else if (!steps(o).isEmpty()) {
            text = name + " " + value(o.result());
        } else {
            boolean silent = Objects.equals(o.argument(), o.result()) || o.result() == null;
            text = silent && (operation.argument() != null || operation.result() == null)
                    ? call
                    : call + " -> " + value(o.result());
        }
        return printable(text);
    }

    /** Safe for a terminal, and of limited length. */
    public static String printable(String text) {
        return SafeText.escaped(SafeText.shortened(text, LONGEST_TEXT));
    }

    private static List<?> steps(Operation o) {
        return (o.completed() ? o.result() : o.argument()) instanceof List<?> steps
                        && steps.stream().allMatch(step -> MicroOperation.kindOf(step) != null)
                ? steps
                : List.of();
    }

    /** The parts of a transaction's {@link #text} that touch one of the keys. */
    List<String> stepsOn(Operation o, List<@Nullable Object> keys) {
        return steps(original(o)).stream()
                .filter(step -> keys.contains(o.element(step, 1)))
                .map(this::value)
                .toList();
    }

    private String value(@Nullable Object value) {
        String format = recording == null ? "edn" : recording.format();
        return format.equals("json")
                ? json(value)
                : Edn.write(format.equals("log") && HistoryBuilder.ABSENT.equals(value) ? null : value);
    }

    private static String json(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Quotations::json).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> json(entry.getKey()) + ":" + json(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return value == null || value instanceof Number
                ? String.valueOf(value)
                : Edn.write(value instanceof Keyword key ? key.name() : value);
    }

    /** Such as {@code lines 15 and 16, :index 14 and 15, :time 700 and 950, process 0}: the call and the return. */
    public String place(Operation o) {
        StringBuilder place = new StringBuilder();
        Map<String, Long> answer = answer(o);
        call(o).forEach((name, called) -> {
            long returned = answer.getOrDefault(name, called);
            place.append(name.equals("line") ? (returned == called ? "line" : "lines") : ":" + name)
                    .append(' ')
                    .append(called)
                    .append(returned == called ? "" : " and " + returned)
                    .append(", ");
        });
        return place + "process " + o.process();
    }

    public String withPlace(Operation o) {
        return text(o) + " (" + place(o) + ")";
    }

    /** Those of "line", "index" and "time" that the file has. */
    public Map<String, Long> call(Operation o) {
        return event(o.called(), o.interval().calledNanos());
    }

    /** As {@link #call}; empty unless the operation ended with {@code :ok}. */
    public Map<String, Long> answer(Operation o) {
        return event(original(o).returned(), o.interval().returnedNanos());
    }

    private Map<String, Long> event(int position, long nanos) {
        Map<String, Long> fields = new LinkedHashMap<>();
        if (recording != null) {
            fields.put("line", recording.line(position));
            fields.put("index", recording.index(position));
        }
        fields.put("time", nanos);
        fields.values().removeIf(number -> number == -1);
        return fields;
    }
}
