package io.concordat.engine.internal.log;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A store of the log whose files can hold deleted records. Thread-safe. */
public interface PurgeableLog {
    /**
     * Copies the live records in the background, and completes when no file holds a record that was deleted before this
     * call. It fails, and the log stays usable, if there is no room for the copy.
     */
    CompletableFuture<?> purge();

    /** A number that changes while a purge advances. May block. */
    long purgeProgress() throws IOException;
}
