package io.concordat.jepsen.check;

import io.concordat.jepsen.check.ConfigurationSearch.Configuration;
import io.concordat.jepsen.check.ConfigurationSearch.Trail;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The {@link ConfigurationSearch} for any model. */
final class FrontierSearch implements SearchAlgorithm {
    @Override
    public String name() {
        return "frontier";
    }

    @Override
    public <S> Verdict decide(Problem<S> problem, SearchBudget budget) {
        return new Run<>(problem, budget).run();
    }

    static final class Run<S> extends ConfigurationSearch<S> {
        private final IndeterminateOperations indeterminate;
        /** How many indeterminate operations of each class were called. */
        private final int[] available;
        /** By slot: the class of indeterminate operations with the same effect, or -1. */
        private final int[] effectClass = new int[Long.SIZE];
        /** By slot: equal operations that return earlier. They take effect first, because no result shows the order. */
        private final long[] earlierTwins = new long[Long.SIZE];

        private long readers;

        Run(Problem<S> problem, SearchBudget budget) {
            this(problem, budget, new IndeterminateOperations(problem));
        }

        private Run(Problem<S> problem, SearchBudget budget, IndeterminateOperations indeterminate) {
            super(problem, budget, "frontier", indeterminate::atMost);
            this.indeterminate = indeterminate;
            available = new int[indeterminate.classCount()];
            frontier.add(new Configuration<>(problem.initial(), 0, indeterminate.noneUsed(), null));
        }

        @Override
        void indeterminate(int index) {
            available[indeterminate.classOf(operations.get(index))]++;
        }

        @Override
        void called(int slot) {
            Operation operation = at(slot);
            long bit = 1L << slot;
            effectClass[slot] = indeterminate.classLike(model, operation);
            earlierTwins[slot] = 0;
            for (long rest = open; rest != 0; rest &= rest - 1) {
                int other = Long.numberOfTrailingZeros(rest);
                if (twins(operation, at(other))) {
                    if (at(other).returned() < operation.returned()) {
                        earlierTwins[slot] |= 1L << other;
                    } else {
                        earlierTwins[other] |= bit;
                    }
                }
            }
            if (model.readOnly(operation)) {
                readers |= bit;
                frontier.replaceAll(c -> model.step(c.state, operation) == null
                        ? c
                        : new Configuration<>(c.state, c.taken | bit, c.used, new Trail(operation, c.trail)));
            }
        }

        private static boolean twins(Operation one, Operation other) {
            return one.f().equals(other.f())
                    && Objects.equals(one.argument(), other.argument())
                    && Objects.equals(one.result(), other.result());
        }

        @Override
        void returned(int slot) {
            long others = ~(1L << slot);
            readers &= others;
            for (int i = 0; i < earlierTwins.length; i++) {
                earlierTwins[i] &= others;
            }
        }

        @Override
        List<Operation> unusedIn(Configuration<S> c) {
            List<Operation> found = new ArrayList<>();
            for (int k = 0; k < available.length; k++) {
                for (int i = indeterminate.used(c.used, k); i < available[k]; i++) {
                    found.add(indeterminate.member(k, i));
                }
            }
            return found;
        }

        @Override
        void expand(Configuration<S> c, int wanted) {
            for (long rest = open & ~c.taken; rest != 0; rest &= rest - 1) {
                if (model.hopeless(c.state, at(Long.numberOfTrailingZeros(rest)))) {
                    pruned = true;
                    return;
                }
            }
            boolean[] covered = new boolean[available.length];
            for (long rest = open & ~c.taken; rest != 0; rest &= rest - 1) {
                int slot = Long.numberOfTrailingZeros(rest);
                S state = (earlierTwins[slot] & ~c.taken) == 0 ? model.step(c.state, at(slot)) : null;
                if (state != null) {
                    if (effectClass[slot] >= 0) {
                        covered[effectClass[slot]] = true;
                    }
                    reachWithReads(state, c.taken | (1L << slot), c.used, new Trail(at(slot), c.trail), wanted);
                }
            }
            for (int k = 0; k < available.length; k++) {
                int used = indeterminate.used(c.used, k);
                // A completed operation with the same effect goes first: the indeterminate one can follow in its place.
                if (used < available[k] && !covered[k]) {
                    Operation operation = indeterminate.member(k, used);
                    S state = model.step(c.state, operation);
                    if (state != null && !state.equals(c.state)) {
                        long[] more = indeterminate.oneMore(c.used, k);
                        reachWithReads(state, c.taken, more, new Trail(operation, c.trail), wanted);
                    }
                }
            }
        }

        /** Reads in flight that fit the state take effect at once: that excludes nothing. */
        private void reachWithReads(S state, long takenSoFar, long[] used, Trail trailSoFar, int wanted) {
            long taken = takenSoFar;
            Trail trail = trailSoFar;
            for (long rest = readers & ~taken; rest != 0; rest &= rest - 1) {
                int slot = Long.numberOfTrailingZeros(rest);
                if (model.step(state, at(slot)) != null) {
                    taken |= 1L << slot;
                    trail = new Trail(at(slot), trail);
                }
            }
            reach(state, taken, used, trail, wanted);
        }
    }
}
