package io.concordat.storage.internal;

import io.concordat.engine.internal.log.disk.KeyValueStore;
import java.util.Optional;

/** A store whose files are in the folder {@code log} of a data directory. */
public interface FileLog extends KeyValueStore {
    /** Why the store takes no more writes, even if only its work in the background has failed. Thread-safe. */
    Optional<String> failure();

    /** Whether every write has succeeded so far. Otherwise the content of the files is unknown, and is not sealed. */
    default boolean healthy() {
        return failure().isEmpty();
    }
}
