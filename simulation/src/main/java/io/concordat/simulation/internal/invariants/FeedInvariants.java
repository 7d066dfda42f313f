package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What must hold for the changes that a client's listener gets from one group. */
public final class FeedInvariants {
    private final Checks checks;
    /** The commands that correct replicas have executed and not undone, by {@link CommandPosition#order}. */
    private final TreeMap<Long, Executed> executed = new TreeMap<>();

    private final Map<Integer, Long> settled = new TreeMap<>();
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

    /** The newest batch with a command; 0 if there is none. */
    public long newestChange() {
        return executed.isEmpty() ? 0 : CommandPosition.indexOf(executed.lastKey());
    }

    /** A listener that has had everything up to {@code last} gets the batch {@code index} with these commands. */
    public void delivered(long last, long index, List<Executed> commands) {
        checks.require(index > last, "changes-once", () -> "a listener gets batch " + index + " after " + last);
        SortedMap<Long, Executed> skipped = between(last, Math.max(last, index - 1));
        checks.require(
                skipped.isEmpty(),
                "changes-complete",
                () -> "a listener gets batch " + index + " after " + last + ", without " + skipped.values());
        List<Executed> real = List.copyOf(between(index - 1, index).values());
        checks.require(
                index <= newestBatch && commands.equals(real),
                "changes-are-real",
                () -> "a listener gets " + commands + " in batch " + index + ", which has " + real);
    }

    /**
     * Simulated nodes have room for all changes, so they lose some only when they take up a state.
     *
     * @param vouched whether members may lie. Otherwise the repair of a member can cause a gap in which nothing is lost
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
