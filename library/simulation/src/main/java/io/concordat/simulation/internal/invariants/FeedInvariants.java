package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A listener gets every change of its group, or a gap. */
public final class FeedInvariants {
    private final Checks checks;
    /** The commands that correct replicas have executed and not undone, by {@link CommandPosition#order}. */
    private final TreeMap<Long, Executed> executed = new TreeMap<>();

    private final Map<Integer, Long> settled = new TreeMap<>();
    /** The replicas that have had wrong changes in a batch, by its index. */
    private final TreeMap<Long, Set<Integer>> deviations = new TreeMap<>();

    private long newestBatch;
    private long newestRestart;

    /** A command, by its id, and the reply of the machine under test. */
    public record Executed(CommandPosition position, long id, Bytes reply) {}

    FeedInvariants(Checks checks) {
        this.checks = checks;
    }

    public void executed(Executed command) {
        executed.putIfAbsent(command.position().order(), command);
    }

    /** The state of a correct replica is at {@code index}. Unless that is its next batch, it has taken up a state. */
    public void settled(int node, long index) {
        Long before = settled.put(node, index);
        if (before == null || index != before + 1) {
            newestRestart = Math.max(newestRestart, index);
        }
        newestBatch = Math.max(newestBatch, index);
    }

    /** A replica whose state is damaged has other changes in the batch {@code index} than the others. */
    public void deviates(int node, long index) {
        deviations.computeIfAbsent(index, first -> new TreeSet<>()).add(node);
    }

    /** Whether the replicas with the right changes may be too few to outvote those with wrong ones. */
    private boolean mayMislead(long index, int trusted) {
        Set<Integer> deviating = deviations.getOrDefault(index, Set.of());
        return deviating.size() > 1 || deviating.contains(trusted) || (deviating.size() == 1 && index <= newestRestart);
    }

    /** The newest batch with a command; 0 if there is none. */
    public long newestChange() {
        return executed.isEmpty() ? 0 : CommandPosition.indexOf(executed.lastKey());
    }

    /**
     * A listener that has had everything up to {@code last} gets the batch {@code index} with these commands.
     *
     * @param trusted the learner that it has chosen as its source, or 0
     */
    public void delivered(long last, long index, List<Executed> commands, int trusted) {
        checks.require(index > last, "changes-once", () -> "a listener gets batch " + index + " after " + last);
        SortedMap<Long, Executed> skipped = between(last, Math.max(last, index - 1));
        checks.require(
                skipped.keySet().stream().allMatch(order -> mayMislead(CommandPosition.indexOf(order), trusted)),
                "changes-complete",
                () -> "a listener gets batch " + index + " after " + last + ", without " + skipped.values());
        List<Executed> real = List.copyOf(between(index - 1, index).values());
        checks.require(
                index <= newestBatch && (commands.equals(real) || mayMislead(index, trusted)),
                "changes-are-real",
                () -> "a listener gets " + commands + " in batch " + index + ", which has " + real);
    }

    /**
     * Simulated nodes have room for all changes, so they lose some only when they take up a state.
     *
     * @param vouched whether the listener gets only what f+1 voters send. One that may have trusted fewer, as under
     *     Raft or at a learner, gets a gap at their repair, even if nothing is lost
     */
    public void gap(long last, long index, boolean vouched) {
        checks.require(
                last <= index && index <= newestBatch && (!vouched || last < newestRestart),
                "gaps-are-real",
                () -> "a listener at " + last + " gets a gap up to " + index + "; the newest batch is " + newestBatch
                        + ", and no correct replica has taken up a state after " + newestRestart);
    }

    private SortedMap<Long, Executed> between(long after, long through) {
        return executed.subMap(CommandPosition.afterBatch(after), false, CommandPosition.afterBatch(through), true);
    }
}
