package io.concordat.node.internal.directory;

import io.concordat.change.internal.CommandLimits;
import io.concordat.change.internal.EtcdQuota;
import io.concordat.change.internal.GroupLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HeapBudget;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The limits that init writes unless they were chosen. They are written and are no new defaults, because nodes and
 * clients of different versions must read the same values from one file.
 */
public final class InitialLimits {
    private static final String HEAP = "jvm.heap";
    private static final String CHANGES = "changes.kept-bytes";
    private static final Map<String, String> LARGE_COMMANDS =
            CommandLimits.expanded(Map.of(CommandLimits.KEY, "1536KiB"), Settings.NONE);

    private static final long QUEUE_OF_LARGE_COMMANDS = 12 << 20;

    private InitialLimits() {}

    /** A small heap keeps fewer changes for listeners. */
    public static void addToNode(SortedMap<String, String> own) {
        long fitting = ConfigKeys.bytes(Settings.of(own), HEAP) / 32;
        if (fitting < ConfigKeys.bytes(Settings.NONE, CHANGES)) {
            own.putIfAbsent(CHANGES, (fitting >> 20) + "MiB");
        }
    }

    /**
     * The {@code jvm.heap} that follows from a chosen size of the state. Empty if the heap was chosen too, or if the
     * default has room. Throws {@link ConfigRefused}.
     *
     * @param chosen keys of the cluster and of the node
     */
    public static Map<String, String> heapFor(Map<String, String> chosen) {
        if (chosen.containsKey(HEAP)
                || !(chosen.containsKey(GroupLimits.STATE) || chosen.containsKey(GroupLimits.BY_GROUP))) {
            return Map.of();
        }
        chosen.forEach((key, value) -> ConfigKeys.named(key).check(value));
        Settings whole = Settings.of(ConfigKeys.expanded(chosen, Settings.NONE));
        ConfigKeys.limits(whole);
        int groups = InitialGroups.of(List.of(), whole.text("groups", "")).size();
        long usual = ConfigKeys.bytes(Settings.NONE, HEAP);
        SortedMap<String, String> lowered = new TreeMap<>(chosen);
        fit(lowered, groups, usual - keptChanges(whole, groups));
        if (HeapBudget.spare(Settings.of(lowered), groups, usual) >= 0) {
            return Map.of();
        }
        long needed = HeapBudget.needed(whole, groups) + 2 * ConfigKeys.bytes(whole, CHANGES);
        return Map.of(HEAP, (Math.min(needed, ConfigKeys.named(HEAP).most()) >> 20) + "MiB");
    }

    /** Only the groups beside main keep changes. */
    private static long keptChanges(Settings own, int groups) {
        return groups > 1 ? Math.min(ConfigKeys.bytes(own, CHANGES), ConfigKeys.bytes(own, HEAP) / 2) : 0;
    }

    /** Throws {@link io.concordat.files.ConfigRefused} if the chosen limits do not fit the heap. */
    public static void addToCluster(SortedMap<String, String> agreed, int groups, Settings own) {
        Limits given = ConfigKeys.limits(Settings.of(ConfigKeys.expanded(agreed, Settings.NONE)));
        // All remote clients share one key. A quarter of limits.connections stays for the other keys.
        long shared = 3L * given.connections() / 4;
        agreed.putIfAbsent("limits.connections-per-client", Long.toString(shared));
        // They all connect at once after a change of leader, and must not evict each other while they wait.
        agreed.putIfAbsent("limits.half-open-connections", "768");
        long heap = ConfigKeys.bytes(own, HEAP);

        Set<String> chosen = Set.copyOf(agreed.keySet());
        agreed.putAll(GroupLimits.expanded(agreed, Settings.NONE));
        fit(agreed, groups, heap - keptChanges(own, groups));
        if (chosen.contains(CommandLimits.KEY)) {
            requireRoomForCommand(agreed, chosen, groups, heap);
        }
        HeapBudget.check(Settings.of(agreed), groups, heap);
        ConfigKeys.checkNewLimits(Settings.NONE, Settings.of(agreed));
        allowLargeCommands(agreed);
        if (chosen.contains(EtcdQuota.KEY)) {
            SortedMap<String, String> raised = new TreeMap<>(agreed);
            quota(agreed)
                    .neededLimits()
                    .forEach((key, value) -> raised.put(key, chosen.contains(key) ? agreed.get(key) : value));
            if (HeapBudget.spare(Settings.of(raised), groups, heap) >= 0) {
                agreed.putAll(raised);
            }
        }
    }

