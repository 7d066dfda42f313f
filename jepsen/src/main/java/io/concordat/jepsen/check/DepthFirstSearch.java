package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Depth first with a cache of what was tried (Wing and Gong 1993, Lowe 2016): fast for valid histories. The key of the
 * cache holds only the operations between the first that has not taken effect and the last that has.
 */
final class DepthFirstSearch implements SearchAlgorithm {
    @Override
    public String name() {
        return "tree";
    }

    @Override
    public <S> Verdict decide(Problem<S> problem, SearchBudget budget) {
        return new Run<>(problem, budget, name()).run();
    }

    /** One run of {@link DepthFirstSearch}. */
    static final class Run<S> {
        private final Model<S> model;
        private final SearchBudget budget;
        private final String engine;
        private final CallList calls;
        private final IndeterminateOperations indeterminate;
        private final long[] lifted;
        private final Set<Key> tried = new HashSet<>();
        private S state;
        private long[] used;
        private @Nullable Step<S> last;
        private int lowWord;
        private int highWord;
        private long steps;
        private @Nullable Operation blocked;

        /**
         * A step of the walk: {@code index} of a completed operation, or the class of an indeterminate one as {@code
         * ~class}.
         */
        private record Step<S>(
                int index, Operation operation, S before, long[] usedBefore, @Nullable Step<S> previous) {}

        /**
         * What was tried: the words of the window after their offset, the counts of indeterminate operations, the
         * state.
         */
        private record Key(long[] words, Object state) {
            @Override
            public boolean equals(@Nullable Object other) {
                return other instanceof Key that && Arrays.equals(words, that.words) && state.equals(that.state);
            }

            @Override
            public int hashCode() {
                return Arrays.hashCode(words) * 31 + state.hashCode();
            }
        }

        Run(Problem<S> problem, SearchBudget budget, String engine) {
            this.model = problem.model();
            this.budget = budget;
            this.engine = engine;
            calls = new CallList(problem.operations());
            indeterminate = new IndeterminateOperations(problem);
            lifted = new long[calls.required.size() / 64 + 1];
            state = problem.initial();
            used = indeterminate.noneUsed();
        }

        Verdict run() {
            int entry = calls.first();
            int kind = 0;
            while (calls.remaining > 0) {
                if ((++steps & 0x1FF) == 0) {
                    String spent = budget.spent(tried.size());
                    if (spent != null) {
                        return new Verdict.Unknown(spent, blocked == null ? 0 : blocked.returned(), engine);
                    }
                }
                if (calls.isCall(entry)) {
                    entry = take(calls.indexAt(entry)) ? calls.first() : calls.after(entry);
                    kind = 0;
                    continue;
                }
                int from = kind;
                kind = takeIndeterminate(from, calls.required.get(calls.indexAt(entry)));
                if (kind < 0) {
                    entry = calls.first();
                    kind = 0;
                    continue;
                }
                // Everything was tried before this return.
                Step<S> undone = back();
                if (undone == null) {
                    return new Verdict.Invalid(culprit(), "", engine);
                }
                if (undone.index >= 0) {
                    entry = calls.after(calls.callOf[undone.index]);
                    kind = 0;
                } else {
                    entry = firstReturn();
                    kind = ~undone.index + 1;
                }
            }
            return new Verdict.Valid(order(), engine);
        }

        private Operation culprit() {
            if (blocked == null) {
                throw new IllegalStateException("refuted without a reason");
            }
            return blocked;
        }

        private int firstReturn() {
            int entry = calls.first();
            while (calls.isCall(entry)) {
                entry = calls.after(entry);
            }
            return entry;
        }

        private boolean take(int index) {
            Operation operation = calls.required.get(index);
            S after = model.step(state, operation);
            if (after == null) {
                return false;
            }
            lifted[index >> 6] |= 1L << (index & 63);
            int lowBefore = lowWord;
            int highBefore = highWord;
            highWord = Math.max(highWord, index >> 6);
            while (lowWord < lifted.length - 1 && lifted[lowWord] == -1L) {
                lowWord++;
            }
            if (!tried.add(key(used, after))) {
                lifted[index >> 6] &= ~(1L << (index & 63));
                lowWord = lowBefore;
                highWord = highBefore;
                return false;
            }
            calls.lift(index);
            last = new Step<>(index, operation, state, used, last);
            state = after;
            return true;
        }

