package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.GroupRegistry;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;

/**
 * The number above which a restored or recovered cluster continues its fences, revisions, ids and log indexes. The
 * lost cluster may have had groups and services that the backup lacks, so the floor stays in the agreed settings for
 * those added later.
 */
public final class RestoreFloor {
    public static final long MOST = GroupRegistry.MOST_FLOOR;

    public static final String KEY = "restore.floor";

    private static final long MINUTE_MICROS = 60_000_000;
    private static final long DAY_MICROS = 24 * 60 * MINUTE_MICROS;

    private RestoreFloor() {}

    /** 0 for a cluster that was never restored, or only by release 0.3. */
    public static long of(Settings agreed) {
        return agreed.number(KEY, 0, 0, MOST);
    }

    /**
     * The floor that a successor of this cluster must pass. Those of groups count too, also of removed ones, because
     * they come from the clock of an administrator, which may have been ahead.
     */
    public static long highestIn(Configuration cluster) {
        return cluster.groups().stream()
                .mapToLong(cluster::floorOf)
                .reduce(Math.max(of(cluster.settings()), cluster.groupFloor()), Math::max);
    }

    /**
     * {@code wanted} as the configuration of a restored cluster. It executes no old log, so it begins with the newest
     * revision as every new cluster does. Earlier revisions cannot keep a floor.
     */
    public static Configuration keptIn(Configuration wanted, long floor) {
        return wanted.withRevision(Revisions.NEWEST).withSetting(KEY, Long.toString(floor));
    }

    /**
     * What to add to the clock for a backup that was taken while its cluster's floor was ahead of the time. It depends
     * on the backup alone, so restores of that backup follow the clock, also when the clock passes {@code earlier}. The
     * further day is more than the cluster has counted before the backup.
     */
    public static long lead(long earlier, long takenMicros) {
        return earlier > takenMicros + MINUTE_MICROS ? earlier - takenMicros + DAY_MICROS : 0;
    }

    /**
     * The floor for the successor of a cluster with the floor {@code earlier}. It is the wall clock, because that grows
     * from one restore to the next, whichever backups they use. If the clock has not passed {@code earlier}, one of the
     * two clocks was wrong. Then the clock is added in milliseconds: that is more than any cluster has counted since,
     * and it still grows.
     */
    public static long after(long earlier, long nowMicros) {
        return nowMicros > earlier ? nowMicros : earlier + nowMicros / 1_000;
    }
}
