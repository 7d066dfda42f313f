package io.concordat.engine.internal.host;

import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Reports a synced write while it hangs. The log's own thread is stuck in that write, and other threads may be stuck on
 * the same disk, so this runs on a loop that uses no disk.
 */
public final class SyncWatch {
    private static final Logger LOG = Logs.of(SyncWatch.class);
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long HANGS_NANOS = 2 * SECOND_NANOS;

    private final Loop loop;
    private final LongSupplier waitNanos;
    /** The wait of the last warning; 0 if the present write has had none. */
    private long reported;

    private volatile boolean stopped;

    /** @param waitNanos how long the present write has been taking; 0 if there is none */
    public SyncWatch(Loop loop, LongSupplier waitNanos) {
        this.loop = loop;
        this.waitNanos = waitNanos;
    }

    public void start() {
        loop.schedule(SECOND_NANOS, this::check);
    }

    public void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        long waited = waitNanos.getAsLong();
        if (waited < reported) {
            reported = 0;
            LOG.info("The synced write that was hanging has returned.");
        }
        // The intervals double, so that a disk that is gone for hours does not fill the log.
        if (waited >= Math.max(HANGS_NANOS, 2 * reported)) {
            reported = waited;
            LOG.warn(
                    "A synced write of the log has been hanging for {} s. This node stores and acknowledges nothing"
                            + " until it returns. Check the disk.",
                    waited / SECOND_NANOS);
        }
        start();
    }
}
