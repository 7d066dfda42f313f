package io.concordat.pacing.internal;

/** Which states take long to rebuild or to fetch. Sizes are those of snapshots. Nothing here decides a result. */
public final class LargeStates {
    private static final long LARGE_BYTES = 16 << 20;

    /** Executing a byte of the log costs over ten times as much as loading a byte of a snapshot. */
    private static final int STATE_PER_REPLAY = 32;

    /** Executing a byte of the log takes about as long as fetching and importing so many bytes of a store. */
    private static final int STORE_PER_LOG = 16;

    private LargeStates() {}

    public static boolean isLarge(long stateBytes) {
        return stateBytes > LARGE_BYTES;
    }

    /** The bytes of log that add noticeably to the loading of a large state. It changes only when the state doubles. */
    public static long longReplayBytes(long stateBytes) {
        return Long.highestOneBit(stateBytes / STATE_PER_REPLAY);
    }

    /** The size by which a start is judged. A store opens at once, so it counts at most as the least large state. */
    public static long startBytes(long heapBytes, long storeBytes) {
        return Math.max(heapBytes, Math.min(storeBytes, LARGE_BYTES + 1));
    }

    /** Whether moving so many bytes from the heap to a store takes as long as a long replay. */
    public static boolean isLongMove(long movedBytes) {
        return movedBytes >= longReplayBytes(LARGE_BYTES);
    }

    /** The bytes of log that a member executes in the time that the transfer of a large store takes. */
    public static long logWorthATransfer(long storeBytes) {
        return Math.max(storeBytes, LARGE_BYTES) / STORE_PER_LOG;
    }

    /** The most bytes of log that wait for a member while it fetches a large store, and until it has caught up. */
    public static long logDuringATransfer(long storeBytes) {
        return Math.max(storeBytes, LARGE_BYTES);
    }

    /** Whether the transfer may outlast the next snapshots, and is too costly to begin again. */
    public static boolean takesLongToFetch(long bytes, long storeBytes) {
        return storeBytes > 0 || isLarge(bytes);
    }
}
