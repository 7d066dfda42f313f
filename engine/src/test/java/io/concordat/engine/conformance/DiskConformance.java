package io.concordat.engine.conformance;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.protocol.LogWrite.RecordKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contract of {@link Disk}, {@link KeyValueStore} and {@link SlotFile}: run every case of {@link #cases()} on a
 * location of its own, for instance as dynamic tests. A case throws {@link AssertionError} when the disk fails it.
 */
public final class DiskConformance {
    private DiskConformance() {}

    /** Where one case keeps its disk. */
    public interface Location {
        /** Opens the disk with all that earlier disks at this location held; the one before is closed by the case. */
        Disk open() throws Exception;
    }

    /** One rule, which {@code name} states. */
    public record Case(String name, Check check) {
        public void run(Location location) throws Exception {
            check.run(location);
        }
    }

    public interface Check {
        void run(Location location) throws Exception;
    }

    public static List<Case> cases() {
        Stream<Case> ofStoreAndSlots = Stream.of(
                new Case("a value is read back, also after a restart", DiskConformance::survives),
                new Case("changes of one write happen in their order", DiskConformance::inOrder),
                new Case("a range ends before its end", DiskConformance::ranges),
                new Case("a scan is in unsigned order, within bounds, and can be stopped", DiskConformance::scans),
                new Case("keys may be sparse, and values are replaced", DiskConformance::sparse),
                new Case("groups do not touch each other", DiskConformance::groups),
                new Case("long range deletes stay deleted", DiskConformance::longRanges),
                new Case("values of a megabyte", DiskConformance::large),
                new Case("syncs are counted", DiskConformance::counts),
                new Case("a closed disk refuses reads and writes", DiskConformance::closed),
                new Case("a slot never written reads as zeros", DiskConformance::emptySlots),
                new Case("slots are independent and durable", DiskConformance::twoSlots),
                new Case("each group has its own slots", DiskConformance::slotsPerGroup),
                new Case("a slot takes its whole length only", DiskConformance::slotLength));
        return Stream.concat(ofStoreAndSlots, LogCases.all().stream()).toList();
    }

    private interface Action {
        void run() throws Exception;
    }

    static void equal(@Nullable Object found, @Nullable Object expected, String what) {
        if (!Objects.equals(found, expected)) {
            throw new AssertionError(what + ": expected " + expected + " but found " + found);
        }
    }

    private static void refused(Action action, String what) throws Exception {
        try {
            action.run();
        } catch (IOException e) {
            return;
        }
        throw new AssertionError(what + " was not refused");
    }

    private static Bytes key(int group, long index) {
        return RecordFormat.key(group, RecordKind.BATCH, index);
    }

    private static Bytes text(String value) {
        return Bytes.utf8(value);
    }

    private static Change put(Bytes key, String value) {
        return new Change.Put(key, text(value));
    }

    /** Returns when the write is durable. */
    private static void write(KeyValueStore store, Change... changes) throws IOException {
        Awaited written = new Awaited();
        store.write(List.of(changes), written);
        written.await("the write");
    }

    private static List<Long> indexes(Disk disk, int group) throws IOException {
        List<Long> found = new ArrayList<>();
        disk.store()
                .scan(
                        key(group, 0),
                        key(group, Long.MAX_VALUE),
                        (k, v) -> found.add(ByteBuffer.wrap(k.toArray()).getLong(5)));
        return found;
    }

    private static void survives(Location location) throws Exception {
        try (Disk disk = location.open()) {
            write(disk.store(), put(key(1, 1), "a"), put(key(1, 2), ""));
            equal(disk.store().get(key(1, 1)), text("a"), "value");
        }
        try (Disk disk = location.open()) {
            equal(disk.store().get(key(1, 1)), text("a"), "value after a restart");
            equal(disk.store().get(key(1, 2)), Bytes.EMPTY, "empty value after a restart");
            equal(disk.store().get(key(1, 3)), null, "a key that was never written");
        }
    }

    private static void inOrder(Location location) throws Exception {
        try (Disk disk = location.open()) {
            Bytes key = key(0, 5);
            write(disk.store(), put(key, "old"), new Change.Delete(key), put(key, "new"));
            equal(disk.store().get(key), text("new"), "put after delete");
            write(disk.store(), put(key, "x"), new Change.DeleteRange(key(0, 1), key(0, 9)), put(key(0, 6), "six"));
            equal(indexes(disk, 0), List.of(6L), "keys after put, range delete, put");
            write(disk.store(), put(key, "x"), new Change.Delete(key));
            equal(disk.store().get(key), null, "delete after put");
        }
    }

    private static void ranges(Location location) throws Exception {
        try (Disk disk = location.open()) {
            for (long i = 1; i <= 5; i++) {
                write(disk.store(), put(key(0, i), "v"));
            }
            write(disk.store(), new Change.DeleteRange(key(0, 2), key(0, 4)));
            equal(indexes(disk, 0), List.of(1L, 4L, 5L), "keys after deleting [2, 4)");
            write(disk.store(), new Change.DeleteRange(key(0, 5), key(0, 5)));
            equal(indexes(disk, 0), List.of(1L, 4L, 5L), "keys after deleting an empty range");
        }
        try (Disk disk = location.open()) {
            equal(indexes(disk, 0), List.of(1L, 4L, 5L), "keys after a restart");
        }
    }

    private static void scans(Location location) throws Exception {
        try (Disk disk = location.open()) {
            long high = 0x8000_0000_0000_0001L;
            write(
                    disk.store(),
                    put(key(0, high), "h"),
                    put(key(0, 255), "b"),
                    put(key(0, 1), "a"),
                    put(key(0, 256), "c"));
            List<String> seen = new ArrayList<>();
            disk.store().scan(key(0, 1), key(0, high), (k, v) -> seen.add(v.toUtf8()));
            equal(seen, List.of("a", "b", "c"), "values below the end");
            seen.clear();
            disk.store().scan(key(0, 2), key(0, -1L), (k, v) -> {
                seen.add(v.toUtf8());
                return seen.size() < 3;
            });
            equal(seen, List.of("b", "c", "h"), "values until the scan is stopped, high index last");
        }
    }

    private static void sparse(Location location) throws Exception {
        try (Disk disk = location.open()) {
            write(disk.store(), put(key(0, 3), "three"), put(key(0, 900), "far"));
            write(disk.store(), put(key(0, 7), "seven"), put(key(0, 3), "three again"));
        }
        try (Disk disk = location.open()) {
            equal(indexes(disk, 0), List.of(3L, 7L, 900L), "keys with gaps");
            equal(disk.store().get(key(0, 3)), text("three again"), "the replaced value");
        }
    }

    private static void groups(Location location) throws Exception {
        try (Disk disk = location.open()) {
            write(disk.store(), put(key(1, 1), "one"), put(key(2, 1), "two"), put(key(-1, 1), "last"));
            write(disk.store(), new Change.DeleteRange(key(1, 0), key(1, -1L)));
            equal(indexes(disk, 1), List.of(), "the group that was emptied");
            equal(indexes(disk, 2), List.of(1L), "the next group");
            equal(indexes(disk, -1), List.of(1L), "the last group");
        }
    }

    private static void longRanges(Location location) throws Exception {
        try (Disk disk = location.open()) {
            Change[] many = new Change[2_000];
            Arrays.setAll(many, i -> put(key(0, i + 1), "v" + i));
            write(disk.store(), many);
            write(disk.store(), new Change.DeleteRange(key(0, 1), key(0, 1_990)));
            write(disk.store(), put(key(0, 100), "back"));
        }
        try (Disk disk = location.open()) {
            List<Long> left = indexes(disk, 0);
            equal(left.size(), 12, "records left");
            equal(left.get(0), 100L, "a record put back into a deleted range");
        }
    }

    private static void large(Location location) throws Exception {
        byte[] value = new byte[1 << 20];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) (i * 31 + (i >> 8));
        }
        Bytes expected = Bytes.wrap(value);
        try (Disk disk = location.open()) {
            write(disk.store(), new Change.Put(key(0, 1), expected), new Change.Put(key(0, 2), expected));
        }
        try (Disk disk = location.open()) {
            equal(expected.equals(disk.store().get(key(0, 2))), true, "a megabyte is read as it was written");
        }
    }

    private static void counts(Location location) throws Exception {
        try (Disk disk = location.open()) {
            long before = disk.store().syncs();
            write(disk.store(), put(key(0, 1), "v"));
            write(disk.store(), put(key(0, 2), "v"), put(key(0, 3), "v"));
            equal(disk.store().syncs() - before, 2L, "syncs of two writes");
        }
    }

    private static void closed(Location location) throws Exception {
        Disk disk = location.open();
        KeyValueStore store = disk.store();
        write(store, put(key(0, 1), "v"));
        disk.close();
        disk.close();
        refused(() -> write(store, put(key(0, 2), "v")), "a write after close");
        refused(() -> store.get(key(0, 1)), "a read after close");
    }

    private static Bytes filled(int value) {
        byte[] content = new byte[SlotFile.SLOT_BYTES];
        Arrays.fill(content, (byte) value);
        return Bytes.wrap(content);
    }

    private static void sync(SlotFile slots) throws IOException {
        Awaited synced = new Awaited();
        slots.sync(synced);
        synced.await("the sync");
    }

    private static void emptySlots(Location location) throws Exception {
        try (Disk disk = location.open()) {
            equal(disk.slots(0).read(0), filled(0), "slot 0");
            equal(disk.slots(0).read(1), filled(0), "slot 1");
        }
    }

    private static void twoSlots(Location location) throws Exception {
        try (Disk disk = location.open()) {
            SlotFile slots = disk.slots(0);
            slots.write(0, filled(7));
            slots.write(1, filled(8));
            sync(slots);
            slots.write(0, filled(9));
            sync(slots);
            equal(slots.read(0), filled(9), "the slot written last");
        }
        try (Disk disk = location.open()) {
            equal(disk.slots(0).read(0), filled(9), "slot 0 after a restart");
            equal(disk.slots(0).read(1), filled(8), "slot 1 after a restart");
        }
    }

    private static void slotsPerGroup(Location location) throws Exception {
        try (Disk disk = location.open()) {
            disk.slots(1).write(0, filled(1));
            disk.slots(2).write(0, filled(2));
            sync(disk.slots(1));
            sync(disk.slots(2));
            equal(disk.slots(1).read(0), filled(1), "group 1");
            equal(disk.slots(2).read(0), filled(2), "group 2");
        }
    }

    private static void slotLength(Location location) throws Exception {
        try (Disk disk = location.open()) {
            refused(() -> disk.slots(0).write(0, text("short")), "a short slot");
        }
    }
}
