package io.concordat.engine.internal.state.store;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stack of the values that the writes of a batch have replaced. Only its top is in the heap, so that a command of any
 * size can be undone. Not thread-safe.
 */
final class UndoJournal {
    private static final int HEAP_BYTES = 1 << 20;
    private static final int ENTRY_OVERHEAD = 128;
    private static final int ABSENT = -1;

    private final StoreDatabase database;
    private List<Replaced> top = new ArrayList<>();
    private long topBytes;
    private int parts;
    private long size;

    /** {@code value} is null if the key was absent. */
    record Replaced(Bytes key, @Nullable Bytes value) {}

    UndoJournal(StoreDatabase database) {
        this.database = database;
    }

    /** An estimate of the heap that a buffered entry takes. */
    static long heapBytes(Bytes key, @Nullable Bytes value) {
        return (long) ENTRY_OVERHEAD + key.length() + (value == null ? 0 : value.length());
    }

    long size() {
        return size;
    }

    void push(Bytes key, @Nullable Bytes value) throws IOException {
        if (topBytes > HEAP_BYTES) {
            spill();
        }
        add(key, value);
        size++;
    }

    Replaced pop() throws IOException {
        if (top.isEmpty()) {
            load();
        }
        Replaced last = top.remove(top.size() - 1);
        topBytes -= heapBytes(last.key(), last.value());
        size--;
        return last;
    }

    void clear() throws IOException {
        while (parts > 0) {
            database.deleteJournal(--parts);
        }
        dropTop();
        size = 0;
    }

    private void add(Bytes key, @Nullable Bytes value) {
        top.add(new Replaced(key, value));
        topBytes += heapBytes(key, value);
    }

    private void dropTop() {
        top = new ArrayList<>();
        topBytes = 0;
    }

    private void spill() throws IOException {
        ByteWriter out = new ByteWriter(HEAP_BYTES / 4).u32(top.size());
        for (Replaced each : top) {
            Bytes value = each.value();
            out.u32(each.key().length()).raw(each.key());
            out.u32(value == null ? ABSENT : value.length()).raw(value == null ? Bytes.EMPTY : value);
        }
        database.writeJournal(parts++, out.toBytes());
        dropTop();
    }

    private void load() throws IOException {
        ByteReader in = new ByteReader(database.readJournal(--parts));
        database.deleteJournal(parts);
        try {
            for (int left = in.u32(); left > 0; left--) {
                Bytes key = in.raw(in.u32());
                int length = in.u32();
                add(key, length == ABSENT ? null : in.raw(length));
            }
        } catch (MalformedException e) {
            throw new IOException("the undo journal is damaged: " + e.getMessage(), e);
        }
    }
}
