package io.concordat.simulation.internal.twins;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One run. Copies are numbered from 0: first one copy of each member, then a second one of each twin.
 *
 * @param nodes the number of members
 * @param twins the members that have two copies
 * @param sides for each round, by bit and copy, on which side of the network a copy is
 */
public record Scenario(int nodes, List<Integer> twins, List<Integer> sides) {
    public Scenario {
        twins = List.copyOf(twins);
        sides = List.copyOf(sides);
    }

    public int copies() {
        return nodes + twins.size();
    }

    /** The member that copy number {@code copy} belongs to. */
    int member(int copy) {
        return copy < nodes ? copy + 1 : twins.get(copy - nodes);
    }

    boolean twinned(int member) {
        return twins.contains(member);
    }

    @Override
    public String toString() {
        return "twins " + twins + ", rounds " + sides.stream().map(this::side).collect(Collectors.joining(" "));
    }

    private String side(int round) {
        StringBuilder text = new StringBuilder();
        for (int copy = 0; copy < copies(); copy++) {
            text.append((round >> copy & 1) == 0 ? 'a' : 'b');
        }
        return text.toString();
    }

    /**
     * All scenarios of a size: every choice of twins, and in every round every way to split the copies in two sides or
     * in one. Scenarios that differ only by the order of the two copies of a twin are the same; {@link #first} accepts
     * one of them.
     */
    public record Scope(int nodes, int twins, int rounds) {
        private static final int MAX_COPIES = 16;

        public Scope {
            if (nodes < 4 || twins < 1 || rounds < 1 || nodes + twins > MAX_COPIES) {
                throw new IllegalArgumentException("a scope has 4 or more nodes, twins, rounds, and at most "
                        + MAX_COPIES + " copies: " + nodes + " nodes, " + twins + " twins, " + rounds + " rounds");
            }
        }

        private int splits() {
            return 1 << nodes + twins - 1;
        }

        /** The number of scenarios, equal ones included. A number always means the same scenario. */
        public long size() {
            long size = choices().size();
            for (int round = 0; round < rounds; round++) {
                size = Math.multiplyExact(size, splits());
            }
            return size;
        }

        private List<List<Integer>> choices() {
            List<List<Integer>> all = new ArrayList<>();
            choose(1, List.of(), all);
            return all;
        }

        private void choose(int from, List<Integer> chosen, List<List<Integer>> all) {
            if (chosen.size() == twins) {
                all.add(chosen);
                return;
            }
            for (int member = from; member <= nodes; member++) {
                List<Integer> more = new ArrayList<>(chosen);
                more.add(member);
                choose(member + 1, List.copyOf(more), all);
            }
        }

        /** Scenario {@code number}, from 0 to below {@link #size}. */
        public Scenario at(long number) {
            List<List<Integer>> choices = choices();
            long rest = number / choices.size();
            List<Integer> sides = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                // The first copy is always on side a, because exchanging the sides changes nothing.
                sides.add((int) (rest % splits()) << 1);
                rest /= splits();
            }
            return new Scenario(nodes, choices.get((int) (number % choices.size())), sides);
        }

        public Scenario random(long seed) {
            RandomSource random = new SeededRandom(seed);
            List<List<Integer>> choices = choices();
            List<Integer> sides = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                sides.add(random.below(splits()) << 1);
            }
            return new Scenario(nodes, choices.get(random.below(choices.size())), sides);
        }

        /** Whether {@code scenario} is the first of those that differ only by the order of copies. */
        public boolean first(Scenario scenario) {
            for (int twin = 0; twin < twins; twin++) {
                int one = scenario.twins().get(twin) - 1;
                int other = nodes + twin;
                for (int side : scenario.sides()) {
                    int swapped = swap(side, one, other);
                    if (swapped < side) {
                        return false;
                    }
                    if (swapped > side) {
                        break;
                    }
                }
            }
            return true;
        }

        private int swap(int side, int one, int other) {
            int differs = (side >> one ^ side >> other) & 1;
            int swapped = side ^ (differs << one | differs << other);
            return (swapped & 1) == 0 ? swapped : ~swapped & (1 << nodes + twins) - 1;
        }
    }
}
