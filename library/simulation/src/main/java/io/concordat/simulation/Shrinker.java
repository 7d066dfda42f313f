package io.concordat.simulation;

import io.concordat.engine.internal.execution.diagnosis.EarlierCommands;
import io.concordat.simulation.Simulation.Shrunk;
import io.concordat.simulation.SimulationResult.InjectedFault;
import io.concordat.simulation.SimulationResult.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Looks for a smaller run of a seed that breaks the same invariant: less time, fewer faults, and attacks on fewer kinds
 * of messages (delta debugging, Zeller and Hildebrandt 2002). Every fault has random numbers of its own, so the others
 * stay as they are when it is left out.
 */
final class Shrinker {
    private final Simulation simulation;
    private final SimulationResult failed;
    private Duration time;
    private List<Integer> faults;
    private List<String> messages;
    private SimulationResult result;
    private long deadline;

    /** @param time how long faults happen in {@code simulation} */
    public Shrinker(Simulation simulation, Duration time, SimulationResult failed) {
        this.simulation = simulation;
        this.failed = failed;
        this.time = time;
        this.faults = numbers(failed);
        this.messages = simulation.messages();
        this.result = failed;
    }

    public Shrunk shrink(Duration limit) {
        deadline = System.nanoTime() + limit.toNanos();
        SimulationResult before;
        do {
            before = result;
            Duration untilViolation = Duration.ofMillis(violation(result).atNanos() / 1_000_000 + 1);
            if (untilViolation.compareTo(time) < 0) {
                fails(untilViolation, faults, messages);
            }
            reduce(() -> faults, fewer -> fails(time, fewer, messages));
            reduce(() -> messages, fewer -> fails(time, faults, fewer));
            // A violation during the recovery does not show when its cause happened.
            if (time.toSeconds() >= 1 && inTime()) {
                fails(Duration.ofMillis(time.toMillis() / 2), faults, messages);
            }
        } while (before != result && inTime());
        return new Shrunk(time, faults, messages, result, story());
    }

    private boolean inTime() {
        return System.nanoTime() - deadline < 0;
    }

    /** Leaves out large parts first, then single elements. */
    private <T> void reduce(Supplier<List<T>> needed, Predicate<List<T>> fails) {
        for (int part = needed.get().size(); part >= 1; part /= 2) {
            int from = 0;
            while (from < needed.get().size() && inTime()) {
                List<T> fewer = new ArrayList<>(needed.get());
                fewer.subList(from, Math.min(fewer.size(), from + part)).clear();
                from += fails.test(fewer) ? 0 : part;
            }
        }
    }

    /** Keeps this run as the smallest if it breaks the same invariant. */
    private boolean fails(Duration otherTime, List<Integer> otherFaults, List<String> otherMessages) {
        SimulationResult other =
                restricted(otherTime, otherFaults, otherMessages).run(failed.seed());
        if (other.passed()
                || !violation(other).invariant().equals(violation(failed).invariant())) {
            return false;
        }
        time = otherTime;
        faults = numbers(other);
        messages = otherMessages;
        result = other;
        return true;
    }

    private Simulation restricted(Duration otherTime, List<Integer> otherFaults, List<String> otherMessages) {
        return simulation.time(otherTime).onlyFaults(Set.copyOf(otherFaults)).onlyMessages(Set.copyOf(otherMessages));
    }

    private static Violation violation(SimulationResult run) {
        return run.violations().get(0);
    }

    private static List<Integer> numbers(SimulationResult run) {
        return run.faultList().stream()
                .map(InjectedFault::number)
                .distinct()
                .sorted()
                .toList();
    }

    private String story() {
        TraceSummary story = new TraceSummary(violation(result).atNanos());
        SimulationResult again = restricted(time, faults, messages).trace(story).run(failed.seed());
        if (again.passed() || violation(again).atNanos() != story.until) {
            return "seed " + failed.seed() + " does not fail in the same way twice. Look for clocks, random numbers"
                    + " and static fields in the state machine, the workload and its model.";
        }
        List<String> lines = new ArrayList<>();
        lines.add((inTime() ? "the smallest run" : "the smallest run found in time") + " of seed " + failed.seed()
                + " has " + faults.size() + " of " + numbers(failed).size() + " faults"
                + (faults.isEmpty() ? "" : ":"));
        result.faultList().forEach(fault -> lines.add("  " + fault));
        if (!messages.isEmpty()) {
            lines.add("attacks on " + String.join(", ", messages)
                    + " remain; they may only influence the timing. The last ones:");
            lines.addAll(story.attacks.values());
        }
        // The commands explain a wrong result better than the messages of the protocol do.
        if (!EarlierCommands.areIn(violation(result).message())) {
            lines.add("its last messages:");
            lines.addAll(story.events.values());
        }
        lines.add("then " + violation(result));
        return String.join("\n", lines);
    }

    /** The end of a run, without heartbeats. A line that repeats itself appears once, with its last time. */
    private static final class TraceSummary implements Trace {
        private static final Set<String> SHOWN =
                Set.of("send", "role", "start", "crash", "powercut", "fault", "refused", "attack");
        private static final int MAX_LINES = 20;
        private static final int MAX_DETAIL = 160;

        private final Map<String, String> events = new LinkedHashMap<>();
        private final Map<String, String> attacks = new LinkedHashMap<>();
        private final long until;

        TraceSummary(long until) {
            this.until = until;
        }

        @Override
        public void line(long nanos, int process, String what, String detail) {
            boolean heartbeat = what.equals("send") && (detail.contains(" Beat[") || detail.contains(" Heartbeat"));
            if (!SHOWN.contains(what) || heartbeat || detail.isEmpty() || nanos > until) {
                return;
            }
            Map<String, String> last = what.equals("attack") ? attacks : events;
            String text = "process " + process + "  " + what + " "
                    + (detail.length() > MAX_DETAIL ? detail.substring(0, MAX_DETAIL) + " …" : detail);
            last.remove(text);
            last.put(text, String.format(Locale.ROOT, "  %.6f s  %s", nanos / 1e9, text));
            if (last.size() > MAX_LINES) {
                last.remove(last.keySet().iterator().next());
            }
        }
    }
}
