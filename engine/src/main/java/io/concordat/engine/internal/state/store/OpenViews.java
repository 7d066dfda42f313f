package io.concordat.engine.internal.state.store;

import io.concordat.api.View;
import java.lang.ref.Cleaner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The views of one database that the program has frozen and not closed. None expires, because a forgotten view cannot
 * be told from one that is kept for later. The garbage collector releases unreachable ones, but may take days.
 */
final class OpenViews {
    private final Set<Registration> open = ConcurrentHashMap.newKeySet();

    /** Starts its thread only in a program that freezes a store. */
    private static final class Unreachable {
        static final Cleaner CLEANER = Cleaner.create();
    }

    /** It must not refer to its view, which would then stay reachable. */
    private final class Registration implements Runnable {
        final SharedSnapshot snapshot;

        @Nullable
        Long outdatedAt;

        Registration(SharedSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public void run() {
            open.remove(this);
            snapshot.release();
        }
    }

    /** The view takes over the caller's use of {@code snapshot}. */
    View open(SharedSnapshot snapshot, FailureLatch latch) {
        Registration registration = new Registration(snapshot);
        open.add(registration);
        return new PagedView(snapshot, latch, view -> Unreachable.CLEANER.register(view, registration));
    }

    /** A view of the present {@code version} keeps nothing, so it ages from the first sample that finds it outdated. */
    ViewUse sample(long version, long nowNanos) {
        long oldest = 0;
        for (Registration each : open) {
            if (each.outdatedAt != null) {
                oldest = Math.max(oldest, nowNanos - each.outdatedAt);
            } else if (each.snapshot.version < version) {
                each.outdatedAt = nowNanos;
            }
        }
        return new ViewUse(open.size(), oldest);
    }
}
