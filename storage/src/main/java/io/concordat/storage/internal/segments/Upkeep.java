package io.concordat.storage.internal.segments;

import io.concordat.engine.disk.StorageException;
import io.concordat.storage.internal.segments.SegmentLog.End;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when segments are freed and prepared: after each half of a segment, and when records were dropped. A store
 * that has become quiet gives its spares back, and then runs nothing at all. Thread-safe.
 */
final class Upkeep {
    private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

    /** The store is quiet if it has written less than {@link #QUIET_BYTES} in this time. */
    private static final Duration LOOK = Duration.ofMillis(500);

    private static final int QUIET_BYTES = 32 << 10;

    private final SegmentLog log;
    private final SegmentCleaner cleaner;
    private final Spares spares;
    private final Background background;
    private final int segmentBytes;

    private final List<Runnable> waiting = new ArrayList<>(); // under this
    private boolean passDue; // under this
    private long half = -1; // under this: counts the halves of segments that were filled
    private volatile boolean stopped;
    private boolean looking; // in the background

    Upkeep(SegmentLog log, SegmentCleaner cleaner, Spares spares, Background background, int segmentBytes) {
        this.log = log;
        this.cleaner = cleaner;
        this.spares = spares;
        this.background = background;
        this.segmentBytes = segmentBytes;
    }

    synchronized void wrote(End end) {
        long reached = 2L * end.segment() + wantedSpares(end);
        if (reached != half) {
            half = reached;
            passSoon();
        }
    }

    /** {@code settled} runs when the space was freed, and the manifest covers all writes up to now. */
    synchronized void request(Runnable settled) {
        waiting.add(settled);
        passSoon();
    }

    private void passSoon() {
        if (!passDue) {
            passDue = true;
            after(Duration.ZERO, this::pass);
        }
    }

    private synchronized List<Runnable> beginPass() {
        passDue = false;
        List<Runnable> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    private void pass() throws IOException {
        List<Runnable> served = beginPass();
        int head = log.end().segment();
        boolean more = true;
        while (more && !stopped) {
            more = cleaner.freeSome(head);
            if (wantedSpares(log.end()) > 0) {
                spares.prepare();
            }
        }
        if (!served.isEmpty()) {
            cleaner.settle();
            served.forEach(Runnable::run);
        }
        if (!looking) {
            lookLater();
        }
    }

    private void lookLater() {
        End before = log.end();
        looking = spares.exceed(wantedSpares(before));
        if (looking) {
            after(LOOK, () -> {
                looking = false;
                End now = log.end();
                if (now.segment() == before.segment() && now.offset() - before.offset() < QUIET_BYTES) {
                    spares.keep(wantedSpares(now));
                } else {
                    lookLater();
                }
            });
        }
    }

    private int wantedSpares(End end) {
        return end.segment() == 0 || end.offset() > segmentBytes / 2 ? 1 : 0;
    }

    private interface Task {
        void run() throws IOException;
    }

    private synchronized void after(Duration delay, Task task) {
        if (!stopped) {
            background.after(delay, () -> run(task));
        }
    }

    private void run(Task task) {
        try {
            if (!stopped && log.healthy()) {
                task.run();
            }
        } catch (StorageException | RuntimeException e) {
            // A damaged record can never be copied, so the log would grow without end.
            LOG.error("the log cannot be cleaned, and takes no more writes: {}", e.getMessage(), e);
            log.fail(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            // If the disk has failed, the next write stops the node.
            LOG.warn("the dropped log still takes space, until the next snapshot: {}", e.toString());
        }
    }

    /** Ends the work in the background, and gives the spares back, which a seal would have to read. */
    void stop() throws IOException {
        synchronized (this) {
            stopped = true;
        }
        background.stop();
        if (log.healthy()) {
            spares.keep(wantedSpares(log.end()));
        }
    }
}
