package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The chunks of one snapshot as a folder that can only be read. */
final class ChunkFolder implements SnapshotFolder {
    private final SortedMap<String, Integer> numbers = new TreeMap<>();
    private final ForeignSnapshot.Chunks chunks;

    ChunkFolder(Manifest manifest, ForeignSnapshot.Chunks chunks) {
        this.chunks = chunks;
        for (int number = 0; number < manifest.chunks().size(); number++) {
            numbers.put(manifest.chunks().get(number).file(), number);
        }
    }

    @Override
    public List<String> list() {
        return List.copyOf(numbers.keySet());
    }

    @Override
    public Bytes read(String name, int most) throws IOException {
        return chunks.read(Objects.requireNonNull(numbers.get(name), name));
    }

    @Override
    public void write(String name, Bytes content) throws IOException {
        throw readOnly();
    }

    @Override
    public void sync(String name) {}

    @Override
    public void rename(String from, String to) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public void syncNames() {}

    private static IOException readOnly() {
        return new IOException("this snapshot can only be read");
    }
}