    /** Lowers the limits that were not chosen until they fit the heap, but not below what the largest command needs. */
    private static void fit(SortedMap<String, String> agreed, int groups, long heap) {
        SortedMap<String, String> fixed = ConfigKeys.expanded(agreed, Settings.NONE);
        SortedMap<String, String> lowered;
        do {
            agreed.clear();
            agreed.putAll(fixed);
            lowered = HeapBudget.fitting(agreed, groups, heap);
            fixed = ConfigKeys.expanded(agreed, Settings.of(lowered));
        } while (!fixed.equals(agreed));
        agreed.putAll(lowered);
    }

    /** The queues must not take so much of the heap that no client could store one command. */
    private static void requireRoomForCommand(
            SortedMap<String, String> agreed, Set<String> chosen, int groups, long heap) {
        Settings fitted = Settings.of(agreed);
        long command = CommandLimits.largestCommand(fitted);
        if (chosen.contains(GroupLimits.STATE)
                || !agreed.containsKey(GroupLimits.STATE)
                || GroupLimits.usual(fitted).state() > 2 * command) {
            return;
        }
        SortedMap<String, String> whole = new TreeMap<>(agreed);
        whole.remove(GroupLimits.STATE);
        long needed = HeapBudget.needed(Settings.of(whole), groups) + 2 * ConfigKeys.bytes(Settings.NONE, CHANGES);
        throw ConfigRefused.usage(
                "jvm.heap = " + ByteSizes.exact(heap) + " has no room to pass on and store commands of "
                        + ByteSizes.exact(command),
                "jvm.heap = " + ByteSizes.exact(needed) + ", or a lower " + CommandLimits.KEY);
    }

    /** After {@link #addToCluster}: throws {@link ConfigRefused} if a chosen quota could not be given its limits. */
    public static void requireQuota(Settings agreed, int groups) {
        EtcdQuota quota = quota(agreed.values());
        String shortfall = quota.shortfall();
        if (shortfall != null && agreed.values().containsKey(EtcdQuota.KEY)) {
            SortedMap<String, String> raised = new TreeMap<>(agreed.values());
            raised.putAll(quota.neededLimits());
            long heap = HeapBudget.needed(Settings.of(raised), groups) >> 20;
            throw ConfigRefused.usage(
                    shortfall, "a lower quota, or jvm.heap=" + heap + "MiB or more and no lower limits of the state");
        }
    }

    private static EtcdQuota quota(SortedMap<String, String> agreed) {
        return EtcdQuota.of(Settings.of(agreed), "main");
    }

    /** Commands of 1.5 MiB, unless a limit that they depend on was chosen, or a small heap has reduced one. */
    private static void allowLargeCommands(Map<String, String> agreed) {
        Limits limits = ConfigKeys.limits(Settings.of(new TreeMap<>(agreed)));
        boolean room = Math.min(limits.pendingBytes(), limits.receivingBytes()) >= QUEUE_OF_LARGE_COMMANDS
                && limits.peerFrameBytes() >= Limits.DEFAULTS.peerFrameBytes()
                && limits.connectionOutboundBytes() >= Limits.DEFAULTS.connectionOutboundBytes();
        if (room && LARGE_COMMANDS.keySet().stream().noneMatch(agreed::containsKey)) {
            agreed.putAll(LARGE_COMMANDS);
        }
    }
}
