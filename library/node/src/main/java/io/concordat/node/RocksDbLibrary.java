package io.concordat.node;

import io.concordat.storage.internal.files.NativeLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;

/** For programs that use RocksDB before they start a node, as a durable store does. */
public final class RocksDbLibrary {
    private RocksDbLibrary() {}

    /**
     * Loads RocksDB's native library from the cache that nodes use. {@code RocksDB.loadLibrary()} would unpack a new
     * copy at each start, which a killed process leaves behind.
     *
     * @throws UncheckedIOException with the cause for each place that was tried
     */
    public static void load() {
        try {
            NativeLibrary.load(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
