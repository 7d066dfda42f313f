package io.concordat.engine.internal.state.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether commands would wait for the disk without rehearsals. A rehearsal makes the command's own read fast, so
 * the slow reads of both are set against the reads of the commands. Slow reads are counted and not summed, because one
 * pause of a thread would outweigh thousands of fast reads. Thread-safe.
 */
public final class SlowReads {
    /** Several times as long as a read from the page cache. */
    private static final long SLOW_NANOS = 200_000;
    /** Rehearsals pay if one read in so many is slow. */
    private static final int ONE_IN = 8;
    /** The most by which the past counts, in fast reads. */
    private static final int MOST_EVIDENCE = 256;

    /** One batch must not end the rehearsals: a relay's acknowledgement alone reads a thousand cached entries. */
    private static final int MOST_LOST_AT_ONCE = MOST_EVIDENCE / 3;

    private final LongSupplier clock;
    private final AtomicLong recent = new AtomicLong();
    private volatile boolean inCommands;
    private long evidence;

    SlowReads(LongSupplier clock) {
        this.clock = clock;
    }

    /** Whether the reads of the working state belong to commands that could be rehearsed. Others are not timed. */
    public void inCommands(boolean executing) {
        inCommands = executing;
    }

    /** Call it between batches. */
    public synchronized boolean prevail() {
        long change = Math.max(-MOST_LOST_AT_ONCE, recent.getAndSet(0));
        evidence = Math.max(0, Math.min(MOST_EVIDENCE, evidence + change));
        return evidence > MOST_EVIDENCE / 2;
    }

    EntrySource ofWorkingState(EntrySource entries) {
        return inCommands ? new Timed(entries, 1) : entries;
    }

    EntrySource ofRehearsal(EntrySource entries) {
        return new Timed(entries, 0);
    }

    private final class Timed implements EntrySource {
        private final EntrySource entries;
        private final int weight;

        Timed(EntrySource entries, int weight) {
            this.entries = entries;
            this.weight = weight;
        }

        @Override
        public @Nullable Bytes get(Bytes key) throws IOException {
            long began = clock.getAsLong();
            Bytes value = entries.get(key);
            count(began);
            return value;
        }

        /** A large page takes long even from the cache. */
        @Override
        public List<Map.Entry<Bytes, Bytes>> page(KeyRange range) throws IOException {
            long began = clock.getAsLong();
            List<Map.Entry<Bytes, Bytes>> page = entries.page(range);
            if (page.size() <= PagedView.FIRST_PAGE) {
                count(began);
            }
            return page;
        }

        private void count(long began) {
            recent.addAndGet((clock.getAsLong() - began >= SLOW_NANOS ? ONE_IN : 0) - weight);
        }

        @Override
        public void close() {
            entries.close();
        }
    }
}
