package io.concordat.change.internal;

import io.concordat.config.Settings;

/**
 * The agreed setting that bounds how far the date of a PBFT proposal may be from a backup's clock. It decides only who
 * votes, never a result, so a node may override it, and it needs no engine revision. Releases before 0.14 do not run
 * with its key.
 */
public final class DateTolerance {
    public static final String KEY = "pbft.date-tolerance";
    public static final long OFF = Long.MAX_VALUE;

    /** Thin links can keep it. */
    public static final String RECOMMENDED = "30s";

    private DateTolerance() {}

    public static boolean isSet(Settings settings) {
        return !settings.text(KEY, "").isEmpty();
    }

    /** The value with which a node runs, or {@link #OFF}. */
    public static long millis(Settings settings) {
        Settings local = LocalOverrides.applied(settings);
        return isSet(local) ? local.durationNanos(KEY, "") / 1_000_000 : OFF;
    }
}
