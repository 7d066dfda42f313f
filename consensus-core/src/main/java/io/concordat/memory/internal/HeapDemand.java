package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.MIB;
import static io.concordat.memory.internal.MemorySetting.QUEUES;
import static io.concordat.memory.internal.MemorySetting.STATE;

import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Settings;

/** The heap that the agreed limits of so many groups take when clients fill them all. */
public record HeapDemand(Settings agreed, int groups) {
    public static HeapDemand of(Configuration configuration) {
        return new HeapDemand(configuration.settings(), configuration.groups().size());
    }

    /** The smallest heap, in whole MiB, that holds the limits. */
    public long heap() {
        return heapFor(bytes() + MIB - 1);
    }

    /** A heap that also holds the changes for listeners, with a margin of the same size. */
    public long heapWith(long keptChanges) {
        return heap() + 2 * keptChanges;
    }

    /** The part of {@code heap} that the limits leave free; negative if they need more. */
    public long spare(long heap) {
        return usable(heap) - bytes();
    }

    public long bytes() {
        return apartFromStates() + dividingGroups() * STATE.in(agreed);
    }

    /** The highest {@code limits.state-bytes}, in whole MiB, with which the demand stays within {@code bytes}. */
    public long stateWithin(long bytes) {
        return Math.max(0, bytes - apartFromStates()) / Math.max(1, dividingGroups()) / MIB * MIB;
    }

    /** All that does not depend on {@code limits.state-bytes}. */
    long apartFromStates() {
        long queues = QUEUES.stream().mapToLong(queue -> queue.in(agreed)).sum();
        long ownLimits = GroupLimits.byGroup(agreed).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        return queues + ownLimits + (groups - 1) * GroupLimits.OF_AN_EMPTY_GROUP;
    }

    /** How many groups have no limit of their own. */
    int dividingGroups() {
        return Math.max(0, groups - GroupLimits.byGroup(agreed).size());
    }

    /** The node itself needs up to 32 MiB, and the garbage collector a sixteenth of the heap. */
    static long usable(long heap) {
        return heap - 32 * MIB - heap / 16;
    }

    static long heapFor(long bytes) {
        return ((bytes / MIB + 32) * 16 + 14) / 15 * MIB;
    }
}
