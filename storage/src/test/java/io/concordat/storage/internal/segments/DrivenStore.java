package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.protocol.LogWrite.RecordKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/** A store with small segments on an {@link UnreliableDisk}. Its background work runs when the test says so. */
final class DrivenStore implements AutoCloseable {
    static final int SEGMENT_BYTES = 16 << 10;

    final UnreliableDisk disk = new UnreliableDisk();
    final Path folder;
    SegmentStore store;
    long reserve;

    private final Queue<Runnable> due = new ArrayDeque<>();
    private final Queue<Runnable> delayed = new ArrayDeque<>();

    DrivenStore(Path folder) throws IOException {
        this.folder = folder;
        SegmentStore.create(folder, SEGMENT_BYTES);
        store = open();
    }

    private SegmentStore open() throws IOException {
        due.clear();
        delayed.clear();
        return SegmentStore.open(folder, disk.mode(), reserve, () -> disk.freeBytes, new Background() {
            @Override
            public void after(Duration delay, Runnable task) {
                (delay.isZero() ? due : delayed).add(task);
            }

            @Override
            public void stop() {}
        });
    }

    void restart() throws IOException {
        store.close();
        store = open();
    }

    static Bytes key(int group, long index) {
        return RecordFormat.key(group, RecordKind.BATCH, index);
    }

    static Change put(int group, long index, int length, int filling) {
        byte[] value = new byte[length];
        Arrays.fill(value, (byte) filling);
        return new Change.Put(key(group, index), Bytes.wrap(value));
    }

    void write(Change... changes) throws IOException {
        Awaited written = new Awaited();
        store.write(List.of(changes), written);
        written.await("the write");
    }

    /** One write for each entry, of a sixteenth of a segment. */
    void append(int group, long from, long to) throws IOException {
        for (long index = from; index <= to; index++) {
            write(put(group, index, 970, (int) index));
        }
    }

    void drop(int group, long before) throws IOException {
        write(new Change.DeleteRange(key(group, 0), key(group, before)));
        store.reclaim(() -> {});
    }

    void runBackground() {
        while (!due.isEmpty()) {
            due.remove().run();
        }
    }

    /** Returns whether something was waiting for the time to pass. */
    boolean passTime() {
        boolean waiting = !delayed.isEmpty();
        due.addAll(delayed);
        delayed.clear();
        runBackground();
        return waiting;
    }

    SortedMap<Bytes, Bytes> content() throws IOException {
        SortedMap<Bytes, Bytes> content = new TreeMap<>();
        store.scan(key(0, 0), key(-1, -1), (key, value) -> content.put(key, value) == null);
        return content;
    }

    List<Segment> segments() throws IOException {
        return SegmentFolder.list(folder, SegmentManifest.read(folder));
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
