package io.concordat.simulation;

import io.concordat.simulation.SimulationReport.ByzantineTally;
import io.concordat.simulation.SimulationReport.FaultTally;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * The result of one seed.
 *
 * @param violations empty when every invariant held
 * @param simulatedNanos virtual time, recovery included
 * @param faultList all faults in the order of time
 * @param traceHash equal for equal plans, on one build
 * @param replied operations with a result; the other {@code asked} ones were refused or have an unknown outcome
 * @param replies as {@link SimulationReport#replies}
 */
public record SimulationResult(
        long seed,
        List<Violation> violations,
        long simulatedNanos,
        long events,
        long invariantChecks,
        FaultTally faults,
        List<InjectedFault> faultList,
        long traceHash,
        long asked,
        long replied,
        long refused,
        long unknown,
        ByzantineTally byzantine,
        SortedMap<String, SortedMap<String, Long>> replies) {

    public boolean passed() {
        return violations.isEmpty();
    }

    /** One fault: its number in the run, what it was, and when in virtual nanoseconds. */
    public record InjectedFault(int number, String what, long atNanos) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.3f s: %s", atNanos / 1e9, what);
        }
    }

    /** A broken invariant: its name, what happened, and when in virtual nanoseconds. */
    public record Violation(String invariant, String message, long atNanos) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s at %.6f s: %s", invariant, atNanos / 1e9, message);
        }
    }
}
