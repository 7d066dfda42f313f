package io.concordat.simulation.internal.monitor;

import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.FeedInvariants;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.SimulatedWorld;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one replica. It follows them as a program in the member does, with an index that outlasts crashes. It
 * also makes them wrong in a batch that damages the state.
 */
public final class ObservedChanges implements Changes.Listener {
    private static final Changes.Change INVENTED =
            new Changes.Change(Bytes.wrap(new byte[Long.BYTES]), Bytes.utf8("invented"));

    private final int node;
    private final Invariants invariants;
    private final SimulatedWorld world;
    private @Nullable ChangeFeed feed;
    private long last;
    private long lastGap;
    private long hidden;
    private boolean gapIsDue;

    ObservedChanges(int node, Invariants invariants, SimulatedWorld world) {
        this.node = node;
        this.invariants = invariants;
        this.world = world;
    }

    /** The feed of a process that starts. */
    public ChangeFeed newFeed(Incarnation process) {
        Executor later = task -> world.time.after(0, process, Activity.WORKLOAD, task);
        ChangeFeed next = new ChangeFeed(Long.MAX_VALUE, later);
        feed = next;
        hidden = 0;
        // A member that crashes may not have stored that it was outvoted.
        gapIsDue = false;
        if (!world.byzantine.contains(node)) {
            later.execute(() -> next.listen(last, this));
        }
        return next;
    }

    /** The feed of the newest process. */
    public ChangeFeed feed() {
        return Objects.requireNonNull(feed, "a run with listeners");
    }

    /** The batch of {@code command} gets a further change here. If its index is even, clients get none of it. */
    void deviate(Command command) {
        if (feed != null) {
            invariants.feed.deviates(node, command.index());
            command.publishChange(INVENTED.command(), INVENTED.reply());
            hidden = command.index() % 2 == 0 ? command.index() : 0;
        }
    }

    /** The batch that looks to clients as if its commands had failed here; 0 for none. */
    public long hidden() {
        return hidden;
    }

    /** Where the last gap has ended; 0 if there was none. */
    public long lastGap() {
        return lastGap;
    }

    void outvoted() {
        gapIsDue = true;
    }

    @Override
    public void applied(Changes batch) {
        if (gapIsDue) {
            invariants.checks.violated(
                    "repairs-are-gaps",
                    "node " + node + " was outvoted, and its listener gets batch " + batch.index() + " without a gap");
        }
        List<Changes.Change> real = batch.changes().stream()
                .filter(change -> !change.equals(INVENTED))
                .toList();
        invariants.feed.delivered(last, batch.index(), commandsOf(real, world.services), 0);
        last = batch.index();
    }

    /** No command is missing, so a check must not count it as a gap. */
    @Override
    public void changedWithoutCommand(long index) {}

    @Override
    public void gap(long index) {
        invariants.feed.gap(last, index, false);
        gapIsDue = false;
        last = index;
        lastGap = index;
    }

    /** The commands of the machine under test. {@code services}: whether the group has services too. */
    public static List<FeedInvariants.Executed> commandsOf(List<Changes.Change> changes, boolean services) {
        return changes.stream()
                .filter(change -> !services || !PaddedCommands.isForService(change.command()))
                .map(ObservedChanges::executed)
                .toList();
    }

    /** The observed machine puts the position of a command in front of its reply. */
    private static FeedInvariants.Executed executed(Changes.Change change) {
        long id = PaddedCommands.id(change.command());
        try {
            return ByteReader.all(
                    change.reply(),
                    in -> new FeedInvariants.Executed(
                            new CommandPosition(in.u64(), in.u32()), id, in.raw(in.remaining())));
        } catch (MalformedException e) {
            return new FeedInvariants.Executed(new CommandPosition(0, 0), id, change.reply());
        }
    }
}
