package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Additions of absent keys and removals of present ones, which a tree takes in the order of the keys. */
final class TreeEdits {
    private final Bytes[] keys;
    private final @Nullable Object[] entries;
    private int size;
    private int next;

    TreeEdits(int capacity) {
        this.keys = new Bytes[capacity];
        this.entries = new Object[capacity];
    }

    /** A null entry removes the key. */
    void append(Bytes key, @Nullable Object entry) {
        keys[size] = key;
        entries[size++] = entry;
    }

    boolean isOver() {
        return next == size;
    }

    Bytes key() {
        return keys[next];
    }

    @Nullable
    Object take() {
        return entries[next++];
    }

    /** Whether the last edit and the next one both add a key, before the entry {@code end} if there is one. */
    boolean keepsAddingBefore(@Nullable Object end) {
        return !isOver()
                && entries[next - 1] != null
                && entries[next] != null
                && (end == null || Entries.compare(end, keys[next]) > 0);
    }
}
