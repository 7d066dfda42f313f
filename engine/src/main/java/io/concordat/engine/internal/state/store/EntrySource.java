package io.concordat.engine.internal.state.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sorted entries on a disk. Thread-safe. After {@link #close}, of this or of its database, every read fails. */
public interface EntrySource extends AutoCloseable {
    @Nullable
    Bytes get(Bytes key) throws IOException;

    /** The first entries of the range. The source bounds their size, but returns at least one if there is one. */
    List<Map.Entry<Bytes, Bytes>> page(KeyRange range) throws IOException;

    @Override
    void close();
}
