package io.concordat.simulation.internal.disk;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.disk.SimulatedDisk.SyncObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The key-value content of a disk: as the process sees it (page cache), as a power cut would leave it, and the unsynced
 * batches between the two. Batches are numbered from 1.
 */
final class DiskContents {
    private static final int MAX_UNDONE = 8;
    private static final int MAX_UNSEEN = 4_096;

    private TreeMap<Bytes, Bytes> seen = new TreeMap<>();
    /** Written, but not yet in {@link #seen}. A process seldom reads its log, so the map is only updated for a read. */
    private final List<Change> unseen = new ArrayList<>();

    private boolean seenIsStale;
    private final TreeMap<Bytes, Bytes> durable = new TreeMap<>();
    private final ArrayDeque<Written> unsynced = new ArrayDeque<>();
    private final SyncObserver observer;
    /** The previous values of the newest durable batches, the newest last. */
    private final ArrayDeque<List<Undo>> undo = new ArrayDeque<>();

    private long written;

    private record Written(long number, List<Change> changes) {}

    private record Undo(Bytes key, @Nullable Bytes before) {}

    DiskContents(SyncObserver observer) {
        this.observer = observer;
    }

    TreeMap<Bytes, Bytes> seen() {
        if (seenIsStale) {
            seenIsStale = false;
            seen = new TreeMap<>(durable);
            unsynced.forEach(w -> w.changes.forEach(change -> apply(seen, change, null)));
        } else {
            unseen.forEach(change -> apply(seen, change, null));
        }
        unseen.clear();
        return seen;
    }

    private void rebuildSeen() {
        seenIsStale = true;
        unseen.clear();
    }

    /** The number of the newest batch. */
    long written() {
        return written;
    }

    int unsynced() {
        return unsynced.size();
    }

    void write(List<Change> changes) {
        if (!seenIsStale) {
            unseen.addAll(changes);
        }
        unsynced.add(new Written(++written, changes));
        observer.written(changes);
        if (unseen.size() > MAX_UNSEEN) {
            rebuildSeen();
        }
    }

    /** All batches up to {@code number} that were not lost become durable. */
    void syncUpTo(long number) {
        Written oldest = unsynced.peek();
        while (oldest != null && oldest.number <= number) {
            unsynced.remove();
            List<Undo> undone = new ArrayList<>();
            for (Change change : oldest.changes) {
                apply(durable, change, undone);
            }
            undo.addLast(undone);
            if (undo.size() > MAX_UNDONE) {
                undo.removeFirst();
            }
            observer.synced(oldest.changes);
            oldest = unsynced.peek();
        }
    }

    /** Begins a new file of the log, if batch {@code number} is durable: what is durable now can no longer be lost. */
    boolean settle(long number) {
        Written oldest = unsynced.peek();
        if (oldest != null && oldest.number <= number) {
            return false;
        }
        undo.clear();
        return true;
    }

    /** Loses batch {@code number} if it is not durable yet. */
    void drop(long number) {
        if (unsynced.removeIf(w -> w.number == number)) {
            rebuildSeen();
        }
    }

    /** Loses all unsynced batches but the first {@code survivors}. */
    void cut(int survivors) {
        unsynced.stream().limit(survivors).reduce((first, last) -> last).ifPresent(last -> syncUpTo(last.number));
        replaced();
    }

    /**
     * Loses up to {@code most} of the newest durable batches. Only those in the last file of the log can be lost: the
     * store ignores a torn tail when it opens. Returns how many were lost.
     */
    int loseTail(int most) {
        int lost = 0;
        for (; lost < most && !undo.isEmpty(); lost++) {
            List<Undo> newest = undo.removeLast();
            for (int i = newest.size() - 1; i >= 0; i--) {
                Undo change = newest.get(i);
                if (change.before == null) {
                    durable.remove(change.key);
                } else {
                    durable.put(change.key, change.before);
                }
            }
        }
        replaced();
        return lost;
    }

    private void replaced() {
        unsynced.clear();
        rebuildSeen();
        observer.replaced(durable);
    }

    /** What a power cut would leave now. */
    TreeMap<Bytes, Bytes> image() {
        return new TreeMap<>(durable);
    }

    void restore(TreeMap<Bytes, Bytes> image) {
        durable.clear();
        durable.putAll(image);
        undo.clear();
        replaced();
    }

    void wipe() {
        restore(new TreeMap<>());
    }

