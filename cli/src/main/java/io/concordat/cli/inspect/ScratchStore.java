package io.concordat.cli.inspect;

import io.concordat.node.RocksDbStore;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An empty store for a machine whose constructor needs one, and which is only asked for its codecs. */
final class ScratchStore implements Supplier<RocksDbStore>, Closeable {
    private final ScratchDirectory scratch;
    private @Nullable RocksDbStore store;

    ScratchStore(ScratchDirectory scratch) {
        this.scratch = scratch;
    }

    @Override
    public RocksDbStore get() {
        try {
            if (store == null) {
                store = new RocksDbStore(scratch.directory().resolve("empty"));
            }
            return store;
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        if (store != null) {
            store.close();
        }
    }
}
