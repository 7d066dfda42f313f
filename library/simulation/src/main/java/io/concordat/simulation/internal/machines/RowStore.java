package io.concordat.simulation.internal.machines;

import io.concordat.api.DurableStore;
import io.concordat.api.DurableStore.Summary;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TreeMap;

/** A durable store in memory. It outlasts the incarnations of its node. */
final class RowStore implements DurableStore {
    final RowMap rows = new RowMap();
    private final TreeMap<String, Bytes> checkpoints = new TreeMap<>();

    private static Summary summary(Bytes content) {
        return new Summary(Hash.of(content), content.length());
    }

    private Bytes content(String checkpoint) throws IOException {
        Bytes content = checkpoints.get(checkpoint);
        if (content == null) {
            throw new IOException("there is no checkpoint " + checkpoint);
        }
        return content;
    }

    @Override
    public Summary summary() {
        return summary(rows.encode());
    }

    @Override
    public void save(String checkpoint) {
        checkpoints.put(checkpoint, rows.encode());
    }

    @Override
    public void revert(String checkpoint) throws IOException {
        rows.decode(content(checkpoint));
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        return new ByteArrayInputStream(content(checkpoint).toArray());
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        Bytes received = Bytes.wrap(content.readAllBytes());
        checkpoints.put(checkpoint, received);
        return summary(received);
    }

    @Override
    public List<String> checkpoints() {
        return List.copyOf(checkpoints.keySet());
    }

    @Override
    public void delete(String checkpoint) {
        checkpoints.remove(checkpoint);
    }
}
