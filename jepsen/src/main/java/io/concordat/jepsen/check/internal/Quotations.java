package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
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

    public boolean hasFailed(Operation o) {
        return Collections.binarySearch(failed, o, BY_CALL) >= 0;
    }

    /** Such as {@code read -> 1}. A result that repeats its call stands alone. */
    public String text(Operation operation) {
        Operation o = original(operation);
        String name = o.f() + (o.key() == null ? "" : " of " + quote(Recording::keyText, o.called(), o.key()));
        String call = name + (o.argument() == null ? "" : " " + quote(Recording::valueText, o.called(), o.argument()));
        String text;
        if (!o.completed()) {
            text = call + (hasFailed(o) ? " (failed)" : " (no answer)");
        } else if (!steps(o).isEmpty() || (!steps(operation).isEmpty() && o.result() != null)) {
            text = name + " " + quote(Recording::valueText, o.returned(), o.result());
        } else {
            boolean silent = Objects.equals(o.argument(), o.result()) || o.result() == null;
            text = silent && (operation.argument() != null || operation.result() == null)
                    ? call
                    : call + " -> " + quote(Recording::valueText, o.returned(), o.result());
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
    public List<String> stepsOn(Operation o, List<@Nullable Object> keys) {
        List<?> steps = steps(o);
        boolean inPair = steps(original(o)).isEmpty();
        List<String> written = SourceText.steps(text(o), inPair ? 2 : 1);
        return IntStream.range(0, Math.min(steps.size(), written.size()))
                .filter(i -> keys.contains(o.element(steps.get(i), 1)))
                .mapToObj(written::get)
                .toList();
    }

    /** The same anomaly, whose sentences spell values as its operations do. */
    public Anomaly respelled(Anomaly anomaly) {
        List<String> quoted = anomaly.operations().stream().map(this::text).toList();
        List<Dependency> cycle = new ArrayList<>();
        for (Dependency step : anomaly.cycle()) {
            List<String> ends = List.of(quoted.get(cycle.size()), quoted.get((cycle.size() + 1) % quoted.size()));
            cycle.add(new Dependency(
                    step.relation(),
                    step.key(),
                    step.timed(),
                    () -> SourceText.respelled(step.reason().get(), ends)));
        }
        return new Anomaly(
                anomaly.name(),
                anomaly.breaks(),
                SourceText.respelled(anomaly.explanation(), quoted),
                anomaly.operations(),
                cycle,
                anomaly.key());
    }

    private String quote(BiFunction<Recording, Integer, String> field, int position, @Nullable Object parsed) {
        if (recording == null) {
            return Edn.write(parsed);
        }
        String text = field.apply(recording, position);
        if (text.isEmpty()) {
            return recording.format().equals("json") ? "null" : "nil";
        }
        return recording.format().equals("calls") ? text : SourceText.inOneLine(text);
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

    /** The fields "line", "index" and "time" of the call, as far as the file has them. */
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