    /** Applies {@code change} and records the previous values in {@code undone}, unless it is null. */
    private static void apply(TreeMap<Bytes, Bytes> map, Change change, @Nullable List<Undo> undone) {
        if (change instanceof Change.Put put) {
            previous(undone, put.key(), map.put(put.key(), put.value()));
        } else if (change instanceof Change.Delete delete) {
            previous(undone, delete.key(), map.remove(delete.key()));
        } else if (change instanceof Change.DeleteRange range) {
            SortedMap<Bytes, Bytes> gone = map.subMap(range.from(), range.toExclusive());
            if (undone != null) {
                gone.forEach((key, value) -> undone.add(new Undo(key, value)));
            }
            gone.clear();
        }
    }

    private static void previous(@Nullable List<Undo> undone, Bytes key, @Nullable Bytes before) {
        if (undone != null) {
            undone.add(new Undo(key, before));
        }
    }

    /** The two slots of a group, as the process sees them and as a power cut would leave them. */
    static final class SlotContents {
        private final Version[] seen = {Version.ZEROS, Version.ZEROS};
        private final Version[] durable = {Version.ZEROS, Version.ZEROS};
        private final long fileId;
        private long writes;

        /** {@code fileId}: as {@link SlotFile#fileId} reports it. */
        SlotContents(long fileId) {
            this.fileId = fileId;
        }

        long fileId() {
            return fileId;
        }

        /** {@code order} counts the writes: a late sync must not replace a newer version by an older one. */
        private record Version(long order, long time, Bytes content) {
            static final Version ZEROS = new Version(0, Long.MIN_VALUE, Bytes.wrap(new byte[SlotFile.SLOT_BYTES]));
        }

        Bytes read(int slot) {
            return seen[slot].content;
        }

        void write(int slot, Bytes content, long time) {
            byte[] whole = new byte[SlotFile.SLOT_BYTES];
            content.copyTo(whole, 0);
            seen[slot] = new Version(++writes, time, Bytes.wrap(whole));
        }

        /** Begins a sync. The device runs the result when it is done, perhaps after later syncs and incarnations. */
        Runnable beginSync() {
            Version[] began = seen.clone();
            return () -> {
                for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
                    if (began[slot].order > durable[slot].order) {
                        durable[slot] = began[slot];
                    }
                }
            };
        }

        /** Whether the next process would read something that was written after {@code time}. */
        boolean showsSince(long time) {
            return seen[0].time > time || seen[1].time > time;
        }

        private boolean dirty(int slot) {
            return seen[slot].order != durable[slot].order;
        }

        /** Each unsynced slot keeps its old content, has the new one, or is torn between the two. */
        void cut(RandomSource random) {
            for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
                if (dirty(slot)) {
                    Bytes old = durable[slot].content;
                    Bytes fresh = seen[slot].content;
                    Bytes left =
                            switch (random.below(3)) {
                                case 0 -> old;
                                case 1 -> fresh;
                                default -> torn(old, fresh, random.below(SlotFile.SLOT_BYTES));
                            };
                    durable[slot] = new Version(seen[slot].order, durable[slot].time, left);
                }
                seen[slot] = durable[slot];
            }
        }

        private static Bytes torn(Bytes old, Bytes fresh, int at) {
            return Bytes.concat(fresh.slice(0, at), old.slice(at, SlotFile.SLOT_BYTES - at));
        }

        void flip(int slot, int bit) {
            byte[] bytes = durable[slot].content.toArray();
            bytes[bit / 8] ^= (byte) (1 << bit % 8);
            replace(slot, durable[slot].time, Bytes.wrap(bytes));
        }

        private void replace(int slot, long time, Bytes content) {
            durable[slot] = new Version(++writes, time, content);
            seen[slot] = durable[slot];
        }

        /** What a power cut would leave now. */
        Bytes[] image() {
            return new Bytes[] {durable[0].content, durable[1].content};
        }

        void restore(Bytes[] image) {
            for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
                replace(slot, Long.MIN_VALUE, image[slot]);
            }
        }

        /** Whether something that was written after {@code time} would survive a power cut now. */
        boolean keepsSince(long time) {
            return durable[0].time > time || durable[1].time > time;
        }

        /** Whether a slot was ever durable. */
        boolean written() {
            return durable[0].order > 0 || durable[1].order > 0;
        }
    }
}
