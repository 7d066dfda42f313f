package io.concordat.storage.internal.segments;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.storage.internal.segments.SegmentLog.End;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Decides when segments are freed and prepared: after each half of a segment, and when records were dropped. A pass
 * that fails is repeated, because a node that is short of space takes neither writes nor snapshots that would ask for
 * another. A store that has become quiet gives its spares back, and then runs nothing at all. Thread-safe.
 */
final class Upkeep {
    private static final Logger LOG = Logs.of(Upkeep.class);

    /** The store is quiet if it has written less than {@link #QUIET_BYTES} in this time. */
    private static final Duration LOOK = Duration.ofMillis(500);

    private static final int QUIET_BYTES = 32 << 10;

    private static final Duration RETRY = Duration.ofSeconds(2);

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
    private boolean failing; // in the background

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
            passAfter(Duration.ZERO);
        }
    }

    /** {@code settled} runs after an attempt to free space, once the manifest covers all writes up to now. */
    synchronized void request(Runnable settled) {
        waiting.add(settled);
        passAfter(Duration.ZERO);
    }

    /** As {@link io.concordat.engine.internal.log.disk.KeyValueStore#purge}. */
    CompletableFuture<?> purge() {
        CompletableFuture<Boolean> purged = new CompletableFuture<>();
        after(Duration.ZERO, () -> {
            try {
                // A reused file keeps its old content behind the new frames, so the log continues in a fresh one.
                spares.keep(0);
                spares.prepare();
                int fresh = log.beginSegment().segment();
                while (cleaner.eraseOldest(fresh)) {
                    if (stopped) {
                        return;
                    }
                }
                purged.complete(true);
            } catch (IOException e) {
                purged.completeExceptionally(e);
                if (endsWriting(e)) {
                    throw e;
                }
            }
        });
        return purged;
    }

    private boolean endsWriting(IOException failure) {
        return failure instanceof StorageException || !log.healthy();
    }

    private synchronized void passAfter(Duration delay) {
        if (!passDue) {
            passDue = true;
            after(delay, this::pass);
        }
    }

    private synchronized List<Runnable> beginPass() {
        passDue = false;
        return List.copyOf(waiting);
    }

    private void pass() throws IOException {
        List<Runnable> served = beginPass();
        boolean freed = succeeds(this::free);
        // Also if nothing could be freed: those who wait remove old snapshots, and so make room.
        boolean settled = served.isEmpty() || succeeds(() -> settle(served));
        failing = !freed || !settled;
        if (failing) {
            passAfter(RETRY);
        }
        if (!looking) {
            lookLater();
        }
    }

    private void free() throws IOException {
        int head = log.end().segment();
        boolean more = true;
        while (more && !stopped) {
            more = cleaner.freeSome(head);
            if (wantedSpares(log.end()) > 0) {
                spares.prepare();
            }
        }
    }

    private void settle(List<Runnable> served) throws IOException {
        cleaner.settle();
        synchronized (this) {
            waiting.subList(0, served.size()).clear();
        }
        served.forEach(Runnable::run);
    }

    /** Only a failure that ends the writing is thrown. */
    private boolean succeeds(Task task) throws IOException {
        try {
            task.run();
            return true;
        } catch (IOException e) {
            if (endsWriting(e)) {
                throw e;
            }
            if (!failing) {
                LOG.warn("the dropped log still takes space, and the node keeps trying to free it: {}", e.toString());
            }
            return false;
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
        } catch (IOException | RuntimeException e) {
            // A damaged record can never be copied, so the log would grow without end.
            LOG.error("the log cannot be cleaned, and takes no more writes: {}", e.getMessage(), e);
            log.fail(String.valueOf(e.getMessage()));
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
