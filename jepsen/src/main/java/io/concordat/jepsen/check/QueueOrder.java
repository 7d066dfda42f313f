package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.model.internal.DrainedQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds an order for a queue of unique values, without backtracking. It removes as early and adds as late as it can.
 * When an element must be added, the elements that must be removed before it are added first.
 */
final class QueueOrder {
    private final Map<@Nullable Object, QueueElement> elements;
    private final List<Operation> unanswered;
    private final List<Operation> byCall = new ArrayList<>();

    /** Elements whose addition was called and has not taken effect; the most urgent removal comes first. */
    private final NavigableSet<QueueElement> offered = new TreeSet<>(
            Comparator.comparingInt(QueueElement::removalReturned).thenComparingInt(QueueElement::removalId));

    private final Set<Operation> openEmptyRemovals = new LinkedHashSet<>();
    private final Deque<QueueElement> queue = new ArrayDeque<>();
    private final Set<Integer> done = new HashSet<>();
    private final List<Operation> order = new ArrayList<>();

    /** The elements that no operation reports take the unanswered removals one after the other. */
    private int unreportedAdded;

    private int unreportedRemoved;

    QueueOrder(Map<@Nullable Object, QueueElement> elements, List<Operation> removals, List<Operation> unanswered) {
        this.elements = elements;
        this.unanswered = unanswered;
        byCall.addAll(removals);
        elements.values().stream()
                .filter(element -> element.added.required() || element.removed != null)
                .forEach(element -> byCall.add(element.added));
        byCall.sort(Comparator.comparingInt(Operation::called));
    }

    /** Empty when it gets stuck. An order may exist nevertheless. */
    Optional<List<Operation>> build() {
        List<Operation> byReturn = byCall.stream()
                .filter(Operation::required)
                .sorted(Comparator.comparingInt(Operation::returned).thenComparingInt(Operation::id))
                .toList();
        int called = 0;
        for (Operation due : byReturn) {
            for (; called < byCall.size() && byCall.get(called).called() < due.returned(); called++) {
                call(byCall.get(called));
            }
            while (!done.contains(due.id())) {
                if (!removeFirst(due.returned()) && !findEmpty() && !passThrough(due.returned()) && !addFor(due)) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(order);
    }

    private @Nullable QueueElement elementOf(Operation o) {
        return elements.get(DrainedQueue.isAddition(o) ? o.argument() : o.result());
    }

    private void call(Operation o) {
        QueueElement element = elementOf(o);
        if (element == null) {
            openEmptyRemovals.add(o);
        } else if (DrainedQueue.isAddition(o)) {
            offered.add(element);
        }
    }

    private boolean removeFirst(int now) {
        QueueElement first = queue.peekFirst();
        if (first == null) {
            return false;
        }
        Operation removal = first.removed == null ? unanswered(unreportedRemoved) : first.removed;
        if (removal == null || removal.called() > now || !hasItsTurn(removal)) {
            return false;
        }
        if (first.removed == null) {
            unreportedRemoved++;
        }
        queue.removeFirst();
        take(removal);
        return true;
    }

    private boolean findEmpty() {
        Optional<Operation> ready = queue.isEmpty()
                ? openEmptyRemovals.stream().filter(this::hasItsTurn).findFirst()
                : Optional.empty();
        ready.ifPresent(removal -> {
            openEmptyRemovals.remove(removal);
            take(removal);
        });
        return ready.isPresent();
    }

    private @Nullable Operation unanswered(int index) {
        return index < unanswered.size() ? unanswered.get(index) : null;
    }

    /** An element that can leave an empty queue at once is in nobody's way, and its drain gets on. */
    private boolean passThrough(int now) {
        if (queue.isEmpty()) {
            for (QueueElement element : offered) {
                if (element.removed != null && element.removed.called() < now && hasItsTurn(element.removed)) {
                    return add(element);
                }
            }
        }
        return false;
    }

    /** The steps of a drain have consecutive ids. */
    private boolean hasItsTurn(Operation removal) {
        return !(removal.argument() instanceof DrainedQueue.Step step)
                || step.index() == 0
                || done.contains(removal.id() - 1);
    }

    private boolean addFor(Operation due) {
        QueueElement next = elementOf(due);
        if (next == null || !offered.contains(next)) {
            return false;
        }
        Operation removal = next.removed == null ? unanswered(unreportedAdded) : next.removed;
        if (offered.first().removalReturned() < (removal == null ? Interval.NEVER : removal.called())) {
            next = offered.first();
        }
        for (QueueElement earlier = next.drainedAfter;
                earlier != null && !done.contains(earlier.added.id());
                earlier = earlier.drainedAfter) {
            next = earlier;
        }
        return add(next);
    }

    private boolean add(QueueElement element) {
        if (!offered.remove(element)) {
            return false;
        }
        unreportedAdded += element.removed == null ? 1 : 0;
        queue.addLast(element);
        take(element.added);
        return true;
    }

    private void take(Operation o) {
        done.add(o.id());
        order.add(o);
    }
}
