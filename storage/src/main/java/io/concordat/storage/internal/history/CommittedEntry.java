package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import org.jspecify.annotations.Nullable;

/** An entry on its way into the history. {@code epochs} ends with its epoch, which has this {@code charter}. */
record CommittedEntry(EpochHistory epochs, @Nullable Configuration charter, LogEntry entry) {
    int group() {
        return epochs.group();
    }

    boolean follows(long epoch, long index) {
        return epochs.epoch() == epoch && entry.index() == index + 1;
    }
}
