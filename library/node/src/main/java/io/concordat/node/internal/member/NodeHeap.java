package io.concordat.node.internal.member;

import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.text.internal.Logs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares the limits of a node with the heap that its JVM really has. A node starts in a heap that is too small,
 * because its data may be far below the limits.
 *
 * @param changes what the node keeps for listeners
 * @param real {@link Runtime#maxMemory}
 */
public record NodeHeap(Settings agreed, int groups, long changes, long real) {
    private static final Logger LOG = Logs.of(NodeHeap.class);
    private static final long MIB = 1 << 20;

    static NodeHeap of(Configuration configuration, Settings own, boolean keepsChanges) {
        return of(configuration.settings(), configuration.groups().size(), own, keepsChanges);
    }

    public static NodeHeap of(Settings agreed, int groups, Settings own, boolean keepsChanges) {
        return new NodeHeap(
                agreed,
                groups,
                keepsChanges ? ConfigKeys.bytes(own, "changes.kept-bytes") : 0,
                Runtime.getRuntime().maxMemory());
    }

    /** Logs the {@link #warning}, and returns what no limit claims of the {@code allowed} part of the heap. */
    public long check(long allowed) {
        String warning = warning();
        if (warning != null) {
            LOG.warn(warning);
        }
        return free(allowed) - forBuffers(allowed);
    }

    /**
     * The part of limits.entry-cache-bytes and limits.pending-bytes that each group can count on. The groups share one
     * of each, and as much more as the {@code allowed} part of the heap has room for.
     */
    public double bufferShare(long allowed) {
        return (double) (buffers() + forBuffers(allowed)) / (groups * buffers());
    }

    private long forBuffers(long allowed) {
        return Math.min(free(allowed), (groups - 1) * buffers());
    }

    private long buffers() {
        return ConfigKeys.bytes(agreed, "limits.entry-cache-bytes") + ConfigKeys.bytes(agreed, "limits.pending-bytes");
    }

    private long free(long allowed) {
        return Math.max(0, spare(Math.min(allowed, real)));
    }

    /** For a user who asks for more room: throws {@link ConfigRefused} where a start would only warn. */
    public void require() {
        if (warning() != null) {
            long needed = new HeapDemand(agreed, groups).heapWith(changes) / MIB;
            throw ConfigRefused.usage(
                    "the limits need " + needed + "MiB of heap, and this JVM has " + real / MIB + "MiB",
                    "-Xmx" + needed + "m plus what the program itself needs, or a lower limit of the state");
        }
    }

    public @Nullable String warning() {
        long missing = -spare(real);
        // Some collectors report the heap without one survivor space, which is up to a ninth of it.
        return missing <= real / 8
                ? null
                : "This JVM has " + real / MIB + "MiB of heap, about " + missing / MIB
                        + "MiB less than the limits need. Writes within the limits can end the JVM with an"
                        + " OutOfMemoryError. Raise -Xmx, or lower limits.state-bytes,"
                        + " limits.entry-cache-bytes or changes.kept-bytes.";
    }

    private long spare(long heap) {
        return new HeapDemand(agreed, groups).spare(heap) - changes;
    }
}
