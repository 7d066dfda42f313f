package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.HEAP;
import static io.concordat.memory.internal.MemorySetting.KEPT_CHANGES;
import static io.concordat.memory.internal.MemorySetting.QUEUES;
import static io.concordat.memory.internal.MemorySetting.STATE;
import static io.concordat.memory.internal.MemorySetting.mebibytes;
import static io.concordat.memory.internal.MemorySetting.overlaid;

import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits, and a heap that holds them. There is one factory for each way in which a cluster gets limits or members. All
 * take values that have passed the checks of their keys, and refuse with {@link PlanRefused}.
 *
 * @param settings the agreed ones, to be stored
 * @param heap the {@code jvm.heap} for them
 */
public record MemoryPlan(Settings settings, long heap) {
    private static final long LARGEST_HEAP = 64L << 30;

    /** The default heap grows no further than this for the sake of large commands alone. */
    private static final long GROWN_DEFAULT_HEAP = HEAP.byDefault * 3 / 2;

    /** For limits and a heap that are both given. */
    public static MemoryPlan of(HeapDemand demand, long heap) {
        Settings agreed = demand.agreed();
        if (demand.spare(heap) >= 0) {
            return new MemoryPlan(agreed, heap);
        }
        long usable = HeapDemand.usable(heap);
        String keys = Stream.concat(QUEUES.stream(), Stream.of(STATE))
                .map(each -> each.key + " = " + mebibytes(each.in(agreed)))
                .collect(Collectors.joining(", "));
        throw new PlanRefused(
                PlanRefused.Reason.HEAP_TOO_SMALL,
                "the limits need " + mebibytes(demand.bytes()) + " of heap, and jvm.heap = " + mebibytes(heap) + " has "
                        + mebibytes(usable) + " for them: " + keys
                        + (demand.groups() > 1 ? ", for " + demand.groups() + " groups" : "")
                        + (GroupLimits.byGroup(agreed).isEmpty() ? "" : ", and " + GroupLimits.BY_GROUP),
                cures(demand, heap));
    }

    /** Only those that would be accepted: a heap has a maximum, and a group has a least limit. */
    private static String cures(HeapDemand demand, long heap) {
        SortedMap<String, String> reduced = reducedDefaults(demand.groups(), heap);
        String limits = reduced.entrySet().stream()
                .map(limit -> limit.getKey() + " = " + limit.getValue())
                .collect(Collectors.joining(", "));
        String lessDemand = new HeapDemand(Settings.of(reduced), demand.groups()).spare(heap) < 0
                ? "fewer groups"
                : "as agreed settings " + (limits.isEmpty() ? "the defaults of these limits" : limits);
        boolean largeCommands = CommandLimits.heapInTransit(demand.agreed()) > HeapDemand.usable(heap) / 4;
        return (demand.heap() > LARGEST_HEAP
                        ? ""
                        : "jvm.heap = " + mebibytes(demand.heap()) + " or more in node.toml, or ")
                + lessDemand
                + (largeCommands ? ", with a lower " + CommandLimits.KEY : "");
    }

    /**
     * For a new cluster. What was not chosen shrinks to fit the heap. A heap that was not chosen grows before a chosen
     * state is refused or lowers the largest command.
     *
     * @param own the chosen keys of each node
     */
    public static MemoryPlan ofNewCluster(Settings chosen, int groups, Settings own) {
        Settings sized = overlaid(own, grownHeap(chosen, groups, own));
        return of(new HeapDemand(new FirstLimits(chosen, groups).completed(sized), groups), HEAP.in(sized));
    }

    /** For a cluster in a test. It accepts the commands that a new cluster accepts, but has no heap to fit into. */
    public static Settings ofTestCluster(Settings chosen) {
        return new FirstLimits(chosen, 1).withLargeCommands();
    }

    /** The {@code jvm.heap} of {@link #ofNewCluster}, as a setting. Empty if it is that of {@code own}. */
    public static Map<String, String> grownHeap(Settings chosen, int groups, Settings own) {
        FirstLimits limits = new FirstLimits(chosen, groups);
        boolean exceeds = exceedsHeap(chosen, groups, own);
        if (HEAP.isSetIn(own) || !(exceeds || limits.stateDisplacesCommands(own))) {
            return Map.of();
        }
        return Map.of(
                HEAP.key, mebibytes(Math.min(exceeds ? LARGEST_HEAP : GROWN_DEFAULT_HEAP, limits.ampleHeap(own))));
    }

