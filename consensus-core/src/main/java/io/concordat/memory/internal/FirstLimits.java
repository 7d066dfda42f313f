package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.CONNECTION_OUTBOUND;
import static io.concordat.memory.internal.MemorySetting.HEAP;
import static io.concordat.memory.internal.MemorySetting.KEPT_CHANGES;
import static io.concordat.memory.internal.MemorySetting.MIB;
import static io.concordat.memory.internal.MemorySetting.PEER_FRAME;
import static io.concordat.memory.internal.MemorySetting.PENDING;
import static io.concordat.memory.internal.MemorySetting.PER_CLIENT;
import static io.concordat.memory.internal.MemorySetting.QUEUES;
import static io.concordat.memory.internal.MemorySetting.RECEIVING;
import static io.concordat.memory.internal.MemorySetting.STATE;
import static io.concordat.memory.internal.MemorySetting.mebibytes;
import static io.concordat.memory.internal.MemorySetting.overlaid;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The limits that a new cluster stores in addition to the {@code chosen} ones. They are no new defaults, because nodes
 * and clients of all releases must read the same values from one file. Each founder derives them alone, so they may
 * change only with the engine revision.
 */
record FirstLimits(Settings chosen, int groups) {
    static final Settings LARGE_COMMANDS =
            Settings.of(CommandLimits.expanded(Map.of(CommandLimits.KEY, "1536KiB"), Settings.NONE));

    private static final long QUEUE_OF_LARGE_COMMANDS = 12 * MIB;

    /** The limits in a heap that is large enough for every default. */
    Settings unreduced() {
        return Settings.of(CommandLimits.expanded(KeyShare.following(chosen.values(), Settings.NONE), Settings.NONE));
    }

    /** Lowers what was not chosen until it fits the heap of {@code own}, but not below what the commands need. */
    Settings fittedTo(Settings own) {
        // Only the groups other than main keep changes.
        long heap = HEAP.in(own) - (groups > 1 ? Math.min(KEPT_CHANGES.in(own), HEAP.in(own) / 2) : 0);
        Settings fixed = unreduced();
        while (true) {
            SortedMap<String, String> lowered = reductions(fixed, heap);
            Settings needed = Settings.of(CommandLimits.expanded(fixed.values(), Settings.of(lowered)));
            if (needed.equals(fixed)) {
                return overlaid(fixed, lowered);
            }
            fixed = needed;
        }
    }

    /** The defaults that {@code fixed} leaves open, reduced by one factor. Empty if they fit as they are. */
    SortedMap<String, String> reductions(Settings fixed, long heap) {
        SortedMap<String, String> reduced = new TreeMap<>();
        HeapDemand demand = new HeapDemand(fixed, groups);
        if (demand.spare(heap) >= 0) {
            return reduced;
        }
        List<MemorySetting> open =
                QUEUES.stream().filter(queue -> !queue.isSetIn(fixed)).toList();
        long queues = open.stream().mapToLong(queue -> queue.byDefault).sum();
        long states = STATE.isSetIn(fixed) ? 0 : demand.dividingGroups() * STATE.byDefault;
        // Many groups get smaller states. The queues serve all of them, so they shrink as for two.
        double factor = Math.max(0, demand.spare(heap) + queues + states)
                / (double) (queues + Math.min(states, 2 * STATE.byDefault));
        if (factor < 1) {
            // A sixteenth of its default is the lowest value that a queue accepts.
            open.forEach(
                    queue -> reduced.put(queue.key, mebibytes((long) (queue.byDefault * Math.max(1.0 / 16, factor)))));
        }
        if (!STATE.isSetIn(fixed)) {
            long state = new HeapDemand(overlaid(fixed, reduced), groups).stateWithin(HeapDemand.usable(heap));
            reduced.put(STATE.key, mebibytes(Math.max(MIB, state)));
            if (!PER_CLIENT.isSetIn(fixed)) {
                reduced.put(PER_CLIENT.key, mebibytes(Math.max(MIB, state / 2)));
            }
        }
        return reduced;
    }

    boolean choosesState() {
        return STATE.isSetIn(chosen) || chosen.values().containsKey(GroupLimits.BY_GROUP);
    }

    /** Whether the chosen state leaves the queues too small for commands that a larger heap would allow. */
    boolean stateDisplacesCommands(Settings own) {
        return choosesState() && allowLargeCommands(unreduced()) && !allowLargeCommands(fittedTo(own));
    }

    /** The heap in which nothing is reduced. */
    long ampleHeap(Settings own) {
        return new HeapDemand(unreduced(), groups).heapWith(KEPT_CHANGES.in(own));
    }

    private static boolean allowLargeCommands(Settings limits) {
        return Math.min(PENDING.in(limits), RECEIVING.in(limits)) >= QUEUE_OF_LARGE_COMMANDS
                && PEER_FRAME.in(limits) >= PEER_FRAME.byDefault
                && CONNECTION_OUTBOUND.in(limits) >= CONNECTION_OUTBOUND.byDefault
                && Collections.disjoint(
                        LARGE_COMMANDS.values().keySet(), limits.values().keySet());
    }

    /** The chosen settings, with the largest command that a new cluster with enough heap would add. */
    Settings withLargeCommands() {
        return allowLargeCommands(unreduced()) ? overlaid(chosen, LARGE_COMMANDS.values()) : chosen;
    }

    /** The settings to store. They exceed the heap if the chosen ones leave no other way. */
    Settings completed(Settings own) {
        Settings fitted = fittedTo(own);
        requireStateForCommand(fitted, HEAP.in(own));
        Settings all = allowLargeCommands(fitted) ? overlaid(fitted, LARGE_COMMANDS.values()) : fitted;
        if (!chosen.values().containsKey(EtcdQuota.KEY)) {
            return all;
        }
        Map<String, String> forQuota = new TreeMap<>(EtcdQuota.of(all, "main").neededLimits());
        forQuota.keySet().removeAll(chosen.values().keySet());
        Settings raised = overlaid(all, forQuota);
        return new HeapDemand(raised, groups).spare(HEAP.in(own)) >= 0 ? raised : all;
    }

    /** The queues must not take so much of the heap that no client could store one command. */
    private void requireStateForCommand(Settings fitted, long heap) {
        long command = CommandLimits.largestCommand(fitted);
        boolean reduced = STATE.isSetIn(fitted) && !STATE.isSetIn(chosen);
        if (chosen.values().containsKey(CommandLimits.KEY) && reduced && STATE.in(fitted) <= 2 * command) {
            Settings whole = overlaid(fitted, Map.of(STATE.key, mebibytes(STATE.byDefault)));
            throw new PlanRefused(
                    PlanRefused.Reason.COMMAND_TOO_LARGE,
                    "jvm.heap = " + ByteSizes.exact(heap) + " has no room to pass on and store commands of "
                            + ByteSizes.exact(command),
                    "jvm.heap = " + mebibytes(new HeapDemand(whole, groups).heapWith(KEPT_CHANGES.byDefault))
                            + ", or a lower " + CommandLimits.KEY);
        }
    }
}
