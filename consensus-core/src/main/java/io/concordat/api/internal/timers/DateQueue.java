package io.concordat.api.internal.timers;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.PartScope;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.time.Instant;

/**
 * Timers that are due at a date. The engine wakes a group by cluster time, so the queue stores its last reading of both
 * clocks, and derives from it when to read the date again.
 */
public final class DateQueue {
    // These values and the layout decide the replicated state, so no release may change them.
    /** An idle group records its time this often while any timer waits, so longer sleeps would save few entries. */
    private static final long LONGEST_SLEEP_MILLIS = 5_000;

    private static final long SLEEP_WITHOUT_DATE_MILLIS = 500;

    private static final long NANOS_PER_MILLI = 1_000_000;
    public static final long NO_DATE = Long.MIN_VALUE;

    /** The last reading of both clocks: u64 cluster time, u64 date in milliseconds or {@link #NO_DATE}. */
    private static final Bytes READING = Bytes.utf8("r");

    private static final Instant EARLIEST = Instant.ofEpochMilli(Long.MIN_VALUE);
    private static final Instant NEVER = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final KeyedState own;
    /** Its deadlines are milliseconds since 1970. */
    public final TimerQueue timers;

    public DateQueue(KeyedState state, String name, Codec<?> keys) {
        this.own = PartScope.DATE_TIMERS.in(state, name);
        this.timers = new TimerQueue(own, name, keys);
    }

    /** The deadline for {@code date}, rounded up. */
    public static long millis(Instant date) {
        Instant bounded = date.isBefore(EARLIEST) ? EARLIEST : date.isAfter(NEVER) ? NEVER : date;
        return bounded.plusNanos(NANOS_PER_MILLI - 1).toEpochMilli();
    }

    /** The cluster time at which to read the date again; {@link Long#MAX_VALUE} if there is no timer. */
    public long nextDeadline() {
        long first = timers.earliest();
        if (first == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        Bytes reading = own.get(READING);
        return reading == null
                ? 0
                : Math.min(nextLook(reading.u64(0)), reading.u64(0) + sleepNanos(reading.u64(Long.BYTES), first));
    }

    /** At the same cluster times for all sets of timers, so that they share their entries. */
    private static long nextLook(long readNanos) {
        long period = LONGEST_SLEEP_MILLIS * NANOS_PER_MILLI;
        return (readNanos / period + 1) * period;
    }

    /** Never 0, because the engine would then read the date again within the same batch. */
    private static long sleepNanos(long readMillis, long firstMillis) {
        if (readMillis == NO_DATE) {
            return SLEEP_WITHOUT_DATE_MILLIS * NANOS_PER_MILLI;
        }
        return firstMillis <= readMillis
                ? 1
                : Math.min(firstMillis - readMillis, LONGEST_SLEEP_MILLIS) * NANOS_PER_MILLI;
    }

    /** Stores both clocks, from which {@link #nextDeadline} follows, and returns the date. */
    public long readDate(Expiry due) {
        long millis = due.hasDate() ? due.date().toEpochMilli() : NO_DATE;
        Bytes reading = new ByteWriter(2 * Long.BYTES)
                .u64(due.clusterNanos())
                .u64(millis)
                .toBytes();
        EngineCall.of(due).writeUnnoticed(() -> own.put(READING, reading));
        return millis;
    }
}
