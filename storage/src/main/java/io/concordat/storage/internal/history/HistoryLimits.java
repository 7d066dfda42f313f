package io.concordat.storage.internal.history;

import java.io.IOException;

/**
 * How much history a member keeps.
 *
 * @param bytes {@code log.history}
 * @param ageMillis {@code log.history-age}; 0 for no limit
 * @param reserve {@code disk.reserve}
 */
public record HistoryLimits(long bytes, long ageMillis, long reserve) {
    /** A smaller size is taken for a number whose unit was forgotten, and must not erase the history. */
    static final long SMALLEST_BYTES = 64 << 10;

    /** History is deleted file by file, so one file holds at most this part of its size and of its age. */
    private static final int STEPS = 16;

    /** What may be written before snapshots are refused, which happens at 125% of the reserve. */
    long spare(long usable) {
        return usable - reserve - reserve / 4;
    }

    void requireSpare(long usable, long needed) throws IOException {
        if (spare(usable) < needed) {
            throw new IOException("the free space is near disk.reserve");
        }
    }

    /**
     * The size to which a history of {@code held} bytes may grow, or must shrink. It leaves headroom, so that it is
     * deleted before the log or a snapshot lacks space. A small remainder stays, because deleting it would not help.
     */
    long allowed(long held, long usable, long capacity) {
        long headroom = Math.min(1 << 30, capacity / 8);
        return Math.min(bytes, Math.max(headroom / 64, held + spare(usable) - headroom));
    }

    /** Small files let a search skip more. Only a very large history gets larger ones, to limit their number. */
    static long fileBytes(long allowed) {
        return Math.min(allowed / STEPS, Math.max(8 << 20, allowed / 4_096));
    }

    boolean mayAppend(HistorySpan written, long nowMillis) {
        return ageMillis == 0 || Math.abs(nowMillis - written.first()) <= ageMillis / STEPS;
    }

    /** Whether a file's first entries cannot wait for the others to expire, as after the age was set or lowered. */
    boolean overdue(HistorySpan written, long nowMillis) {
        return expired(nowMillis - written.first() - ageMillis / STEPS);
    }

    boolean expired(long fileAgeMillis) {
        return ageMillis > 0 && fileAgeMillis > ageMillis;
    }
}
