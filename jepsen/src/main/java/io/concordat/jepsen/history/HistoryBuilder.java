package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds a history from its events: joins calls with their returns. Not thread-safe. */
public final class HistoryBuilder {
    /** The result of a read that found no value, in log lines. */
    public static final Keyword ABSENT = Keyword.of("absent");

    private final Notation notation;
    private final Consumer<Operation> onFailure;
    private final Map<Long, Integer> open = new HashMap<>();
    private final List<@Nullable Operation> operations = new ArrayList<>();
    private int position;
    private int failed;

    public HistoryBuilder(Notation notation) {
        this(notation, operation -> {});
    }

    HistoryBuilder(Notation notation, Consumer<Operation> onFailure) {
        this.notation = notation;
        this.onFailure = onFailure;
    }

    /** Events in the order of time. */
    public void accept(HistoryEvent event) {
        if (event.type() == HistoryEvent.Type.INVOKE) {
            call(event);
            return;
        }
        Integer at = open.remove(event.process());
        if (at == null) {
            if (event.type() == HistoryEvent.Type.INFO) {
                return;
            }
            throw new MalformedHistoryException(
                    "process " + event.process() + " has a return of :" + event.f() + " without a call");
        }
        Operation called = operations.get(at);
        if (called == null) {
            throw new IllegalStateException("an open operation is kept");
        }
        if (event.type() != HistoryEvent.Type.INFO && !event.f().equals(called.f())) {
            throw new MalformedHistoryException(
                    "process " + event.process() + " calls :" + called.f() + " and gets an answer to :" + event.f());
        }
        switch (event.type()) {
            case OK -> operations.set(at, completed(called, event));
            case FAIL -> {
                operations.set(at, null);
                failed++;
                onFailure.accept(called);
            }
            default -> position++;
        }
    }

    /** How many events have a position. A failure has none. */
    int positions() {
        return position;
    }

    private void call(HistoryEvent event) {
        Integer before = open.put(event.process(), operations.size());
        if (before != null) {
            throw new MalformedHistoryException(
                    "process " + event.process() + " calls :" + event.f() + " while its previous operation is open");
        }
        Interval interval = new Interval(position++, Interval.NEVER, event.nanos(), -1);
        operations.add(new Operation(
                operations.size(), event.process(), event.f(), event.key(), event.value(), null, false, interval));
    }

    private Operation completed(Operation called, HistoryEvent event) {
        Object result = event.value();
        if (result == null && notation == Notation.LOG) {
            result = ABSENT;
        }
        Interval whole =
                new Interval(called.called(), position++, called.interval().calledNanos(), event.nanos());
        return new Operation(
                called.id(), called.process(), called.f(), called.key(), called.argument(), result, true, whole);
    }

    /** The operations that happened or may have. */
    public History finish() {
        List<Operation> kept = new ArrayList<>(operations.size() - failed);
        for (Operation operation : operations) {
            if (operation != null) {
                kept.add(operation.id() == kept.size() ? operation : operation.withId(kept.size()));
            }
        }
        return new History(kept, operations.size(), failed, notation);
    }
}
