package io.concordat.simulation;

import io.concordat.engine.internal.execution.diagnosis.EarlierCommands;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.machines.ReplyKinds;
import io.concordat.simulation.internal.world.ByzantineCounts;
import io.concordat.simulation.internal.world.FaultCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The results of several seeds. Thread-safe: seeds may be added from the threads they ran on. */
public final class SimulationReport {
    private final List<SimulationResult> failures = new ArrayList<>();
    private final FaultTally faults = new FaultTally();
    private final ByzantineTally byzantine = new ByzantineTally();
    private final ReplyKinds replies = new ReplyKinds();
    private long seeds;
    private long simulatedNanos;
    private long events;
    private long invariantChecks;
    private long traceHash;

    private final Function<SimulationResult, String> explanation;

    public SimulationReport() {
        this(failed -> "");
    }

    SimulationReport(Function<SimulationResult, String> explanation) {
        this.explanation = explanation;
    }

    public synchronized void add(SimulationResult result) {
        seeds++;
        simulatedNanos += result.simulatedNanos();
        events += result.events();
        invariantChecks += result.invariantChecks();
        // A sum, because seeds end in any order.
        traceHash += SeededRandom.mix(result.seed() ^ result.traceHash());
        faults.counts.add(result.faults().counts);
        byzantine.counts.add(result.byzantine().counts);
        replies.add(result.replies());
        if (!result.passed()) {
            failures.add(result);
        }
    }

    public synchronized boolean passed() {
        return failures.isEmpty();
    }

    public synchronized List<SimulationResult> failures() {
        return List.copyOf(failures);
    }

    /** To be read when all seeds have been added. */
    public FaultTally faults() {
        return faults;
    }

    /** To be read when all seeds have been added. */
    public ByzantineTally byzantine() {
        return byzantine;
    }

    /**
     * For each record of a typed workload, how often the first group has given each kind of reply: a record's name, a
     * constant, {@code true}, {@code empty} and so on.
     */
    public synchronized SortedMap<String, SortedMap<String, Long>> replies() {
        return replies.byRequest();
    }

    public synchronized long seeds() {
        return seeds;
    }

    public synchronized double simulatedSeconds() {
        return simulatedNanos / 1e9;
    }

    public synchronized long events() {
        return events;
    }

    public synchronized long invariantChecks() {
        return invariantChecks;
    }

    /** Equal when every seed ran exactly as in another build: the same events at the same times. */
    public synchronized long traceHash() {
        return traceHash;
    }

    @Override
    public synchronized String toString() {
        return seeds + " seeds, " + failures.size() + " failures, " + events + " events, faults " + faults.fired()
                + coverage();
    }

    private String coverage() {
        List<String> led = byzantine.byBehaviour().entrySet().stream()
                .map(each -> each.getKey() + (each.getValue().led() > 0 ? " has led" : " has never led"))
                .toList();
        return (replies().isEmpty() ? "" : ", replies " + replies())
                + (led.isEmpty() ? "" : ", Byzantine members " + led);
    }

    /**
     * Throws {@link AssertionError} with every failed seed and its violation, and the first one shrunk. For a typed
     * workload, it first prints this report to stdout, which shows what the seeds have tested.
     */
    public void orThrow() {
        if (!replies().isEmpty()) {
            System.out.println(this);
        }
        if (!passed()) {
            String shrunk = explanation.apply(failures().get(0));
            throw new AssertionError(failures().stream()
                            .map(f -> "seed " + f.seed() + ": " + f.violations().get(0))
                            .map(text -> EarlierCommands.areIn(shrunk) ? EarlierCommands.removeFrom(text) : text)
                            .collect(Collectors.joining("\n"))
                    + "\n" + shrunk);
        }
    }

    /** How often each Byzantine behaviour was shown, and how correct replicas reacted. */
    public static final class ByzantineTally {
        private final ByzantineCounts counts;

