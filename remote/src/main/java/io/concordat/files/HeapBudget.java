package io.concordat.files;

import io.concordat.change.internal.CommandLimits;
import io.concordat.change.internal.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that the heap of a node has room for everything that clients can fill. Otherwise ordinary writes could stop
 * all nodes with an {@link OutOfMemoryError}.
 */
public final class HeapBudget {
    private static final String STATE = "limits.state-bytes";
    private static final String SHARE = "limits.state-bytes-per-client";

    private static final long MIB = 1 << 20;

    private HeapBudget() {}

    /** Throws {@link ConfigRefused} with values that fit. */
    public static void check(Settings agreed, int groups, long heap) {
        SortedMap<String, Long> filled = filled(agreed, groups);
        long needed = sum(filled) + fixed(agreed, groups);
        if (needed <= room(heap)) {
            return;
        }
        String keys = filled.keySet().stream()
                .map(key -> key + " = " + ConfigKeys.bytes(agreed, key) / MIB + "MiB")
                .collect(Collectors.joining(", "));
        String smaller = fitting(new TreeMap<>(), groups, heap).entrySet().stream()
                .map(limit -> limit.getKey() + " = " + limit.getValue())
                .collect(Collectors.joining(", "));
        throw ConfigRefused.usage(
                "the limits need " + needed / MIB + "MiB of heap, and jvm.heap = " + heap / MIB + "MiB has "
                        + room(heap) / MIB + "MiB for them: " + keys
                        + (groups > 1 ? ", for " + groups + " groups" : "")
                        + (byGroup(agreed).isEmpty() ? "" : ", and " + GroupLimits.BY_GROUP),
                "jvm.heap = " + (heapFor(needed) / MIB) + "MiB or more in node.toml, or as agreed settings "
                        + (smaller.isEmpty() ? "the defaults of these limits" : smaller)
                        + (CommandLimits.heapInTransit(agreed) > room(heap) / 4
                                ? ", with a lower " + CommandLimits.KEY
                                : ""));
    }

    /**
     * Throws {@link ConfigRefused} if {@code next} allows larger commands than the real heap of this JVM can take.
     * The states are left out: they may stay far below their limits, but a few commands fill the queues.
     */
    public static void checkJvm(Settings before, Settings next, long heap) {
        long command = CommandLimits.largestCommand(next);
        long needed = heapFor(CommandLimits.heapInTransit(next));
        if (command > CommandLimits.largestCommand(before) && needed > heap) {
            throw ConfigRefused.usage(
                    "commands of " + ByteSizes.exact(command) + " need " + needed / MIB
                            + "MiB of heap in addition to the state, and this JVM has " + heap / MIB + "MiB",
                    "a higher -Xmx, or a lower " + CommandLimits.KEY);
        }
    }

    /** The smallest heap that {@link #check} accepts. */
    public static long needed(Settings agreed, int groups) {
        return heapFor(claimed(agreed, groups) + MIB - 1);
    }

    /** The part of {@code heap} that the limits leave free; negative if they need more. */
    public static long spare(Settings agreed, int groups, long heap) {
        return room(heap) - claimed(agreed, groups);
    }

    /**
     * What has to be set beside {@code chosen} so that all fits: the defaults, reduced by one factor. Empty when the
     * defaults fit.
     */
    public static SortedMap<String, String> fitting(SortedMap<String, String> chosen, int groups, long heap) {
        Settings settings = Settings.of(chosen);
        TreeMap<String, String> reduced = new TreeMap<>();
        if (spare(settings, groups, heap) >= 0) {
            return reduced;
        }
        SortedMap<String, Long> reducible = filled(settings, groups);
        reducible.keySet().removeAll(chosen.keySet());
        long fixed = claimed(settings, groups) - sum(reducible);
        // Many groups get smaller states. The limits of the node serve all of them, so they shrink as for two.
        reducible.computeIfPresent(STATE, (key, all) -> Math.min(all, 2 * ConfigKeys.bytes(settings, STATE)));
        double factor = Math.min(1, Math.max(0, room(heap) - fixed) / (double) sum(reducible));
        for (String key : reducible.keySet()) {
            long least = Math.max(MIB, ConfigKeys.named(key).least());
            long fits = Math.max(least, (long) (ConfigKeys.bytes(Settings.NONE, key) * factor));
            if (factor < 1 || key.equals(STATE)) {
                reduced.put(key, fits / MIB + "MiB");
            }
        }
        if (reduced.remove(STATE) != null) {
            // It gets the rest, because the minimum of the other limits may be above their reduced value.
            TreeMap<String, String> all = new TreeMap<>(chosen);
            all.putAll(reduced);
            all.put(STATE, "0B");
            long state =
                    Math.max(1, spare(Settings.of(all), groups, heap) / Math.max(1, usual(settings, groups)) / MIB);
            reduced.put(STATE, state + "MiB");
            if (!chosen.containsKey(SHARE)) {
                reduced.put(SHARE, Math.max(1, state / 2) + "MiB");
            }
        }
        return reduced;
    }

    /** The node itself needs up to 32 MiB, and the garbage collector a sixteenth of the heap. */
    private static long room(long heap) {
        return heap - 32 * MIB - heap / 16;
    }

    private static long heapFor(long needed) {
        return ((needed / MIB + 32) * 16 + 14) / 15 * MIB;
    }

    private static long claimed(Settings agreed, int groups) {
        return sum(filled(agreed, groups)) + fixed(agreed, groups);
    }

    /** What {@link #fitting} cannot reduce. */
    private static long fixed(Settings agreed, int groups) {
        return sum(byGroup(agreed)) + (groups - 1) * GroupLimits.OF_AN_EMPTY_GROUP;
    }

    /** How many groups have no bound of their own. */
    private static int usual(Settings agreed, int groups) {
        return Math.max(0, groups - byGroup(agreed).size());
    }

    private static Map<String, Long> byGroup(Settings agreed) {
        return GroupLimits.byGroup(agreed);
    }

    private static SortedMap<String, Long> filled(Settings agreed, int groups) {
        TreeMap<String, Long> filled = new TreeMap<>();
        filled.put(STATE, usual(agreed, groups) * ConfigKeys.bytes(agreed, STATE));
        CommandLimits.OF_THE_NODE.forEach(key -> filled.put(key, ConfigKeys.bytes(agreed, key)));
        return filled;
    }

    private static long sum(Map<String, Long> filled) {
        return filled.values().stream().mapToLong(Long::longValue).sum();
    }
}
