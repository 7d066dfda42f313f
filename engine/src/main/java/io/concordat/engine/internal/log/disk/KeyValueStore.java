package io.concordat.engine.internal.log.disk;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map of bytes on disk, with atomic synced batches. Writes come from one thread at a time; reads from any,
 * and see every write whose completion was reported.
 */
public interface KeyValueStore extends AutoCloseable {
    /**
     * Applies {@code changes} in order, atomically, and syncs. May complete before it returns or later. After one
     * failure every later write fails too.
     */
    void write(List<Change> changes, Completion completion);

    @Nullable
    Bytes get(Bytes key) throws IOException;

    /** Visits keys with {@code from <= key < to} in order until the visitor returns false. */
    void scan(Bytes from, Bytes to, Visitor visitor) throws IOException;

    /**
     * Like {@link #scan}, for values with checksums of their own that the visitor verifies: the store need not verify
     * the values too, only its own structure.
     */
    default void scanChecked(Bytes from, Bytes to, Visitor visitor) throws IOException {
        scan(from, to, visitor);
    }

    /**
     * Many keys were deleted: the store should give their space back soon, even if nothing more is written. Returns at
     * once.
     *
     * @param settled runs later on any thread, when the writes that were complete at this call can no longer be lost
     *     with the end of a write-ahead log. It must not block. A store that cannot tell never runs it
     */
    default void reclaim(Runnable settled) {}

    /**
     * Copies the live records in the background, and completes when no file holds a record that was deleted before this
     * call. It fails, and the store stays usable, if there is no room for the copy. Thread-safe.
     */
    default CompletableFuture<?> purge() {
        return CompletableFuture.completedFuture(null);
    }

    /** A number that changes while a purge advances. May block. */
    default long purgeProgress() throws IOException {
        return 0;
    }

    /** Synced writes since it was opened. */
    long syncs();

    @Override
    void close() throws IOException;

    /** One change of the map. */
    sealed interface Change {
        record Put(Bytes key, Bytes value) implements Change {}

        record Delete(Bytes key) implements Change {}

        record DeleteRange(Bytes from, Bytes toExclusive) implements Change {}
    }

    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Bytes key, Bytes value) throws IOException;
    }
}
