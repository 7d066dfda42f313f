package io.concordat.simulation.internal.disk;

import io.concordat.api.View.Visitor;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.simulation.internal.disk.DiskContents.SlotContents;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A disk as one incarnation holds it. After a failure, every write fails until the disk is opened again. */
public final class OpenDisk implements Disk {
    private static final String NO_SPACE = "no space left on device";
    private static final String IO_ERROR = "input/output error";

    private final SimulatedDisk disk;
    private final Incarnation incarnation;
    private final Store store = new Store();
    private @Nullable String broken;
    private long lastDone;
    private boolean opening = true;
    private boolean closed;

    OpenDisk(SimulatedDisk disk, Incarnation incarnation) {
        this.disk = disk;
        this.incarnation = incarnation;
    }

    @Override
    public KeyValueStore store() {
        return store;
    }

    @Override
    public SlotFile slots(int group) {
        incarnation.effect();
        return new Slots(disk.slots(group));
    }

    @Override
    public SnapshotFolder snapshots(int group) {
        return new Folder(disk.folder(group));
    }

    @Override
    public SortedSet<Integer> groups() {
        return disk.groupsWithFiles();
    }

    @Override
    public void remove(int group) throws IOException {
        mustBeOpen();
        incarnation.effect();
        disk.removeFolder(group);
        incarnation.effect();
        disk.removeSlots(group);
    }

    @Override
    public boolean shortOfSpace() {
        return disk.faults().low || disk.faults().full;
    }

    @Override
    public void close() {
        closed = true;
        broken = "the disk is closed";
    }

    private void mustBeOpen() throws IOException {
        if (closed) {
            throw new IOException("the disk is closed");
        }
        if (disk.isCorrupt()) {
            throw new IOException("checksum mismatch in the middle of the log");
        }
    }

    /** The node has started: from now on writes take time. Before, they complete at once, because recovery waits. */
    public void opened() {
        opening = false;
    }

    /** Notifies the process that a write is done or has failed, unless the incarnation has ended. */
    private void report(long at, Completion completion, @Nullable String failure) {
        Runnable report = () -> {
            if (failure == null) {
                completion.done();
            } else {
                completion.failed(failure);
            }
        };
        if (opening) {
            report.run();
            return;
        }
        lastDone = Math.max(lastDone, at); // One device queue: completions do not overtake each other.
        disk.time.at(lastDone, incarnation, Activity.DISK, report);
    }

    /** An action of the device at {@code at}. It also happens if the process has ended, but not after a power cut. */
    private void device(long at, Runnable action) {
        if (opening) {
            action.run();
            return;
        }
        lastDone = Math.max(lastDone, at);
        writeBack(lastDone, action);
    }

    /** As {@link #device}, outside the queue of the device. */
    private void writeBack(long at, Runnable action) {
        int powerCycle = disk.powerCycle();
        disk.time.at(at, null, Activity.DISK, () -> {
            if (disk.powerCycle() == powerCycle) {
                action.run();
            }
        });
    }

    /** A crash may happen between any two changes. */
    private final class Folder implements SnapshotFolder {
        private boolean spendsReserve;
        private final InMemoryFolder content;

        Folder(InMemoryFolder content) {
            this.content = content;
        }

        private void change() throws IOException {
            incarnation.effect();
            mustBeOpen();
            if (disk.faults().full) {
                throw new IOException(NO_SPACE);
            }
        }

        @Override
        public List<String> list() throws IOException {
            mustBeOpen();
            return content.list();
        }

        @Override
        public Bytes read(String name, int most) throws IOException {
            mustBeOpen();
            return content.read(name, most);
        }

        @Override
        public void write(String name, Bytes bytes) throws IOException {
            write(name, bytes, spendsReserve);
        }

        @Override
        public void writeFromReserve(String name, Bytes bytes) throws IOException {
            write(name, bytes, true);
        }

        private void write(String name, Bytes bytes, boolean fromReserve) throws IOException {
            change();
            if (shortOfSpace() && !fromReserve) {
                throw new IOException("only the reserve of the disk is left");
            }
            incarnation.cpu().charge(Work.BYTE, bytes.length());
            content.write(name, bytes);
        }

        @Override
        public void spendReserve(boolean allowed) {
            spendsReserve = allowed;
        }

