package io.concordat.engine.internal.state.store;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An open database, with the entries that the present batch has read or written. A key costs one read of the database,
 * and one write and change of the digest, however often the batch uses it. Not thread-safe.
 */
final class BufferedDatabase {
    private static final int WRITTEN_BYTES = 2 << 20;

    /** Small, because each of many groups keeps so much after its queries. */
    private static final int READ_BYTES = 16 << 10;

    final FailureLatch latch = new FailureLatch();
    final AtomicLong writeNanos = new AtomicLong();
    final SlowReads slowReads;

    final StorePurge purge;
    private final StoreDatabase database;
    private final StoreTotals totals;
    private final UndoJournal journal;
    private final OpenViews views = new OpenViews();
    private Map<Bytes, Values> buffer = new LinkedHashMap<>();
    private long bytes;
    private boolean written;
    private long version;

    /** The state at the last commit, while the database holds later writes. */
    private @Nullable SharedSnapshot committed;

    /** The stored and the present value of one key; null where it is absent. */
    private static final class Values {
        final @Nullable Bytes stored;

        @Nullable
        Bytes present;

        Values(@Nullable Bytes stored) {
            this.stored = stored;
            this.present = stored;
        }
    }

    BufferedDatabase(StoreDatabase database, StoreTotals totals) {
        this.database = database;
        this.purge = new StorePurge(database::startPurge);
        this.totals = totals;
        this.slowReads = new SlowReads(database::readClockNanos);
        this.journal = new UndoJournal(database);
    }

    @Nullable
    Bytes get(Bytes key) {
        Bytes value = latch.reading(() -> values(key)).present;
        flushIfFull();
        return value;
    }

    /** A null value removes the key. Returns whether that has changed anything. */
    boolean set(Bytes key, @Nullable Bytes value) {
        return latch.changing(() -> {
            Values values = values(key);
            if (Objects.equals(values.present, value)) {
                flushIfFull();
                return false;
            }
            journal.push(copy(key), values.present);
            assign(values, value);
            return true;
        });
    }

    private Values values(Bytes key) throws IOException {
        Values values = buffer.get(key);
        if (values == null) {
            values = new Values(slowReads.ofWorkingState(database).get(key));
            buffer.put(copy(key), values);
            bytes += UndoJournal.heapBytes(key, values.stored);
        }
        return values;
    }

    private void assign(Values values, @Nullable Bytes value) {
        values.present = value == null ? null : copy(value);
        bytes += value == null ? 0 : value.length();
        written = true;
        flushIfFull();
    }

    /** The caller may reuse its array, and a slice would keep all of it. */
    private static Bytes copy(Bytes bytes) {
        return Bytes.wrap(bytes.toArray());
    }

    long position() {
        return journal.size();
    }

    void undoTo(long position) {
        latch.changing(() -> {
            while (journal.size() > position) {
                UndoJournal.Replaced last = journal.pop();
                assign(values(last.key()), last.value());
            }
            return true;
        });
    }

    void commit() {
        latch.changing(() -> {
            journal.clear();
            return true;
        });
        flush();
        if (committed != null) {
            committed.release();
            committed = null;
        }
    }

    /** The present state, for a caller that closes it exactly once. */
    View forScan() {
        flush();
        SharedSnapshot present =
                new SharedSnapshot(slowReads.ofWorkingState(latch.reading(database::snapshot)), version);
        return new PagedView(present, latch);
    }

    /** Only between batches. */
    View forReaders(boolean rehearsal) {
        // Between batches, nextDeadline() may have written. That is undone, but perhaps only in the buffer.
        if (written) {
            flush();
        }
        EntrySource entries = latch.reading(database::snapshot);
        SharedSnapshot present = new SharedSnapshot(rehearsal ? slowReads.ofRehearsal(entries) : entries, version);
        return new PagedView(present, new FailureLatch());
    }

    View freezePresent() {
        flush();
        return views.open(snapshot(), latch);
    }

    View freezeCommitted() {
        return views.open(committed != null && committed.retain() ? committed : snapshot(), latch);
    }

    private SharedSnapshot snapshot() {
        return new SharedSnapshot(latch.reading(database::snapshot), version);
    }

    /** Any thread. A failure here does not reach the latch. */
    long spareBytes() throws IOException {
        return database.spareBytes();
    }

    /** As {@link #spareBytes}. */
    StoreDatabase openScratch() throws IOException {
        return database.openScratch();
    }

    /** As {@link #spareBytes}. */
    long purgeProgress() throws IOException {
        return database.purgeProgress();
    }

    /** Any thread. A failure here does not reach the latch. */
    long estimateBytes(KeyRange range) {
        try {
            return database.estimateBytes(range);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ViewUse sampleViews(long nowNanos) {
        return views.sample(version, nowNanos);
    }

    StoreTotals totals() {
        flush();
        return latch.reading(() -> totals);
    }

    private void flushIfFull() {
        if (bytes > (written ? WRITTEN_BYTES : READ_BYTES)) {
            flush();
        }
    }

    private void flush() {
        if (written) {
            latch.changing(() -> {
                if (committed == null && journal.size() > 0) {
                    committed = snapshot();
                }
                writeChanges();
                return true;
            });
        }
        buffer = new LinkedHashMap<>();
        bytes = 0;
        written = false;
    }

    private void writeChanges() throws IOException {
        Map<Bytes, @Nullable Bytes> changes = new LinkedHashMap<>(2 * buffer.size());
        List<BatchHashing.Change> hashed = new ArrayList<>(buffer.size());
        long obsolete = 0;
        for (Map.Entry<Bytes, Values> entry : buffer.entrySet()) {
            Bytes key = entry.getKey();
            Values values = entry.getValue();
            if (!Objects.equals(values.stored, values.present)) {
                hashed.add(new BatchHashing.Change(key, values.stored, values.present));
                changes.put(key, values.present);
                if (values.stored != null && values.present != null) {
                    database.willReplace(key, values.stored);
                }
                obsolete += values.stored == null ? 0 : StoreContent.length(key, values.stored);
            }
        }
        if (!changes.isEmpty()) {
            version++;
            long began = System.nanoTime();
            BatchHashing hashing = BatchHashing.begin(hashed, database::offer);
            database.write(changes);
            hashing.finish(totals);
            database.reclaim(obsolete, totals.bytes());
            writeNanos.addAndGet(System.nanoTime() - began);
        }
    }

    void close(String reason) {
        latch.fail(new IOException(reason));
        database.close();
    }
}
