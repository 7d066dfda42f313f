package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a tree that are not in it yet. Those that replace values copy each node once together. The net effect is
 * applied in the order of the keys, so the shape does not depend on the order of the writes. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // an entry that is the stored one was not written
final class WriteBuffer {
    private static final int RECENT = 128;

    private final TreeState base;
    private final TreeSearch search;
    /** Of the keys that the tree has, by their paths, which compare faster than keys and have the same order. */
    private final TreeMap<Long, Write> stored = new TreeMap<>();

    private final Map<Bytes, Write> absent = new LinkedHashMap<>();
    private final List<Write> sinceMark = new ArrayList<>();
    /** By the hash of their keys. A write follows a read of its key, and a batch often has a key several times. */
    private final @Nullable Write[] recent = new Write[RECENT];

    private boolean changedBeforeMark;
    private long heapBytes;
    private long heapBytesAtMark;
    private long flatBytes;
    private long flatBytesAtMark;

    /** One key. Entries are null while it is absent. */
    private static final class Write {
        final Bytes key;
        final long path;
        final @Nullable Object original;

        @Nullable
        Object entry;

        @Nullable
        Object atMark;

        boolean listed;
        boolean changedSinceMark;

        Write(Bytes key, long path, @Nullable Object original) {
            this.key = key;
            this.path = path;
            this.original = original;
            this.entry = original;
        }
    }

    WriteBuffer(TreeState base) {
        this.base = base;
        this.search = new TreeSearch(base.top);
        this.heapBytes = base.heapBytes();
        this.heapBytesAtMark = heapBytes;
        this.flatBytes = base.flatBytes();
        this.flatBytesAtMark = flatBytes;
    }

    @Nullable
    Bytes get(Bytes key) {
        Object entry = find(key).entry;
        return entry == null ? null : Entries.value(entry);
    }

    private Write find(Bytes key) {
        int slot = key.hashCode() & (RECENT - 1);
        Write last = recent[slot];
        if (last != null && last.key.equals(key)) {
            return last;
        }
        Object original = search.find(key);
        long path = original == null ? TreeNode.NO_PATH : search.path();
        Write found = original == null ? absent.get(key) : stored.get(path);
        if (found == null) {

            found = new Write(original == null ? Bytes.wrap(key.toArray()) : Entries.key(original), path, original);
        }
        recent[slot] = found;
        return found;
    }

    /** Null removes the key. Returns whether anything has changed. */
    boolean set(Bytes key, @Nullable Bytes value) {
        Write write = find(key);
        Object old = write.entry;
        if (old == null ? value == null : Entries.value(old).equals(value)) {
            return false;
        }
        Object entry = value == null ? null : Entries.of(key, value);
        long growth = Entries.heapBytes(entry) - Entries.heapBytes(old);
        long flatGrowth = flatBytes(entry) - flatBytes(old);
        // Each flag is set after its step, which may end with an Error.
        if (!write.listed) {

            if (write.original == null) {
                absent.put(write.key, write);
            } else {
                stored.put(write.path, write);
            }
            write.listed = true;
        }
        if (!write.changedSinceMark) {
            write.atMark = old;
            sinceMark.add(write);
            write.changedSinceMark = true;
        }
        write.entry = entry;
        heapBytes += growth;
        flatBytes += flatGrowth;
        return true;
    }

    private static long flatBytes(@Nullable Object entry) {
        return entry == null ? 0 : FrozenState.ENTRY_OVERHEAD + Entries.length(entry);
    }

    /** As {@link FrozenState#heapBytes}, with the writes. */
    long heapBytes() {
        return heapBytes;
    }

    /** As {@link FrozenState#flatBytes}, with the writes. */
    long flatBytes() {
        return flatBytes;
    }

    /** Whether there is a write that was not undone. */
    boolean changed() {
        return changedBeforeMark || !sinceMark.isEmpty();
    }

    void mark() {
        changedBeforeMark = changed();
        heapBytesAtMark = heapBytes;
        flatBytesAtMark = flatBytes;
        for (Write write : sinceMark) {
            write.changedSinceMark = false;
            write.atMark = null;
        }
        sinceMark.clear();
    }

    /** Takes back the writes since the last {@link #mark}. */
    void undo() {
        boolean changed = changedBeforeMark;
        sinceMark.forEach(write -> write.entry = write.atMark);
        heapBytes = heapBytesAtMark;
        flatBytes = flatBytesAtMark;
        mark();
        changedBeforeMark = changed;
    }

    /** Visits at least the keys whose entries differ from the tree's. */
    void forEachKey(Consumer<Bytes> visitor) {
        stored.values().forEach(write -> visitor.accept(write.key));
        absent.keySet().forEach(visitor);
    }

    /** Whether a key is added or removed. Other writes leave the shape as it is. */
    boolean reshapes() {
        for (Write write : stored.values()) {
            if (write.entry == null) {
                return true;
            }
        }
        for (Write write : absent.values()) {
            if (write.entry != null) {
                return true;
            }
        }
        return false;
    }

    /** The tree with the writes; the same object unless {@link #changed}. */
    TreeState toTree() {
        if (!changed()) {
            return base;
        }
        long[] paths = new long[stored.size()];
        Object[] entries = new Object[paths.length];
        int replaced = 0;
        List<Write> reshaping = new ArrayList<>();
        int fingerprint = base.fingerprint();
        for (Write write : stored.values()) {
            fingerprint += checksum(write.entry) - checksum(write.original);
            if (write.entry == null) {
                reshaping.add(write);
            } else if (write.entry != write.original) {
                paths[replaced] = write.path;
                entries[replaced++] = write.entry;
            }
        }
        for (Write write : absent.values()) {
            if (write.entry != null) {
                fingerprint += checksum(write.entry);
                reshaping.add(write);
            }
        }
        reshaping.sort(Comparator.comparing(write -> write.key));
        TreeNode top = replaced == 0 ? base.top : base.top.replaced(paths, entries, 0, replaced, 0);
        TreeEdits edits = new TreeEdits(reshaping.size());
        reshaping.forEach(write -> edits.append(write.key, write.entry));
        top = top.edited(edits);
        return new TreeState(
                top, flatBytes - top.count * FrozenState.ENTRY_OVERHEAD, heapBytes, base.rule, fingerprint);
    }

    private int checksum(@Nullable Object entry) {
        return entry == null ? 0 : base.rule.ofEntry(Entries.key(entry), Entries.value(entry));
    }
}
