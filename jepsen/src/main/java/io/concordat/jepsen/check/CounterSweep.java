package io.concordat.jepsen.check;

import io.concordat.jepsen.check.ConfigurationSearch.Configuration;
import io.concordat.jepsen.check.ConfigurationSearch.Trail;
import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.Counter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counters that only rise. An operation that saw a value was executed at that value, so the order of such operations is
 * fixed. Only the adds that saw nothing are searched: they fill the gaps. If all add the same number there is no
 * choice, and the search is nearly linear; else indeterminate adds make it a subset sum problem.
 */
final class CounterSweep implements Decider {
    private static final int MAX_DELTAS = 16;

    @Override
    public String name() {
        return "counter-sweep";
    }

    @Override
    public <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        Optional<Run> run = start(problem, budget, true);
        if (run.isEmpty()) {
            return Optional.empty();
        }
        Verdict verdict = run.get().run();
        if (verdict instanceof Verdict.Invalid) {
            // With look-ahead a refutation is found early, but not the operation that causes it.
            Verdict located = start(problem, budget, false).orElseThrow().run();
            verdict = located instanceof Verdict.Invalid ? located : verdict;
        }
        if (verdict instanceof Verdict.Unknown unknown && unknown.cause().equals(ConfigurationSearch.TOO_MANY_OPEN)) {
            return Optional.empty();
        }
        return Optional.of(verdict);
    }

    /** Empty unless {@code problem} is of a counter that this engine handles. */
    static Optional<Run> start(Problem<?> problem, SearchBudget budget, boolean lookAhead) {
        if (!(problem.model() instanceof Counter counter) || counter.bounded()) {
            return Optional.empty();
        }
        TreeSet<Long> deltas = new TreeSet<>();
        for (Operation o : problem.operations()) {
            if (o.completed() && !o.required()) {
                return Optional.empty();
            }
            if (!counter.readOnly(o)) {
                deltas.add(Counter.delta(o));
            }
        }
        if (deltas.size() > MAX_DELTAS || (!deltas.isEmpty() && (deltas.first() < 1 || deltas.last() > 1L << 40))) {
            return Optional.empty();
        }
        Problem<Long> numbers = new Problem<>(counter, (Long) problem.initial(), problem.operations());
        long[] ascending = deltas.stream().mapToLong(Long::longValue).toArray();
        return Optional.of(new Run(numbers, ascending, budget, lookAhead));
    }

    /** One run. The {@code used} of a configuration are the indeterminate adds, by delta. */
    static final class Run extends ConfigurationSearch<Long> {
        /** For an operation that saw no value. */
        private static final long NO_VALUE_SEEN = Long.MIN_VALUE;

        private final long[] deltas;
        /** Indeterminate adds by delta, in the order of their calls. */
        private final List<List<Operation>> unanswered = new ArrayList<>();
        /** By operation: the index of its delta; -1 for a read. */
        private final int[] delta;
        /** By operation: the value just before it, or {@link #NO_VALUE_SEEN}. */
        private final long[] before;
        /** By event: the least value at which an operation called then or later must be executed. */
        private final long[] least;

        private long future;

        Run(Problem<Long> problem, long[] deltas, SearchBudget budget, boolean lookAhead) {
            super(problem, budget, "counter-sweep", (used, other) -> CoinExchange.covers(deltas, used, other));
            this.deltas = deltas;
            pruned = true;
            frontier.add(new Configuration<>(problem.initial(), 0, new long[deltas.length], null));
            for (int i = 0; i < deltas.length; i++) {
                unanswered.add(new ArrayList<>());
            }
            delta = new int[operations.size()];
            before = new long[operations.size()];
            for (int i = 0; i < before.length; i++) {
                Operation o = operations.get(i);
                boolean read = o.f().equals("read");
                Long seen = o.completed() ? Counter.observed(o) : null;
                delta[i] = read ? -1 : Arrays.binarySearch(deltas, Counter.delta(o));
                before[i] = seen == null ? NO_VALUE_SEEN : read ? seen : seen - Counter.delta(o);
            }
            least = new long[timeline.length + 1];
            least[timeline.length] = Long.MAX_VALUE;
            for (int e = timeline.length - 1; e >= 0; e--) {
                int index = timeline[e] >> 1;
                boolean call = (timeline[e] & 1) == 0;
                boolean counts = lookAhead && call && before[index] != NO_VALUE_SEEN;
                least[e] = counts ? Math.min(least[e + 1], before[index]) : least[e + 1];
            }
        }

        @Override
        void passing(int event) {
            future = least[event + 1];
        }

        @Override
        void indeterminate(int index) {
            unanswered.get(delta[index]).add(operations.get(index));
        }

        @Override
        List<Operation> unusedIn(Configuration<Long> c) {
            List<Operation> found = new ArrayList<>();
            for (int d = 0; d < deltas.length; d++) {
                List<Operation> all = unanswered.get(d);
                found.addAll(all.subList((int) c.used[d], all.size()));
            }
            return found;
        }

        @Override
        void called(int slot) {
            int index = indexAt(slot);
            if (delta[index] < 0) {
                long wanted = before[index];
                frontier.replaceAll(c -> wanted != NO_VALUE_SEEN && wanted != c.state
                        ? c
                        : new Configuration<>(c.state, c.taken | 1L << slot, c.used, new Trail(at(slot), c.trail)));
            }
        }

        /** Raises the value to the lowest one at which an operation in flight must be executed; takes a blind one. */
        @Override
        void expand(Configuration<Long> c, int wanted) {
            int lowest = -1;
            for (long rest = open & ~c.taken; rest != 0; rest &= rest - 1) {
                int slot = Long.numberOfTrailingZeros(rest);
                if (before[indexAt(slot)] != NO_VALUE_SEEN
                        && (lowest < 0 || precedes(indexAt(slot), indexAt(lowest)))) {
                    lowest = slot;
                }
            }
            if (lowest >= 0) {
                long value = before[indexAt(lowest)];
                if (value < c.state) {
                    return;
                }
                if (value <= future) {
                    new Filling(c, lowest, wanted).fill(deltas.length - 1, value - c.state);
                }
            }
            if (before[indexAt(wanted)] == NO_VALUE_SEEN) {
                long value = c.state + deltas[delta[indexAt(wanted)]];
                reachWithReads(value, c.taken | 1L << wanted, c.used, new Trail(at(wanted), c.trail), wanted);
            }
        }

        /** If two operations need the same value, the read is executed first, because the add changes it. */
        private boolean precedes(int one, int other) {
            return before[one] < before[other] || (before[one] == before[other] && delta[one] < 0);
        }

        /** Reads in flight of this value take effect at once. Impossible when an operation must see a smaller value. */
        private void reachWithReads(long value, long takenSoFar, long[] used, @Nullable Trail trailSoFar, int wanted) {
            if (value > future) {
                return;
            }
            long taken = takenSoFar;
            Trail trail = trailSoFar;
            for (long rest = open & ~taken; rest != 0; rest &= rest - 1) {
                int slot = Long.numberOfTrailingZeros(rest);
                int index = indexAt(slot);
                if (before[index] == NO_VALUE_SEEN) {
                    continue;
                }
                if (before[index] < value) {
                    return;
                }
                if (before[index] == value && delta[index] < 0) {
                    taken |= 1L << slot;
                    trail = new Trail(at(slot), trail);
                }
            }
            reach(value, taken, used, trail, wanted);
        }

        /** All ways to raise the value by blind adds to where {@code target} can be executed. */
        private final class Filling {
            private final Configuration<Long> from;
            private final int target;
            private final int wanted;
            private final long[] chosen = new long[deltas.length];

            Filling(Configuration<Long> from, int target, int wanted) {
                this.from = from;
                this.target = target;
                this.wanted = wanted;
            }

            void fill(int d, long gap) {
                if (exhausted(held())) {
                    return;
                }
                if (gap == 0) {
                    Arrays.fill(chosen, 0, d + 1, 0);
                    take();
                } else if (d >= 0) {
                    long most = Math.min(gap / deltas[d], available(d));
                    for (long n = most; n >= 0 && (d > 0 || n * deltas[0] == gap); n--) {
                        chosen[d] = n;
                        fill(d - 1, gap - n * deltas[d]);
                    }
                }
            }

            private long available(int d) {
                long count = unanswered.get(d).size() - from.used[d];
                for (long rest = open & ~from.taken; rest != 0; rest &= rest - 1) {
                    count += blind(Long.numberOfTrailingZeros(rest), d) ? 1 : 0;
                }
                return count;
            }

            private boolean blind(int slot, int d) {
                return delta[indexAt(slot)] == d && before[indexAt(slot)] == NO_VALUE_SEEN;
            }

            private void take() {
                long taken = from.taken;
                long[] used = from.used.clone();
                Trail trail = from.trail;
                for (int d = 0; d < deltas.length; d++) {
                    for (long n = chosen[d]; n > 0; n--) {
                        int slot = earliest(d, taken);
                        if (slot >= 0) {
                            taken |= 1L << slot;
                            trail = new Trail(at(slot), trail);
                        } else {
                            trail = new Trail(unanswered.get(d).get((int) used[d]++), trail);
                        }
                    }
                }
                taken |= 1L << target;
                trail = new Trail(at(target), trail);
                int index = indexAt(target);
                long raised = delta[index] < 0 ? 0 : deltas[delta[index]];
                reachWithReads(before[index] + raised, taken, used, trail, wanted);
            }

            /** The slot of the operation in flight that returns first; -1 when only indeterminate ones are left. */
            private int earliest(int d, long taken) {
                int best = -1;
                for (long rest = open & ~taken; rest != 0; rest &= rest - 1) {
                    int slot = Long.numberOfTrailingZeros(rest);
                    if (blind(slot, d) && (best < 0 || at(slot).returned() < at(best).returned())) {
                        best = slot;
                    }
                }
                return best;
            }
        }
    }

    /** Whether coins can be exchanged for others: each of the others for a group of its own with the same total. */
    static final class CoinExchange {
        private static final int EFFORT = 300;

        private final long[] values;
        private final long[] surplus;
        private final long[] lacking;
        private int effort = EFFORT;

        private CoinExchange(long[] values, long[] surplus, long[] lacking) {
            this.values = values;
            this.surplus = surplus;
            this.lacking = lacking;
        }

        /**
         * Whether the adds left after {@code used} can replace those left after {@code other}, by delta. Both used the
         * same total. False also when it takes too long to find out.
         */
        static boolean covers(long[] values, long[] used, long[] other) {
            long[] surplus = new long[values.length];
            long[] lacking = new long[values.length];
            boolean same = true;
            for (int i = 0; i < values.length; i++) {
                long more = other[i] - used[i];
                surplus[i] = Math.max(0, more);
                lacking[i] = Math.max(0, -more);
                same &= more == 0;
            }
            return same || new CoinExchange(values, surplus, lacking).next(values.length - 1);
        }

        private boolean next(int largest) {
            int at = largest;
            while (at >= 0 && lacking[at] == 0) {
                at--;
            }
            if (at < 0) {
                return true;
            }
            lacking[at]--;
            boolean found = group(values[at], at - 1, at);
            lacking[at]++;
            return found;
        }

        private boolean group(long rest, int coin, int largest) {
            if (--effort < 0) {
                return false;
            }
            if (rest == 0) {
                return next(largest);
            }
            if (coin < 0) {
                return false;
            }
            for (long n = Math.min(surplus[coin], rest / values[coin]); n >= 0; n--) {
                surplus[coin] -= n;
                boolean found = group(rest - n * values[coin], coin - 1, largest);
                surplus[coin] += n;
                if (found) {
                    return true;
                }
            }
            return false;
        }
    }
}
