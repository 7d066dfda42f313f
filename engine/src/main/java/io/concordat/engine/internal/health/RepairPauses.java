package io.concordat.engine.internal.health;

import java.util.Map;
import java.util.TreeMap;

/**
 * Bounds what repairs cost a group whose machine diverges again and again, or whose Byzantine member claims so. It
 * outlasts epochs. Confined to the group's loop.
 */
public final class RepairPauses {
    private static final long FIRST_NANOS = 2_000_000_000L;

    /** Between the transfers to this member. */
    public final GrowingPause transfers = new GrowingPause(FIRST_NANOS);

    /** Between its requests for a new snapshot. */
    public final GrowingPause wishes = new GrowingPause(FIRST_NANOS);

    /** Between its own snapshots after a repair. */
    public final GrowingPause snapshots = new GrowingPause(FIRST_NANOS);

    private final Map<Integer, GrowingPause> granted = new TreeMap<>();

    /**
     * Whether a snapshot is taken for {@code member} now. These pauses are shorter than those of a correct member, so
     * that all voters grant its request at the same time.
     */
    public boolean grants(int member, long now) {
        return granted.computeIfAbsent(member, same -> new GrowingPause(FIRST_NANOS / 4))
                .take(now);
    }
}