    /** Whether a chosen state does not fit the heap of {@code own}, even with the smallest queues. */
    public static boolean exceedsHeap(Settings chosen, int groups, Settings own) {
        FirstLimits limits = new FirstLimits(chosen, groups);
        return limits.choosesState() && new HeapDemand(limits.fittedTo(own), groups).spare(HEAP.in(own)) < 0;
    }

    /**
     * For a node that joins, or that a restore creates. A heap that was not chosen grows as far as that of the founders
     * may have grown unasked. Beyond that, the user must confirm that the machine has the memory.
     */
    public static MemoryPlan ofNewMember(HeapDemand demand, Settings own) {
        boolean grows = !HEAP.isSetIn(own) && demand.spare(HEAP.byDefault) < 0 && demand.spare(GROWN_DEFAULT_HEAP) >= 0;
        return of(demand, grows ? demand.heapWith(KEPT_CHANGES.in(own)) : HEAP.in(own));
    }

    /** For a change that adds groups. {@code memory} must have a quorum of answers, and no old voter. */
    public static MemoryPlan ofCreation(Configuration present, Configuration added, ClusterMemory memory) {
        int groups = added.groups().size();
        if (groups == present.groups().size() || HeapDemand.of(added).spare(memory.heap()) >= 0) {
            return new MemoryPlan(added.settings(), memory.heap());
        }
        return of(new HeapDemand(new HeapDivision(present, added, memory).settings(), groups), memory.heap());
    }

    /**
     * {@code present} with {@code chosen} and the limits that follow from it. Nothing shrinks to fit a heap here: each
     * member accepts or refuses the result.
     */
    public static Settings changed(Settings present, Map<String, String> chosen) {
        return overlaid(present, CommandLimits.expanded(KeyShare.following(chosen, present), present));
    }

    /** The limits to set so that the defaults fit {@code heap}. Empty if they do. */
    public static SortedMap<String, String> reducedDefaults(int groups, long heap) {
        return new FirstLimits(Settings.NONE, groups).reductions(Settings.NONE, heap);
    }

    /** Adds what follows from the heap to the keys of a new node: a small heap keeps fewer changes for listeners. */
    public static void completeNode(Map<String, String> own) {
        long fitting = HEAP.in(overlaid(Settings.NONE, own)) / 32;
        if (fitting < KEPT_CHANGES.byDefault) {
            own.putIfAbsent(KEPT_CHANGES.key, mebibytes(fitting));
        }
    }

    /** The keys of a node, with the heap of this plan. */
    public Settings appliedTo(Settings own) {
        return heap == HEAP.in(own) ? own : overlaid(own, Map.of(HEAP.key, mebibytes(heap)));
    }

    /** Refuses the plan of a new cluster if a chosen etcd quota could not be given its limits. */
    public MemoryPlan requireQuota(int groups) {
        EtcdQuota quota = EtcdQuota.of(settings, "main");
        String shortfall = quota.shortfall();
        if (shortfall != null && settings.values().containsKey(EtcdQuota.KEY)) {
            long needed = new HeapDemand(overlaid(settings, quota.neededLimits()), groups).heap();
            throw new PlanRefused(
                    PlanRefused.Reason.QUOTA_TOO_LARGE,
                    shortfall,
                    "a lower quota, or jvm.heap=" + mebibytes(needed) + " or more and no lower limits of the state");
        }
        return this;
    }

    /**
     * For a change in a JVM with so much real heap, which must suffice if commands become larger. The states are left
     * out: they may stay far below their limits, but a few commands fill the queues.
     */
    public static MemoryPlan ofCommands(Settings before, Settings next, long realHeap) {
        long command = CommandLimits.largestCommand(next);
        long needed = HeapDemand.heapFor(CommandLimits.heapInTransit(next));
        if (command > CommandLimits.largestCommand(before) && needed > realHeap) {
            throw new PlanRefused(
                    PlanRefused.Reason.COMMAND_TOO_LARGE,
                    "commands of " + ByteSizes.exact(command) + " need " + mebibytes(needed)
                            + " of heap in addition to the state, and this JVM has " + mebibytes(realHeap),
                    "a higher -Xmx, or a lower " + CommandLimits.KEY);
        }
        return new MemoryPlan(next, realHeap);
    }
}
