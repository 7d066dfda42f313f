package io.concordat.engine.internal.replica;

import io.concordat.batch.Batch;
import io.concordat.config.Limits;
import io.concordat.engine.internal.snapshot.Manifest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the largest entry and the largest piece of a snapshot can travel between members. A frame that does not fit
 * is dropped each time it is sent. An entry in it blocks all later ones, also the change that would raise the limit.
 */
final class FrameLimits {
    /** For the envelope and its signatures. */
    private static final int AROUND_BYTES = 16 << 10;

    private FrameLimits() {}

    /**
     * Null if {@code next} can be used. A cluster may keep the values that it has, or no other change could be made.
     *
     * @param present null if it has one member, and so has sent no frame yet
     */
    static @Nullable String violation(@Nullable Limits present, Limits next) {
        long needed = (long) Math.max(Batch.maxSize(next), Manifest.Chunk.MAX) + AROUND_BYTES;
        if (needed <= Math.min(next.peerFrameBytes(), next.connectionOutboundBytes())
                || (present != null && involved(present).equals(involved(next)))) {
            return null;
        }
        return "limits.peer-frame-bytes and limits.connection-outbound-bytes must each be at least "
                + (needed + 1_023) / 1_024 + "KiB, to hold "
                + (Batch.maxSize(next) > Manifest.Chunk.MAX + 1_024
                        ? "an entry of limits.batch-bytes or limits.bundle-bytes"
                        : "a piece of a snapshot");
    }

    private static List<Integer> involved(Limits limits) {
        return List.of(Batch.maxSize(limits), limits.peerFrameBytes(), limits.connectionOutboundBytes());
    }
}
