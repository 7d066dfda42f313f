package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.HEAP;
import static io.concordat.memory.internal.MemorySetting.STATE;
import static io.concordat.memory.internal.MemorySetting.mebibytes;
import static io.concordat.memory.internal.MemorySetting.overlaid;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the user is told about a plan: a line for each limit that changes, and warnings. */
public record Consequences(List<String> limits, List<String> warnings) {
    public static final Consequences NONE = new Consequences(List.of(), List.of());

    /** About the most keyed state whose chunks the manifest of one snapshot can list. */
    private static final long LARGEST_SNAPSHOT = 24L << 30;

    /**
     * Compared with a new cluster that has only default settings. If no size was chosen, no limit has changed for the
     * user, who only learns how the groups share the heap.
     *
     * @param chosen keys of the cluster and of its nodes
     * @param own the keys that each node gets
     * @param etcdGroups the names of the groups with an etcd store
     */
    public static Consequences ofNewCluster(
            Settings chosen, HeapDemand planned, Settings own, List<String> etcdGroups) {
        Settings next = overlaid(planned.agreed(), own.values());
        SortedMap<String, String> limits = differences(FirstLimits.LARGE_COMMANDS, next, etcdGroups);
        limits.keySet().removeAll(chosen.values().keySet());
        if (chosen.values().keySet().stream().noneMatch(Consequences::isSize)) {
            limits.keySet().removeIf(limit -> !limit.equals(STATE.key));
            limits.replaceAll((limit, change) -> "Each of the " + planned.groups() + " groups has room for "
                    + ByteSizes.exact(STATE.in(next)) + " of state (" + limit + ").");
        }
        List<String> warnings = new ArrayList<>(beyondSnapshots(Settings.NONE, next));
        FirstLimits first = new FirstLimits(chosen, planned.groups());
        if (first.stateDisplacesCommands(own)) {
            warnings.add("The state leaves so little heap for the queues that the largest command is "
                    + ByteSizes.exact(CommandLimits.largestCommand(next)) + ". For larger ones, set "
                    + CommandLimits.KEY
                    + ", or create the cluster with jvm.heap = " + mebibytes(first.ampleHeap(own)) + ".");
        }
        return new Consequences(List.copyOf(limits.values()), warnings);
    }

    private static boolean isSize(String key) {
        return List.of(CommandLimits.KEY, GroupLimits.BY_GROUP, EtcdQuota.KEY).contains(key)
                || Stream.of(MemorySetting.values()).anyMatch(size -> size.key.equals(key));
    }

    /** The consequences of a change or a restore, without regard to the members. */
    public static Consequences between(Configuration present, Configuration next) {
        return between(present.settings(), next.settings(), etcdGroups(next));
    }

    public static Consequences between(Settings before, Settings next, List<String> etcdGroups) {
        return new Consequences(
                List.copyOf(differences(before, next, etcdGroups).values()), beyondSnapshots(before, next));
    }

    /** Also names whoever the change leaves full, and the members whose heap it may exceed. */
    public static Consequences ofChange(Configuration present, Configuration next, ClusterMemory memory) {
        // A removal deletes the group's own limit, which is no lower limit for anybody.
        if (next.groups().size() < present.groups().size()
                || HeapDemand.of(present).equals(HeapDemand.of(next))) {
            return NONE;
        }
        Consequences plain = between(present, next);
        List<String> warnings = new ArrayList<>(plain.warnings);
        LoweredLimit.between(present, next.settings(), memory).stream()
                .filter(LoweredLimit::reachesWarning)
                .forEach(limit -> warnings.add(limit.warning()));
        HeapDemand demand = HeapDemand.of(next);
        String advice = " Give it jvm.heap = " + mebibytes(demand.heap()) + " or more, or it will not start again.";
        memory.tooSmallFor(demand)
                .forEach(node -> warnings.add("Node " + node + " reports too little heap for these limits." + advice));
        if (demand.heap() > HeapDemand.of(present).heap()) {
            // Learners often answer too late. Within the default heap, that would be a false alarm at most creations.
            memory.withUnknownHeap().stream()
                    .filter(node -> present.roster().voter(node).isPresent() || demand.heap() > HEAP.byDefault)
                    .forEach(node -> warnings.add("Node " + node + " has not reported its heap." + advice));
        }
        if (memory.isIncomplete()
                && next.groups().size() > present.groups().size()
                && STATE.in(next.settings()) < STATE.in(present.settings())) {
            warnings.add("Some voters have not reported their heaps, so more may fit. Each needs jvm.heap = "
                    + mebibytes(demand.heap()) + ". If all have more, raise " + STATE.key + ".");
        }
        return new Consequences(plain.limits, warnings);
    }

    /** The changed limits that are not stored, and which a difference of two configurations therefore lacks. */
    public static List<String> implied(Configuration present, Configuration next) {
        SortedMap<String, String> lines = differences(present.settings(), next.settings(), etcdGroups(next));
        Stream.of(MemorySetting.values()).forEach(stored -> lines.remove(stored.key));
        return List.copyOf(lines.values());
    }

    /** A warning for each new limit that no snapshot could hold. */
    public static List<String> beyondSnapshots(Settings before, Settings next) {
        Set<Map.Entry<String, Long>> known = stateLimits(before).entrySet();
        return stateLimits(next).entrySet().stream()
                .filter(limit -> limit.getValue() > LARGEST_SNAPSHOT && !known.contains(limit))
                .map(limit -> limit.getKey() + " allows " + mebibytes(limit.getValue())
                        + ", but a snapshot holds only about "
                        + mebibytes(LARGEST_SNAPSHOT) + " of keys and values. A larger group cannot take snapshots or"
                        + " backups. Lower the limit, and use more groups or a durable store.")
                .toList();
    }

    private static SortedMap<String, Long> stateLimits(Settings agreed) {
        SortedMap<String, Long> limits = new TreeMap<>(Map.of(STATE.key, STATE.in(agreed)));
        GroupLimits.byGroup(agreed)
                .forEach((group, bytes) -> limits.put(GroupLimits.BY_GROUP + " for " + group, bytes));
        return limits;
    }

    private static List<String> etcdGroups(Configuration configuration) {
        return configuration.groups().stream()
                .filter(group -> group.services().contains("etcd"))
                .map(GroupDefinition::name)
                .toList();
    }

    /** Lines, by the names of their limits. */
    private static SortedMap<String, String> differences(Settings before, Settings next, List<String> etcdGroups) {
        SortedMap<String, String> lines = new TreeMap<>();
        for (MemorySetting each : MemorySetting.values()) {
            compare(lines, each.key, each.in(before), each.in(next));
        }
        compare(lines, CommandLimits.KEY, CommandLimits.largestCommand(before), CommandLimits.largestCommand(next));
        Function<String, GroupLimits> was = GroupLimits.ofEach(before);
        Function<String, GroupLimits> is = GroupLimits.ofEach(next);
        for (String group : GroupLimits.byGroup(next).keySet()) {
            compare(
                    lines,
                    "the share of a key in group " + group,
                    was.apply(group).perClient(),
                    is.apply(group).perClient());
        }
        for (String group : etcdGroups) {
            compare(
                    lines,
                    "the effective etcd.quota of group " + group,
                    EtcdQuota.of(before, group).effective(),
                    EtcdQuota.of(next, group).effective());
        }
        return lines;
    }

    private static void compare(Map<String, String> lines, String limit, long before, long next) {
        if (before != next) {
            lines.put(
                    limit,
                    limit + (next > before ? " rises from " : " falls from ") + ByteSizes.exact(before) + " to "
                            + ByteSizes.exact(next));
        }
    }
}
