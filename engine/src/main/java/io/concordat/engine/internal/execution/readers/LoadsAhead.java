package io.concordat.engine.internal.execution.readers;

import io.concordat.api.internal.ReadAhead;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.ReaderView;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Loads the entries that rehearsals ask for on behalf of later commands. That takes jobs of its own, or the rehearsals
 * would fall behind their batch. Thread-safe.
 */
final class LoadsAhead {
    private static final int THREADS = 16;
    private static final int MOST_KEYS = 8_192;
    private static final int MOST_CURSORS = 1_024;
    /** Then another job continues on a newer view. */
    private static final long JOB_NANOS = 1_000_000_000;

    /** After such a pause or slow batch, the cache has probably lost what was loaded, so loading begins again. */
    private static final long STALE_NANOS = 250_000_000;

    private final ReaderPool pool;
    private final GroupReaders readers;
    private final Map<Bytes, AtomicLong> cursors = new ConcurrentHashMap<>();
    private final Queue<Bytes> keys = new LinkedBlockingQueue<>(MOST_KEYS);
    private final Semaphore jobs = new Semaphore(THREADS);
    private long lastRoundAt;

    LoadsAhead(ReaderPool pool, GroupReaders readers) {
        this.pool = pool;
        this.readers = readers;
    }

    /** For one round of rehearsals. On the applying loop. */
    ReadAhead on(ReaderView frozen, int commands) {
        long now = readers.clock.monotonicNanos();
        if (now - lastRoundAt >= STALE_NANOS) {
            cursors.clear();
            keys.clear();
        }
        lastRoundAt = now;
        return new ReadAhead() {
            @Override
            public int commands() {
                return commands;
            }

            @Override
            public AtomicLong cursor(Bytes key) {
                if (cursors.size() > MOST_CURSORS) {
                    cursors.clear();
                }
                return cursors.computeIfAbsent(key, same -> new AtomicLong());
            }

            @Override
            public void loadSoon(Bytes key) {
                keys.offer(key);
                if (!jobs.tryAcquire()) {
                    return;
                }
                if (frozen.retain()) {
                    pool.submit(List.of(new Loading(frozen)));
                } else {
                    jobs.release();
                }
            }
        };
    }

    private final class Loading extends ReaderJob {
        Loading(ReaderView frozen) {
            super(
                    LoadsAhead.this.readers,
                    "loading",
                    frozen,
                    LoadsAhead.this.readers.clock.monotonicNanos() + JOB_NANOS);
        }

        @Override
        void work() {
            for (Bytes key = keys.poll(); key != null; key = keys.poll()) {
                view.get(key);
            }
        }

        @Override
        void ended(End how) {
            jobs.release();
        }
    }
}