        public ByzantineTally() {
            this(new ByzantineCounts());
        }

        ByzantineTally(ByzantineCounts counts) {
            this.counts = counts;
        }

        /**
         * The counts of one behaviour.
         *
         * @param deviated messages that a correct replica would not have sent, or would not have withheld
         * @param refused messages of such a replica that correct replicas dropped
         * @param contradictions contradictory statements of such a replica that correct replicas kept as evidence
         * @param deposed times that a correct replica left a view in which such a replica was primary
         * @param executed batches that correct replicas executed beside such a replica
         * @param led times that a correct replica entered a view in which such a replica was primary
         */
        public record Counts(long deviated, long refused, long contradictions, long deposed, long executed, long led) {}

        /** How often Byzantine replicas changed each field of a message, by the state of the sender. */
        public SortedMap<String, TreeMap<String, Long>> changedFields() {
            return Collections.unmodifiableSortedMap(counts.changedFields);
        }

        /** By the name of the behaviour. */
        public SortedMap<String, Counts> byBehaviour() {
            return Collections.unmodifiableSortedMap(counts.byBehaviour);
        }
    }

    /** How often each fault was injected, and into replicas of which role. */
    public static final class FaultTally {
        private static final Set<String> NO_ROLES = Set.of("down", "world");

        private final FaultCounts counts;

        public FaultTally() {
            this(new FaultCounts());
        }

        FaultTally(FaultCounts counts) {
            this.counts = counts;
        }

        /**
         * What happened around changes of the cluster: {@code epochs} that began, {@code void-entries}, {@code
         * destroyed-nodes}, {@code upgrades-under-faults}, and crashes by step, such as {@code
         * powercut-while-switching}. What never happened is absent.
         */
        public SortedMap<String, Long> handovers() {
            return Collections.unmodifiableSortedMap(counts.handovers);
        }

        /** By fault name; a fault that never happened is absent. */
        public SortedMap<String, Long> fired() {
            TreeMap<String, Long> fired = new TreeMap<>();
            counts.byRole.forEach((fault, roles) -> fired.put(fault, sum(roles.values())));
            return fired;
        }

        /** By fault name, then by role. */
        public SortedMap<String, TreeMap<String, Long>> byRole() {
            return Collections.unmodifiableSortedMap(counts.byRole);
        }

        private static long sum(Collection<Long> times) {
            return times.stream().mapToLong(Long::longValue).sum();
        }

        /**
         * The roles that a fault never met, one sentence each. A role counts only if the fault should have met it
         * {@code expected} times or more, by the number of these faults and the usual share of that role in others.
         */
        public List<String> missing(double expected) {
            Set<String> met = new TreeSet<>();
            counts.byRole.values().forEach(roles -> met.addAll(roles.keySet()));
            met.removeAll(NO_ROLES);
            List<String> lines = new ArrayList<>();
            counts.byRole.forEach((fault, roles) -> {
                long hit = replicas(roles);
                for (String role : met) {
                    if (!roles.containsKey(role) && hit * usualShare(role, fault) >= expected) {
                        lines.add("fault " + fault + " struck " + hit + " replicas, never a " + role);
                    }
                }
            });
            return lines;
        }

        /** The median, because a few faults aim at certain moments, and so meet a rare role far more often. */
        private double usualShare(String role, String except) {
            double[] shares = counts.byRole.entrySet().stream()
                    .filter(fault -> !fault.getKey().equals(except) && replicas(fault.getValue()) > 0)
                    .mapToDouble(fault -> (double) fault.getValue().getOrDefault(role, 0L) / replicas(fault.getValue()))
                    .sorted()
                    .toArray();
            return shares.length == 0 ? 0 : shares[shares.length / 2];
        }

        private static long replicas(Map<String, Long> byRole) {
            return byRole.entrySet().stream()
                    .filter(role -> !NO_ROLES.contains(role.getKey()))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }
    }
}
