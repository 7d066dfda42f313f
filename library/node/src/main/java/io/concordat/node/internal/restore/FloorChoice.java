package io.concordat.node.internal.restore;

import io.concordat.change.internal.RestoreFloor;
import io.concordat.files.ConfigRefused;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/**
 * Chooses the {@link RestoreFloor} of a restore or recovery, and tells the operator when clocks contradict each other.
 *
 * @param least the operator's lower bound; 0 for none
 */
public record FloorChoice(Instant now, long least, Consumer<String> warnings) {
    /** No cluster is older, so a clock before it was never set. */
    private static final Instant EARLIEST = Instant.parse("2025-01-01T00:00:00Z");

    private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** A time beyond the years of a working clock counts as the nearest of them. */
    private static long micros(Instant time) {
        Instant bounded = time.isAfter(LATEST) ? LATEST : time.isBefore(EARLIEST) ? EARLIEST : time;
        return ChronoUnit.MICROS.between(Instant.EPOCH, bounded);
    }

    /**
     * For a backup. Throws {@link ConfigRefused}.
     *
     * @param earlier the floor of the old cluster; 0 if it has kept none
     * @param restored whether the old cluster was restored itself
     */
    public long afterBackup(long earlier, boolean restored, Instant taken) {
        if (!now.plus(CLOCK_SKEW).isBefore(taken)) {
            return after(earlier, RestoreFloor.lead(earlier, micros(taken)));
        }
        // Either clock may be the wrong one.
        warnings.accept("The backup was taken at " + taken + ", and this machine's clock shows " + now
                + ". If this clock is behind and the cluster was restored before, fences could repeat: correct the"
                + " clock or pass --floor, and restore again.");
        // Release 0.3 has kept no floor, but its restore was before the backup.
        return after(earlier == 0 && restored ? micros(taken) : earlier);
    }

    /** {@code earlier}: the floor of the old cluster. Throws {@link ConfigRefused}. */
    public long after(long earlier) {
        return after(earlier, 0);
    }

    private long after(long earlier, long lead) {
        if (least < 0 || least > micros(LATEST)) {
            throw ConfigRefused.usage(
                    "the floor " + least + " is not a time in microseconds between 1970 and 2200",
                    "a number from 0 to " + micros(LATEST));
        }
        boolean plausible = !now.isBefore(EARLIEST) && !now.isAfter(LATEST);
        if (!plausible && least <= Math.max(earlier, micros(EARLIEST))) {
            throw ConfigRefused.usage(
                    "the clock of this machine shows " + now
                            + ". New fences are derived from the clock, so they could repeat",
                    "the right time, or --floor with the present time in microseconds since 1970"
                            + (earlier == 0 ? "" : ", above " + earlier));
        }
        long floor = plausible ? Math.max(least, RestoreFloor.after(earlier, micros(now) + lead)) : least;
        if (floor > micros(now.plus(CLOCK_SKEW))) {
            warnings.accept("The floor " + floor + " is ahead of this machine's clock (" + now
                    + "). Take a backup of the new cluster, which keeps the floor. If you ever go back to a backup or"
                    + " member of the old cluster, pass --floor with a number above the fences of the new one.");
        }
        return floor;
    }
}
