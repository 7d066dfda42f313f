package io.concordat.runtime.internal;

import io.concordat.protocol.SnapshotMark.SnapshotId;

/** Which states take long to rebuild or to fetch. Sizes are those of snapshots. Nothing here decides a result. */
public final class LargeStates {
    private static final long LARGE_BYTES = 16 << 20;

    /** Executing a byte of the log costs over ten times as much as loading a byte of a snapshot. */
    private static final int STATE_PER_REPLAY = 32;

    private LargeStates() {}

    public static boolean isLarge(long stateBytes) {
        return stateBytes > LARGE_BYTES;
    }

    /** The bytes of log that add noticeably to the loading of a large state. It changes only when the state doubles. */
    public static long longReplayBytes(long stateBytes) {
        return Long.highestOneBit(stateBytes / STATE_PER_REPLAY);
    }

    /** Whether the transfer may outlast the next snapshots, and is too costly to begin again. */
    public static boolean takesLongToFetch(SnapshotId id) {
        return id.leastStoreBytes() > 0 || isLarge(id.bytes());
    }
}
