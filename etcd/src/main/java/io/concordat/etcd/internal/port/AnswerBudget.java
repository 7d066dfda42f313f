package io.concordat.etcd.internal.port;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Bounds the large responses that clients have not read yet. Thread-safe. */
final class AnswerBudget {
    /** Smaller responses are not counted: the number of calls of a connection bounds them. */
    static final int LARGE_BYTES = 32 << 10;

    private static final long MAX_BYTES = 64 << 20;
    private static final long STALLED_NANOS = 10_000_000_000L;

    /** Oldest first. */
    private final Set<Charge> charges = new LinkedHashSet<>();

    private long bytes;

    /** One response on its way. */
    final class Charge {
        private final long size;
        private final long since = System.nanoTime();
        private final Runnable disconnect;

        private Charge(long size, Runnable disconnect) {
            this.size = size;
            this.disconnect = disconnect;
        }

        void release() {
            synchronized (AnswerBudget.this) {
                bytes -= charges.remove(this) ? size : 0;
            }
        }
    }

    /**
     * Null if there is no room. Then a client that has not read its response for long is disconnected, so that it
     * cannot keep the others out. The last response that is admitted may have any size.
     */
    @Nullable
    Charge admit(long size, Runnable disconnect) {
        Charge oldest;
        synchronized (this) {
            if (bytes < MAX_BYTES) {
                Charge charge = new Charge(size, disconnect);
                charges.add(charge);
                bytes += size;
                return charge;
            }
            oldest = charges.iterator().next();
        }
        if (System.nanoTime() - oldest.since > STALLED_NANOS) {
            oldest.disconnect.run();
        }
        return null;
    }
}
