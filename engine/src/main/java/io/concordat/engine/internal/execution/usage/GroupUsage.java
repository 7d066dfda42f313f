package io.concordat.engine.internal.execution.usage;

import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** One group's part of the {@link NodeUsage}, over all its epochs. Thread-safe. */
public final class GroupUsage {
    final CallTable calls;
    final String name;
    final String machine;
    final LongAdder executingNanos = new LongAdder();

    private volatile MapSizes maps = MapSizes.NONE;
    private volatile Map<String, Long> diskBytes = Map.of();

    GroupUsage(CallTable calls, String name, String machine) {
        this.calls = calls;
        this.name = name;
        this.machine = machine;
    }

    /** The applying loop was busy for so long. */
    public void worked(long nanos) {
        executingNanos.add(nanos);
    }

    public void counted(MapSizes present) {
        maps = present;
    }

    Map<String, Long> heapEntries() {
        return maps.heapEntries();
    }

    /** May wait for the disk. */
    Map<String, Long> diskBytes() {
        try {
            diskBytes = maps.diskBytes();
        } catch (UncheckedIOException closed) {
            // A snapshot is replacing the store, so the last estimate stays.
        }
        return diskBytes;
    }
}