        /** Takes one of the classes from {@code first} on, answering -1; or answers their number when none helps. */
        private int takeIndeterminate(int first, Operation next) {
            if (blocked == null || next.returned() > blocked.returned()) {
                blocked = next;
            }
            for (int k = first; k < indeterminate.classCount(); k++) {
                int count = indeterminate.used(used, k);
                if (count == indeterminate.size(k)) {
                    continue;
                }
                Operation operation = indeterminate.member(k, count);
                S after = operation.called() < next.returned() ? model.step(state, operation) : null;
                if (after == null || after.equals(state)) {
                    continue;
                }
                long[] more = indeterminate.oneMore(used, k);
                if (tried.add(key(more, after))) {
                    last = new Step<>(~k, operation, state, used, last);
                    used = more;
                    state = after;
                    return -1;
                }
            }
            return indeterminate.classCount();
        }

        /** Undoes steps up to and including the last that had alternatives. */
        private @Nullable Step<S> back() {
            while (last != null) {
                Step<S> step = last;
                last = step.previous;
                state = step.before;
                used = step.usedBefore;
                if (step.index >= 0) {
                    int index = step.index;
                    lifted[index >> 6] &= ~(1L << (index & 63));
                    lowWord = Math.min(lowWord, index >> 6);
                    calls.putBack(index);
                }
                // A read changes nothing, so another operation in its place does not help either.
                if (step.index < 0 || !model.readOnly(step.operation)) {
                    return step;
                }
            }
            return null;
        }

        private Key key(long[] counts, S after) {
            int high = highWord;
            while (high >= lowWord && lifted[high] == 0) {
                high--;
            }
            int window = Math.max(0, high - lowWord + 1);
            long[] words = new long[1 + window + counts.length];
            words[0] = lowWord;
            System.arraycopy(lifted, lowWord, words, 1, window);
            System.arraycopy(counts, 0, words, 1 + window, counts.length);
            return new Key(words, after);
        }

        private List<Operation> order() {
            List<Operation> order = new ArrayList<>();
            for (Step<S> s = last; s != null; s = s.previous) {
                order.add(s.operation);
            }
            Collections.reverse(order);
            return order;
        }
    }

    /**
     * Calls and returns of the completed operations as a doubly linked list in the order of time, from which operations
     * are lifted out and put back, latest first. Entry 0 is the head; operations count from 0 in the order of their
     * calls.
     */
    static final class CallList {
        final List<Operation> required = new ArrayList<>();
        private final int[] operation;
        private final int[] next;
        private final int[] previous;
        private final int[] callOf;
        private final int[] returnOf;
        private int remaining;

        CallList(List<Operation> operations) {
            for (Operation o : operations) {
                if (o.required()) {
                    required.add(o);
                }
            }
            int[] events = Problem.timeline(required);
            remaining = required.size();
            operation = new int[events.length + 1];
            next = new int[events.length + 1];
            previous = new int[events.length + 1];
            callOf = new int[remaining];
            returnOf = new int[remaining];
            for (int e = 1; e <= events.length; e++) {
                int index = events[e - 1] >> 1;
                boolean returns = (events[e - 1] & 1) == 1;
                operation[e] = returns ? ~index : index;
                (returns ? returnOf : callOf)[index] = e;
                next[e - 1] = e;
                previous[e] = e - 1;
            }
        }

        int first() {
            return next[0];
        }

        int after(int entry) {
            return next[entry];
        }

        boolean isCall(int entry) {
            return operation[entry] >= 0;
        }

        int indexAt(int entry) {
            return isCall(entry) ? operation[entry] : ~operation[entry];
        }

        void lift(int index) {
            unlink(callOf[index]);
            unlink(returnOf[index]);
            remaining--;
        }

        void putBack(int index) {
            link(returnOf[index]);
            link(callOf[index]);
            remaining++;
        }

        private void unlink(int e) {
            next[previous[e]] = next[e];
            // The last entry links back to the head, whose own link is not used.
            previous[next[e]] = next[e] == 0 ? 0 : previous[e];
        }

        private void link(int e) {
            next[previous[e]] = e;
            if (next[e] != 0) {
                previous[next[e]] = e;
            }
        }
    }
}
