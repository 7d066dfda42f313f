package io.concordat.engine.internal.snapshot;

import io.concordat.api.DurableStore;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;

/** A durable store of one value. A crash leaves its working state as it is, and so ahead of every snapshot. */
public final class MemoryStore implements DurableStore {
    public final TreeMap<String, Bytes> saved = new TreeMap<>();
    public Bytes value = Bytes.EMPTY;
    public int streams;
    public int received;
    boolean removed;
    Runnable whileDeleting = () -> {};

    private static Summary of(Bytes value) {
        return new Summary(Hash.of(value), value.length());
    }

    @Override
    public Summary summary() {
        return of(value);
    }

    @Override
    public void save(String checkpoint) {
        add(checkpoint, value);
    }

    private void add(String checkpoint, Bytes content) {
        if (saved.putIfAbsent(checkpoint, content) != null) {
            throw new IllegalStateException(checkpoint + " exists");
        }
    }

    private Bytes content(String checkpoint) throws IOException {
        Bytes content = saved.get(checkpoint);
        if (content == null) {
            throw new NoSuchFileException(checkpoint);
        }
        return content;
    }

    @Override
    public void revert(String checkpoint) throws IOException {
        value = content(checkpoint);
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        streams++;
        return new ByteArrayInputStream(content(checkpoint).toArray());
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        received++;
        add(checkpoint, Bytes.wrap(content.readAllBytes()));
        return of(content(checkpoint));
    }

    @Override
    public List<String> checkpoints() {
        return List.copyOf(saved.keySet());
    }

    @Override
    public void delete(String checkpoint) {
        whileDeleting.run();
        saved.remove(checkpoint);
    }

    @Override
    public void removed() {
        removed = true;
    }
}
