package io.concordat.stored;

import io.concordat.api.DurableStore;
import io.concordat.api.StoreDigest;
import io.concordat.bytes.Bytes;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** A durable store of one text. The working state is in memory, and each checkpoint is a file. */
final class TextStore implements DurableStore {
    private static final String PARTIAL = ".part";

    private final Path directory;
    private volatile Bytes text = Bytes.EMPTY;

    TextStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    Bytes text() {
        return text;
    }

    void append(Bytes more) {
        text = Bytes.concat(text, more);
    }

    @Override
    public Summary summary() {
        return summary(text);
    }

    private static Summary summary(Bytes text) {
        StoreDigest digest = new StoreDigest();
        if (!text.isEmpty()) {
            digest.add(Bytes.utf8("text"), text);
        }
        return new Summary(digest.hash(), text.length());
    }

    @Override
    public void save(String checkpoint) throws IOException {
        write(checkpoint, text);
    }

    private void write(String checkpoint, Bytes content) throws IOException {
        Path partial = Files.write(directory.resolve(checkpoint + PARTIAL), content.toArray());
        DurableFiles.sync(partial);
        Files.move(partial, directory.resolve(checkpoint), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
    }

    @Override
    public void revert(String checkpoint) throws IOException {
        text = Bytes.wrap(Files.readAllBytes(directory.resolve(checkpoint)));
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        return Files.newInputStream(directory.resolve(checkpoint));
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        Bytes received = Bytes.wrap(content.readAllBytes());
        write(checkpoint, received);
        return summary(received);
    }

    @Override
    public List<String> checkpoints() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(PARTIAL))
                    .toList();
        }
    }

    @Override
    public void delete(String checkpoint) throws IOException {
        Files.deleteIfExists(directory.resolve(checkpoint));
    }
}
