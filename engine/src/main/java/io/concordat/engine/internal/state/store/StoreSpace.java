package io.concordat.engine.internal.state.store;

import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Whether the volume of a group's store is low on space. No state limit protects a machine on disk, and a failed write
 * stops its member. So the group then acts as it does when the log's volume is low, which changes no replicated result.
 */
public final class StoreSpace {
    public static final String LOW = "free space for the durable store is below disk.reserve";

    private static final Logger LOG = Logs.of(StoreSpace.class);

    private final String group;
    private volatile @Nullable StoreState store;
    private volatile boolean low;
    private volatile OptionalLong spare = OptionalLong.empty();

    public StoreSpace(String group) {
        this.group = group;
    }

    /** Null if the group's machine is not hosted with {@code onDisk}. */
    public void watch(@Nullable StoreState used) {
        store = used;
    }

    public boolean isLow() {
        return low;
    }

    /** What the last {@link #check} has compared with the reserve. Empty if no store is watched. */
    public OptionalLong spareBytes() {
        return spare;
    }

    /** Returns whether {@link #isLow} has changed. May block. For one thread. */
    public boolean check(long reserve) {
        StoreState used = store;
        boolean before = low;
        try {
            spare = used == null ? OptionalLong.empty() : OptionalLong.of(used.spareBytes());
            low = spare.orElse(Long.MAX_VALUE) < (before ? reserve + reserve / 4 : reserve);
        } catch (IOException | RuntimeException e) {
            LOG.debug("group {}: its store does not report its free space", group, e);
        }
        if (low && !before) {
            LOG.warn(
                    "group {}: {}, after allowing for compactions. Writes are refused until you enlarge the store's"
                            + " volume, or free space on it.",
                    group,
                    LOW);
        } else if (before && !low) {
            LOG.warn("group {}: its durable store has enough free space again.", group);
        }
        return low != before;
    }
}
