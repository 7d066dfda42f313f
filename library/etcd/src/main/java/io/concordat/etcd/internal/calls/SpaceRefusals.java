package io.concordat.etcd.internal.calls;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last write of this node that found no space. The store's own alarm misses a write that the engine refuses for its
 * limits or its disk, and all writes before engine revision 4. Thread-safe.
 */
final class SpaceRefusals {
    /** Nothing tells when other services or the disk have made room. */
    private static final long LIFE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Refusal(long room, long at) {}

    private volatile @Nullable Refusal last;

    /** {@code room}: of the store's quota. */
    void note(long room, long now) {
        last = new Refusal(room, now);
    }

    boolean persist(long room, long now) {
        Refusal refusal = last;
        return refusal != null && room <= refusal.room() && now - refusal.at() < LIFE_NANOS;
    }

    void forget() {
        last = null;
    }
}
