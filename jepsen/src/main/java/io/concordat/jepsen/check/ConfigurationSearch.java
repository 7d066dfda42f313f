package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Breadth first, just in time (Lowe 2016): carries all configurations that explain the history so far from event to
 * event. Operations take effect only when a return demands it. So memory is needed for the current configurations, not
 * for the length of the history. At most 64 completed operations may be in flight at once.
 */
abstract class ConfigurationSearch<S> {
    static final String TOO_MANY_OPEN = "more than 64 operations open at once";
    private static final int SLOTS = 64;

    final Model<S> model;
    final List<Operation> operations;
    /** As {@link Problem#timeline}. */
    final int[] timeline;

    private final SearchBudget budget;
    private final String engine;
    private final Antichain.Dominance dominance;
    private final int[] indexAt = new int[SLOTS];
    private final int[] slotOf;
    private final Deque<Configuration<S>> pending = new ArrayDeque<>();
    private Antichain<S> seen;
    private Antichain<S> next;
    private int steps;
    private @Nullable String spent;
    private @Nullable Operation failed;

    List<Configuration<S>> frontier = new ArrayList<>();
    /** The completed operations in flight, a bit for each slot. A slot is used again after the return. */
    long open;
    /** Whether configurations were given up because of operations that return later. */
    boolean pruned;

    /**
     * One explanation of everything that has returned: the state, which operations in flight have taken effect (a bit
     * for each slot), and how many indeterminate ones of each class.
     */
    static final class Configuration<S> {
        final S state;
        long taken;
        final long[] used;
        final @Nullable Trail trail;
        /** The next one with equal state and bits in an {@link Antichain}. */
        private @Nullable Configuration<S> twin;
        /** Another configuration allows everything that this one allows. */
        private boolean obsolete;

        Configuration(S state, long taken, long[] used, @Nullable Trail trail) {
            this.state = state;
            this.taken = taken;
            this.used = used;
            this.trail = trail;
        }
    }

    /** The order in which a configuration took its operations, latest first; common beginnings are shared. */
    record Trail(Operation operation, @Nullable Trail before) {
        static List<Operation> unfold(@Nullable Trail last) {
            List<Operation> order = new ArrayList<>();
            for (Trail t = last; t != null; t = t.before) {
                order.add(t.operation);
            }
            Collections.reverse(order);
            return order;
        }
    }

    /**
     * Configurations of which none allows everything that another allows: with equal state and bits, the one that used
     * fewer indeterminate operations has more left.
     */
    static final class Antichain<S> {
        /** Whether the indeterminate operations left after {@code used} can replace those left after {@code other}. */
        interface Dominance {
            boolean covers(long[] used, long[] other);
        }

        private record Point(Object shape, long taken) {}

        private final Model<S> model;
        private final Dominance dominance;
        private final Map<Point, Configuration<S>> heads = new HashMap<>();
        private final List<Configuration<S>> inOrder = new ArrayList<>();

        Antichain(Model<S> model, Dominance dominance) {
            this.model = model;
            this.dominance = dominance;
        }

        /** Whether it was new. Marks those that it covers as obsolete. */
        boolean add(Configuration<S> c) {
            Point point = new Point(model.shape(c.state), c.taken);
            Configuration<S> head = heads.get(point);
            for (Configuration<S> t = head; t != null; t = t.twin) {
                if (!t.obsolete && covers(t, c)) {
                    return false;
                }
            }
            Configuration<S> kept = null;
            for (Configuration<S> t = head; t != null; ) {
                Configuration<S> following = t.twin;
                t.obsolete |= covers(c, t);
                if (!t.obsolete) {
                    t.twin = kept;
                    kept = t;
                }
                t = following;
            }
            c.twin = kept;
            heads.put(point, c);
            inOrder.add(c);
            return true;
        }

        private boolean covers(Configuration<S> one, Configuration<S> other) {
            return dominance.covers(one.used, other.used) && model.covers(one.state, other.state);
        }

        int size() {
            return inOrder.size();
        }

        /** In the order in which they were added. */
        List<Configuration<S>> current() {
            List<Configuration<S>> found = new ArrayList<>(inOrder.size());
            for (Configuration<S> c : inOrder) {
                if (!c.obsolete) {
                    c.twin = null;
                    found.add(c);
                }
            }
            return found;
        }
    }

    ConfigurationSearch(Problem<S> problem, SearchBudget budget, String engine, Antichain.Dominance dominance) {
        this.model = problem.model();
        this.operations = problem.operations();
        this.budget = budget;
        this.engine = engine;
        this.dominance = dominance;
        timeline = Problem.timeline(operations);
        slotOf = new int[operations.size()];
        seen = new Antichain<>(model, dominance);
        next = seen;
    }