        @Override
        public void sync(String name) throws IOException {
            change();
            if (disk.syncs) {
                content.sync(name);
            }
        }

        @Override
        public void rename(String from, String to) throws IOException {
            change();
            content.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            incarnation.effect();
            mustBeOpen();
            content.delete(name);
        }

        @Override
        public void syncNames() throws IOException {
            change();
            if (disk.syncs) {
                content.syncNames();
            }
        }
    }

    private final class Slots implements SlotFile {
        private final SlotContents contents;

        Slots(SlotContents contents) {
            this.contents = contents;
        }

        @Override
        public Bytes read(int slot) {
            incarnation.effect();
            return contents.read(slot);
        }

        @Override
        public void write(int slot, Bytes content) throws IOException {
            if (content.length() != SLOT_BYTES) {
                throw new IOException("a slot has " + SLOT_BYTES + " bytes, not " + content.length());
            }
            incarnation.effect();
            contents.write(slot, content, disk.time.now());
        }

        @Override
        public void sync(Completion completion) {
            incarnation.effect();
            long done = disk.faults().syncDone(disk.time.now(), disk.syncNanos() / 2);
            if (broken == null && disk.syncs) {
                Runnable synced = contents.beginSync();
                device(done, () -> {
                    synced.run();
                    disk.synced();
                });
            }
            report(done, completion, broken);
        }

        @Override
        public long fileId() {
            return contents.fileId();
        }

        @Override
        public void close() {}
    }

    private final class Store implements KeyValueStore {
        private static final long WRITE_BACK_NANOS = 3_000_000_000L;

        private static final long RECLAIM_NANOS = 1_000_000_000;

        private long syncs;

        @Override
        public void write(List<Change> changes, Completion completion) {
            incarnation.effect();
            long now = disk.time.now();
            if (broken == null && disk.faults().full) {
                broken = NO_SPACE;
            }
            if (broken != null) {
                report(now + 100_000, completion, broken);
                return;
            }
            disk.contents.write(List.copyOf(changes));
            for (Change change : changes) {
                if (change instanceof Change.Put put) {
                    incarnation.cpu().charge(Work.BYTE, put.value().length());
                }
            }
            syncs++;
            long done = disk.faults().syncDone(now, disk.syncNanos());
            if (disk.faults().failNextSync) {
                disk.faults().failNextSync = false;
                fail(done, completion);
            } else if (disk.syncs) {
                device(done, syncAll());
                report(done, completion, null);
            } else {
                writeBack(now + WRITE_BACK_NANOS, syncAll());
                report(now + 20_000, completion, null);
            }
        }

        /** Makes everything durable that was written until now, unless it was dropped. */
        private Runnable syncAll() {
            long upTo = disk.contents.written();
            return () -> {
                disk.contents.syncUpTo(upTo);
                disk.logSynced();
            };
        }

        /** The device reports an error. The pages may become durable later, or be marked clean and lost (ATC'20). */
        private void fail(long done, Completion completion) {
            broken = IO_ERROR;
            if (!disk.random.chance(0.5)) {
                long failed = disk.contents.written();
                device(done, () -> disk.contents.drop(failed));
            } else if (disk.syncs) {
                device(done, syncAll());
            } else {
                writeBack(done, syncAll());
            }
            report(done, completion, IO_ERROR);
        }

        @Override
        public @Nullable Bytes get(Bytes key) throws IOException {
            mustBeOpen();
            incarnation.effect();
            return disk.contents.seen().get(key);
        }

        @Override
        public void scan(Bytes from, Bytes to, Visitor visitor) throws IOException {
            mustBeOpen();
            incarnation.effect();
            for (Map.Entry<Bytes, Bytes> entry :
                    disk.contents.seen().subMap(from, to).entrySet()) {
                if (!visitor.visit(entry.getKey(), entry.getValue())) {
                    return;
                }
            }
        }

        @Override
        public void reclaim(Runnable settled) {
            long upTo = disk.contents.written();
            disk.time.at(disk.time.now() + RECLAIM_NANOS, incarnation, Activity.DISK, () -> {
                if (broken == null && disk.contents.settle(upTo)) {
                    settled.run();
                }
            });
        }

        @Override
        public long syncs() {
            return syncs;
        }

        @Override
        public void close() {}
    }
}
