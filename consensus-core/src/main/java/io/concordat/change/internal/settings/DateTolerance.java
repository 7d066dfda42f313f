package io.concordat.change.internal.settings;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;

/**
 * The agreed setting that bounds how far the date of a PBFT proposal may be from the clocks that a backup has read. It
 * decides only who votes, never a result, so a node may override it.
 */
public final class DateTolerance {
    public static final String KEY = "pbft.date-tolerance";
    public static final long OFF = Long.MAX_VALUE;

    public static final String DEFAULT = "30s";

    private DateTolerance() {}

    /** The value with which a node runs, or {@link #OFF}. */
    public static long millis(Settings settings, int revision) {
        Settings local = LocalOverrides.applied(settings);
        // Without the cluster's clock, a default would let wrong clocks stop a group.
        boolean applies = !local.text(KEY, "").isEmpty() || revision >= Revisions.CLUSTER_CLOCK;
        return applies ? local.durationNanos(KEY, DEFAULT) / 1_000_000 : OFF;
    }
}
