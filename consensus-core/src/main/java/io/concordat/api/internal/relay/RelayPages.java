package io.concordat.api.internal.relay;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides some heap among the relays that hold a page of messages. After an outage of their receiver, the relays of all
 * groups have a backlog at once, which on disk may exceed the heap. None waits, because another may hang. Thread-safe.
 */
final class RelayPages {
    static final int SMALLEST = 128 << 10;

    /** A read waits behind all committed commands, so a page must be able to hold what they add. */
    private static final int LARGEST = 8 << 20;

    private final long sharedBytes;
    private final AtomicInteger held = new AtomicInteger();

    RelayPages(long sharedBytes) {
        this.sharedBytes = sharedBytes;
    }

    /** Returns the size that the next page may have. Call {@link #end} when it is no longer needed. */
    int begin(int wantedBytes) {
        long share = sharedBytes / held.incrementAndGet();
        return (int) Math.max(SMALLEST, Math.min(share, Math.min(wantedBytes, LARGEST)));
    }

    void end() {
        held.decrementAndGet();
    }
}
