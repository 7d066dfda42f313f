package io.concordat.node;

import io.concordat.change.internal.RestoreFloor;
import io.concordat.files.ConfigRefused;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the {@link RestoreFloor} of a restore or recovery, and tells the operator when clocks contradict each other.
 *
 * @param least the operator's lower bound; 0 for none
 */
record FloorChoice(Instant now, long least) {
    private static final Logger LOG = LoggerFactory.getLogger(FloorChoice.class);

    /** No cluster is older, so a clock before it was never set. */
    private static final Instant EARLIEST = Instant.parse("2025-01-01T00:00:00Z");

    private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00Z");
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** A time beyond the years of a working clock counts as the nearest of them. */
    static long micros(Instant time) {
        Instant bounded = time.isAfter(LATEST) ? LATEST : time.isBefore(EARLIEST) ? EARLIEST : time;
        return ChronoUnit.MICROS.between(Instant.EPOCH, bounded);
    }

    /** {@code earlier}: the floor of the old cluster. Throws {@link ConfigRefused}. */
    long after(long earlier) {
        if (least < 0 || least > micros(LATEST)) {
            throw ConfigRefused.usage(
                    "the floor " + least + " is no time in microseconds between 1970 and 2200",
                    "a number from 0 to " + micros(LATEST));
        }
        boolean plausible = !now.isBefore(EARLIEST) && !now.isAfter(LATEST);
        if (!plausible && least <= Math.max(earlier, micros(EARLIEST))) {
            throw ConfigRefused.usage(
                    "the clock of this machine shows " + now + ". New fences follow from the clock, and could repeat",
                    "the right time, or --floor with the present time in microseconds since 1970"
                            + (earlier == 0 ? "" : ", above " + earlier));
        }
        long floor = plausible ? Math.max(least, RestoreFloor.after(earlier, micros(now))) : least;
        if (floor > micros(now.plus(CLOCK_SKEW))) {
            LOG.warn(
                    "The floor {} is ahead of this machine's clock ({}). Backups of the new cluster keep it. To restore"
                            + " an older backup after the new cluster has run, pass --floor with a number above its"
                            + " fences.",
                    floor,
                    now);
        }
        return floor;
    }

    /** Either clock may be the wrong one, and the time of a backup decides nothing. */
    void compareWith(Instant taken) {
        if (now.plus(CLOCK_SKEW).isBefore(taken)) {
            LOG.warn(
                    "The backup was taken at {}, and this machine's clock shows {}. If this clock is behind and the"
                            + " cluster was restored before, fences could repeat: correct the clock or pass --floor,"
                            + " and restore again.",
                    taken,
                    now);
        }
    }
}
