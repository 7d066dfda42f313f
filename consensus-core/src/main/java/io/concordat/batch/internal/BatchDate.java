package io.concordat.batch.internal;

import io.concordat.batch.Batch;
import java.time.DateTimeException;
import java.time.Instant;

/**
 * Which values of {@link Batch#wallMillis} are dates. Protocols pass 0 in batches that they make by themselves, and a
 * malicious primary can pass anything. The range decides results, so no release may change it.
 */
public final class BatchDate {
    public static final long NONE = 0;

    /** The year 10000 begins. A machine can add any sensible duration to an earlier date without an overflow. */
    private static final long END_MILLIS = 253_402_300_800_000L;

    private BatchDate() {}

    public static boolean isDate(long wallMillis) {
        return wallMillis > NONE && wallMillis < END_MILLIS;
    }

    /** The date that is nearest to a reading of a clock, which may be any number. */
    public static long nearest(long wallMillis) {
        return Math.max(NONE + 1, Math.min(END_MILLIS - 1, wallMillis));
    }

    /** For a test that has moved its calendar by {@code millis}. A batch without a date stays so. */
    public static long shifted(long wallMillis, long millis) {
        return isDate(wallMillis) ? wallMillis + millis : NONE;
    }

    /** As {@link io.concordat.api.Expiry#date}. */
    public static Instant of(long wallMillis) {
        if (!isDate(wallMillis)) {
            throw new DateTimeException("this batch has no date. Run `concordat upgrade` if the cluster is below engine"
                    + " revision 10. A protocol of your own must put the date of each proposal into its batch."
                    + " See docs/use/dates.md");
        }
        return Instant.ofEpochMilli(wallMillis);
    }
}