    final Verdict run() {
        Verdict stopped = advance(Integer.MAX_VALUE);
        return stopped != null ? stopped : new Verdict.Valid(Trail.unfold(frontier.get(0).trail), engine);
    }

    /** Searches up to just before the event at {@code position}; null when it got there, else why not. Call once. */
    final @Nullable Verdict advance(int position) {
        for (int event = 0; event < timeline.length; event++) {
            int index = timeline[event] >> 1;
            Operation operation = operations.get(index);
            boolean returns = (timeline[event] & 1) == 1;
            int at = returns ? operation.returned() : operation.called();
            if (at >= position) {
                return null;
            }
            if (exhausted(frontier.size())) {
                return new Verdict.Unknown(String.valueOf(spent), at, engine);
            }
            passing(event);
            if (!operation.required()) {
                indeterminate(index);
            } else if (!returns) {
                int slot = Long.numberOfTrailingZeros(~open);
                if (slot == SLOTS) {
                    return new Verdict.Unknown(TOO_MANY_OPEN, at, engine);
                }
                indexAt[slot] = index;
                slotOf[index] = slot;
                called(slot);
                open |= 1L << slot;
            } else if (!takeEffect(slotOf[index])) {
                failed = operation;
                return spent != null
                        ? new Verdict.Unknown(spent, at, engine)
                        : new Verdict.Invalid(culprit(operation), "", engine);
            }
        }
        return null;
    }

    /** Called before each event, by its number. */
    void passing(int event) {}

    /** An indeterminate operation was called. */
    abstract void indeterminate(int index);

    /** A completed operation was called; its slot is not open yet. */
    abstract void called(int slot);

    /** The operation in a slot has returned. */
    void returned(int slot) {}

    /** Reaches all configurations that follow from one; {@code wanted} is the slot that must take effect. */
    abstract void expand(Configuration<S> c, int wanted);

    /** The indeterminate operations called so far that a configuration has not used. */
    abstract List<Operation> unusedIn(Configuration<S> c);

    /** The operation at whose return no configuration was left. */
    final @Nullable Operation failed() {
        return failed;
    }

    final int indexAt(int slot) {
        return indexAt[slot];
    }

    final Operation at(int slot) {
        return operations.get(indexAt[slot]);
    }

    /** The operations in flight that have not taken effect in a configuration. */
    final List<Operation> openIn(Configuration<S> c) {
        List<Operation> found = new ArrayList<>();
        for (long rest = open & ~c.taken; rest != 0; rest &= rest - 1) {
            found.add(at(Long.numberOfTrailingZeros(rest)));
        }
        return found;
    }

    /** Whether the budget is spent. Looks at the clock now and then. */
    final boolean exhausted(int held) {
        if (spent == null && (++steps & 0xFF) == 0) {
            spent = budget.spent(held);
        }
        return spent != null;
    }

    final int held() {
        return seen.size() + next.size() + frontier.size();
    }

    /** Keeps the configurations in which an operation has taken effect; false when there are none, or no budget. */
    private boolean takeEffect(int slot) {
        long bit = 1L << slot;
        boolean all = true;
        for (Configuration<S> c : frontier) {
            all &= (c.taken & bit) != 0;
        }
        if (all) {
            // They differed, and still do when all lose one bit.
            for (Configuration<S> c : frontier) {
                c.taken &= ~bit;
            }
        } else {
            explore(slot);
            if (spent != null || next.size() == 0) {
                return false;
            }
            frontier = next.current();
        }
        open &= ~bit;
        returned(slot);
        return true;
    }

    private void explore(int slot) {
        seen = new Antichain<>(model, dominance);
        next = new Antichain<>(model, dominance);
        for (Configuration<S> c : frontier) {
            reach(c.state, c.taken, c.used, c.trail, slot);
        }
        while (!pending.isEmpty() && !exhausted(held())) {
            Configuration<S> c = pending.remove();
            if (!c.obsolete) {
                expand(c, slot);
            }
        }
    }

    /** Keeps a configuration: for the next event if the wanted operation has taken effect, else to expand it. */
    final void reach(S state, long taken, long[] used, @Nullable Trail trail, int wanted) {
        long bit = 1L << wanted;
        Configuration<S> c = new Configuration<>(state, taken & ~bit, used, trail);
        if ((taken & bit) != 0) {
            next.add(c);
        } else if (seen.add(c)) {
            pending.add(c);
        }
    }

    /** After pruning, only the last return among the operations in flight completes the refutation. */
    private Operation culprit(Operation returned) {
        Operation latest = returned;
        for (long rest = pruned ? open : 0; rest != 0; rest &= rest - 1) {
            Operation other = at(Long.numberOfTrailingZeros(rest));
            latest = other.returned() > latest.returned() ? other : latest;
        }
        return latest;
    }
}
