package io.concordat.engine.internal.log;

import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import org.jspecify.annotations.Nullable;

/** A disk that can keep committed entries after the log has dropped them. */
public interface HistoryKeeper {
    /**
     * Called before a committed entry is executed, and again if a restart repeats it. Never blocks or throws.
     * Thread-safe.
     *
     * @param epochs ends with the epoch of the entry
     * @param charter of that epoch; null in epoch 0
     */
    void keep(EpochHistory epochs, @Nullable Configuration charter, LogEntry entry);
}
