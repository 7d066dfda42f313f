package io.concordat.engine.internal.log;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.RecordKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds and deletes the logs of a disk that no {@link LogWriter} has. Blocks. */
public final class StoredGroups {
    private StoredGroups() {}

    /** The groups that have a record. */
    public static SortedSet<Integer> in(KeyValueStore store) throws IOException {
        SortedSet<Integer> numbers = new TreeSet<>(Integer::compareUnsigned);
        byte[] end = new byte[RecordFormat.KEY_LENGTH];
        Arrays.fill(end, (byte) -1);
        int[] next = {0};
        boolean[] more = {true};
        while (more[0]) {
            more[0] = false;
            // Keys begin with the group's number: one look finds the next group.
            store.scan(new ByteWriter(4).u32(next[0]).toBytes(), Bytes.wrap(end), (key, value) -> {
                int group = ByteBuffer.wrap(key.toArray()).getInt();
                numbers.add(group);
                next[0] = group + 1;
                more[0] = next[0] != 0;
                return false;
            });
        }
        return numbers;
    }

    public static void erase(Disk disk, int group) throws StorageException {
        List<KeyValueStore.Change> all = Stream.of(RecordKind.values())
                .<KeyValueStore.Change>map(kind -> new KeyValueStore.Change.DeleteRange(
                        RecordFormat.key(group, kind, 0), RecordFormat.endOf(group, kind)))
                .toList();
        Awaited written = new Awaited();
        disk.store().write(all, written);
        written.await("erasing the log of a removed group");
    }
}
