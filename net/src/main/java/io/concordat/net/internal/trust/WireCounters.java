package io.concordat.net.internal.trust;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What the transport refused or dropped since the start. Thread-safe. */
public final class WireCounters {
    private static final long QUIET_NANOS = 1_000_000_000L;

    private final AtomicLong lastLogged = new AtomicLong(System.nanoTime() - QUIET_NANOS);
    /** Connections closed because of malformed bytes. */
    public final LongAdder malformed = new LongAdder();
    /** Hellos answered with REJECT. */
    public final LongAdder refused = new LongAdder();
    /** Connections closed because their hello came too late. */
    public final LongAdder helloTimeouts = new LongAdder();
    /** Connections closed during their handshake to make room for newer ones. */
    public final LongAdder evicted = new LongAdder();
    /** Frames to peers dropped without a connection, or with a full outbound queue. */
    public final LongAdder droppedFrames = new LongAdder();
    /** Clients disconnected because they did not read their replies. */
    public final LongAdder slowReaders = new LongAdder();
    /** Clients disconnected because they did not finish a frame. */
    public final LongAdder slowSenders = new LongAdder();
    /** Clients disconnected because the node had no memory for the rest of their frame. */
    public final LongAdder noRoom = new LongAdder();

    /** Whether a refusal may be logged now: unauthenticated senders must not fill the disk with log lines. */
    public boolean mayLog() {
        long now = System.nanoTime();
        long last = lastLogged.get();
        return now - last >= QUIET_NANOS && lastLogged.compareAndSet(last, now);
    }

    /** All of them by name, for status. */
    public SortedMap<String, Long> values() {
        return new TreeMap<>(Map.of(
                "malformedConnections",
                malformed.sum(),
                "refusedHellos",
                refused.sum(),
                "helloTimeouts",
                helloTimeouts.sum(),
                "evictedConnections",
                evicted.sum(),
                "droppedFrames",
                droppedFrames.sum(),
                "slowReaders",
                slowReaders.sum(),
                "slowSenders",
                slowSenders.sum(),
                "framesWithoutRoom",
                noRoom.sum()));
    }
}
