package io.concordat.cli.inspect;

import io.concordat.node.RocksDbStore;
import io.concordat.storage.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An empty store for a machine whose constructor needs one, and which is only asked for its codecs. */
final class ScratchStore implements Supplier<RocksDbStore>, Closeable {
    private @Nullable Path directory;
    private @Nullable RocksDbStore store;

    @Override
    public RocksDbStore get() {
        try {
            if (directory == null) {
                directory = Files.createTempDirectory("concordat-");
            }
            if (store == null) {
                store = new RocksDbStore(directory);
            }
            return store;
        } catch (IOException e) {
            throw new UncheckedIOException("a machine with a store needs a temporary directory: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        if (store != null) {
            store.close();
        }
        if (directory != null) {
            DurableFiles.deleteTree(directory);
        }
    }
}
