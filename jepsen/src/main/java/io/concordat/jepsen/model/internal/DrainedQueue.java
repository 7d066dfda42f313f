package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.CollectionModels.Sequence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A queue or stack with {@code drain}. A client drains by removing one element after another until it finds none, so a
 * drain is not atomic, and two drains may share the elements. {@link #expand} replaces a drain by its removals. They
 * all have the interval of the drain, and this model keeps them in order.
 */
public record DrainedQueue(QueueOrStack queue) implements Model<DrainedQueue.State> {
    private static final Set<String> ADDITIONS = Set.of("add", "enq", "enqueue", "push");

    /** @param progress by drain, how many elements it has removed */
    public record State(Sequence elements, Map<Integer, Integer> progress) {}

    /** The argument of a removal that belongs to a drain. */
    public record Step(int drain, int index) {
        @Override
        public String toString() {
            return "(step " + (index + 1) + ")";
        }
    }

    public static boolean isDrain(Operation operation) {
        return operation.f().equals("drain");
    }

    public static boolean isAddition(Operation operation) {
        return ADDITIONS.contains(operation.f());
    }

    /** The operations with new ids, and with the removals of each drain in its place. */
    public static List<Operation> expand(List<Operation> operations) {
        Map<@Nullable Object, Integer> unaccounted = new HashMap<>();
        for (Operation o : operations) {
            unaccounted.merge(o.key(), isAddition(o) ? 1 : -removed(o), Integer::sum);
        }
        List<Operation> all = new ArrayList<>();
        for (Operation o : operations) {
            if (!isDrain(o)) {
                all.add(o.withId(all.size()));
            } else if (o.result() != null) {
                int index = 0;
                for (Object element : elements(o)) {
                    all.add(step(o, all.size(), index++, o.present(element)));
                }
                all.add(step(o, all.size(), index, QueueOrStack.EMPTY));
            } else {
                // A drain without a result may have removed any of the elements that nobody reported.
                Interval open =
                        new Interval(o.called(), Interval.NEVER, o.interval().calledNanos(), -1);
                for (int i = unaccounted.getOrDefault(o.key(), 0); i > 0; i--) {
                    all.add(new Operation(all.size(), o.process(), "remove", o.key(), null, null, false, open));
                }
                unaccounted.remove(o.key());
            }
        }
        return all;
    }

    private static int removed(Operation o) {
        if (o.result() == null || QueueOrStack.EMPTY.equals(o.result())) {
            return 0;
        }
        return isDrain(o) ? elements(o).size() : 1;
    }

    private static Collection<?> elements(Operation drain) {
        if (drain.result() instanceof List<?> elements) {
            return elements;
        }
        throw drain.malformed("a vector of the removed elements, in their order");
    }

    private static Operation step(Operation drain, int id, int index, Object result) {
        Step step = new Step(drain.id(), index);
        return new Operation(id, drain.process(), drain.f(), drain.key(), step, result, true, drain.interval());
    }

    @Override
    public State initial() {
        return new State(queue.initial(), Map.of());
    }

    @Override
    public @Nullable State step(State state, Operation o) {
        if (!(o.argument() instanceof Step step)) {
            Sequence next = queue.step(state.elements, o);
            return next == null ? null : new State(next, state.progress);
        }
        if (state.progress.getOrDefault(step.drain, 0) != step.index) {
            return null;
        }
        Sequence next = queue.step(
                state.elements,
                new Operation(o.id(), o.process(), "remove", null, null, o.result(), true, o.interval()));
        if (next == null || readOnly(o)) {
            return next == null ? null : state;
        }
        Map<Integer, Integer> progress = new HashMap<>(state.progress);
        progress.put(step.drain, step.index + 1);
        return new State(next, progress);
    }

    @Override
    public boolean readOnly(Operation operation) {
        return isDrain(operation) ? QueueOrStack.EMPTY.equals(operation.result()) : queue.readOnly(operation);
    }

    @Override
    public @Nullable Object effect(Operation operation) {
        return isDrain(operation) ? null : queue.effect(operation);
    }

    @Override
    public String describe(State state) {
        return state.elements.toString();
    }
}
