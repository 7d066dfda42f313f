package io.concordat.storage.internal;

import io.concordat.engine.disk.KeyValueStore;

/** A store whose files are in the folder {@code log} of a data directory. */
public interface FileLog extends KeyValueStore {
    /** Whether every write has succeeded so far. Otherwise the content of the files is unknown, and is not sealed. */
    boolean healthy();
}
