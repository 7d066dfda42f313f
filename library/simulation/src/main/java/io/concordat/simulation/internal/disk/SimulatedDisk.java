package io.concordat.simulation.internal.disk;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.disk.DiskContents.SlotContents;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The disk of one machine, over all incarnations of its process. It loses what RocksDB on a real disk may lose:
 *
 * <ul> <li>After a power cut, a prefix of the unsynced writes is left. <li>After a crash of the process, at most the
 * write that was being handed over is missing. <li>A flipped bit in the last record removes that record silently.
 * Elsewhere it prevents the store from opening. <li>The data of a failed sync may survive. <li>A full disk refuses
 * writes until it is opened again with free space.
 * </ul>
 */
public final class SimulatedDisk {
    final VirtualTime time;
    final RandomSource random;
    /** False for a disk that reports writes as synced when they are only written. */
    final boolean syncs;

    final DiskContents contents;
    private final DiskFaults faults = new DiskFaults();
    private final TreeMap<Integer, SlotContents> slots = new TreeMap<>();
    private final TreeMap<Integer, InMemoryFolder> folders = new TreeMap<>();
    private long lastFileId;
    private int powerCycle;
    private boolean corrupt;
    private long lastSync;
    private long lastLogSync;

    /**
     * @param syncs false for {@code log.sync=false}: simulations with such a disk and power cuts must find violations
     */
    public SimulatedDisk(VirtualTime time, RandomSource random, boolean syncs, SyncObserver observer) {
        this.time = time;
        this.random = random;
        this.syncs = syncs;
        this.contents = new DiskContents(observer);
    }

    public DiskFaults faults() {
        return faults;
    }

    /** Opens the disk for one incarnation. Throws when the store would refuse to open. */
    public OpenDisk open(Incarnation incarnation) throws IOException {
        if (corrupt) {
            throw new IOException("checksum mismatch in the middle of the log");
        }
        if (faults.full) {
            throw new IOException("no space left on device");
        }
        contents.syncUpTo(contents.written()); // Recovery writes what it read from the log into synced table files.
        return new OpenDisk(this, incarnation);
    }

    /** The process has ended. Its data is still in the page cache, except perhaps for the last write. */
    public void processDied() {
        if (contents.unsynced() > 0 && random.chance(0.3)) {
            contents.drop(contents.written());
        }
    }

    public void powerCut() {
        powerCycle++;
        int pending = contents.unsynced();
        contents.cut(pending == 0 ? 0 : random.below(pending + 1));
        slots.values().forEach(s -> s.cut(random));
        folders.values().forEach(f -> f.cut(random));
    }

    /** Replaces the disk by an empty one. */
    public void wipe() {
        powerCycle++;
        corrupt = false;
        contents.wipe();
        slots.clear();
        folders.clear();
        faults.heal();
    }

    /** A bit flips in the middle of the log: every read fails from now on, and the store does not open again. */
    public void corrupt() {
        corrupt = true;
    }

    public boolean isCorrupt() {
        return corrupt;
    }

    /** A bit flips in the last record of the log, which the next start ignores. False when there is no record. */
    public boolean corruptTail() {
        return tearTail(1) > 0;
    }

    /** The log file loses up to {@code most} of its newest records. Returns how many. */
    public int tearTail(int most) {
        // The kernel writes the slots back. A power cut before that, on top of the damage, is outside the budget.
        slots.values().forEach(file -> file.beginSync().run());
        return contents.loseTail(most);
    }

    /** A bit flips in one of a group's slots. False when none was written. */
    public boolean corruptSlot(int group, int slot) {
        SlotContents file = slots.get(group);
        if (file == null || !file.written()) {
            return false;
        }
        file.flip(slot, random.below(8 * 64));
        return true;
    }

    /** What the disk holds, as a backup would. */
    public record Image(
            TreeMap<Bytes, Bytes> content, TreeMap<Integer, Bytes[]> slots, TreeMap<Integer, InMemoryFolder> folders) {}

    public Image image() {
        TreeMap<Integer, Bytes[]> copies = new TreeMap<>();
        slots.forEach((group, file) -> copies.put(group, file.image()));
        TreeMap<Integer, InMemoryFolder> copiedFolders = new TreeMap<>();
        folders.forEach((group, folder) -> copiedFolders.put(group, folder.copy()));
        return new Image(contents.image(), copies, copiedFolders);
    }

    /**
     * Replaces everything by a backup, while no process has the disk open.
     *
     * @param byFile copied file by file, which gives the slots another file id; else block by block
     */
    public void restore(Image image, boolean byFile) {
        powerCycle++;
        corrupt = false;
        contents.restore(image.content());
        if (byFile) {
            slots.clear();
        }
        folders.clear();
        image.folders().forEach((group, folder) -> folders.put(group, folder.copy()));
        image.slots().forEach((group, copy) -> slots(group).restore(copy));
    }

    /**
     * Whether the log was synced some time ago, and the slots were written since. Only then can damage to the
     * last records be detected: a bit that flips before the watermark follows the log is outside the budget of faults.
     * That takes milliseconds, or as long as the process is paused.
     */
    public boolean settled() {
        return contents.unsynced() == 0
                && slots.values().stream().allMatch(file -> file.showsSince(lastLogSync - 1))
                && time.now() - lastSync > 50_000_000;
    }

    /** Whether a watermark of a group that was written after {@code time} would survive a power cut now. */
    public boolean markedSince(int group, long time) {
        SlotContents file = slots.get(group);
        return file != null && file.keepsSince(time);
    }

    /** The groups that have a file or a record. */
    public SortedSet<Integer> groups() {
        SortedSet<Integer> groups = groupsWithFiles();
        for (Bytes key = contents.seen().ceilingKey(Bytes.EMPTY); key != null; ) {
            int group = (int) (key.u64(0) >>> Integer.SIZE);
            groups.add(group);
            key = contents.seen().ceilingKey(new ByteWriter(4).u32(group + 1).toBytes());
        }
        return groups;
    }

    public SortedSet<Integer> groupsWithFiles() {
        SortedSet<Integer> groups = new TreeSet<>(slots.keySet());
        groups.addAll(folders.keySet());
        return groups;
    }

    void removeFolder(int group) {
        folders.remove(group);
    }

    void removeSlots(int group) {
        slots.remove(group);
    }

    SlotContents slots(int group) {
        return slots.computeIfAbsent(group, g -> new SlotContents(++lastFileId));
    }

    public InMemoryFolder folder(int group) {
        return folders.computeIfAbsent(group, g -> new InMemoryFolder());
    }

    /** Changes with each power cut: the device does not finish what it was doing before. */
    int powerCycle() {
        return powerCycle;
    }

    void logSynced() {
        lastLogSync = time.now();
        synced();
    }

    void synced() {
        lastSync = time.now();
    }

    /** How long a sync takes on the healthy disk: mostly under a millisecond, sometimes many. */
    long syncNanos() {
        return random.chance(0.01) ? random.between(2_000_000, 20_000_000) : random.between(100_000, 900_000);
    }

    /** Receives what has really become durable, in order. */
    public interface SyncObserver {
        /** The process has handed these to the disk, which has not synced them yet. */
        default void written(List<Change> changes) {}

        void synced(List<Change> changes);

        /** The durable content was replaced: after a power cut, damage, or a new disk. */
        void replaced(SortedMap<Bytes, Bytes> content);
    }
}
