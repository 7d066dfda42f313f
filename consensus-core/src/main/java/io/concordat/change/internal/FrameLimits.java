package io.concordat.change.internal;

import io.concordat.batch.Batch;
import io.concordat.config.Limits;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * Whether the largest entry and the largest piece of a snapshot can travel. A frame that does not fit is dropped each
 * time it is sent. An entry in it blocks all later ones, also the change that would raise the limit.
 *
 * @param entryBytes 0 with a single member, which sends no entry. It still sends snapshots, for backups
 */
public record FrameLimits(int entryBytes, int frameBytes, int outboundBytes) {
    /** For the envelope and its signatures. */
    private static final int AROUND_BYTES = 16 << 10;

    public static FrameLimits of(Limits limits, int members) {
        return new FrameLimits(
                members > 1 ? Batch.maxSize(limits) : 0, limits.peerFrameBytes(), limits.connectionOutboundBytes());
    }

    /** Null if all fits. */
    public @Nullable String violation() {
        long needed = (long) Math.max(entryBytes, SnapshotId.CHUNK_BYTES) + AROUND_BYTES;
        if (needed <= Math.min(frameBytes, outboundBytes)) {
            return null;
        }
        return "limits.peer-frame-bytes and limits.connection-outbound-bytes must each be at least "
                + (needed + 1_023) / 1_024 + "KiB, to hold "
                + (entryBytes > SnapshotId.CHUNK_BYTES + 1_024
                        ? "an entry of limits.batch-bytes or limits.bundle-bytes"
                        : "a piece of a snapshot");
    }

    /** A cluster may keep the values that it has, or it could be neither changed nor restored. */
    public @Nullable String violationAfter(FrameLimits before) {
        return equals(before) ? null : violation();
    }
}
