package io.concordat.engine.internal.host;

import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The purges of a node's log. An administrator names each by a random number, and repeats its request. Thread-safe. */
final class LogPurges {
    /** An administrator that has gone never fetches its result. */
    private static final int MOST_REMEMBERED = 16;

    private final KeyValueStore store;
    private final Map<Long, CompletableFuture<?>> begun = new LinkedHashMap<>();

    LogPurges(KeyValueStore store) {
        this.store = store;
    }

    /** Throws the failure of a purge that has ended. */
    PurgeReport advance(long id) throws IOException {
        CompletableFuture<?> purge = purge(id);
        if (!purge.isDone()) {
            return new PurgeReport(PurgeState.RUNNING, "rewrites its log", store.purgeProgress());
        }
        purge.join();
        return PurgeReport.of(PurgeState.DONE);
    }

    private synchronized CompletableFuture<?> purge(long id) {
        CompletableFuture<?> purge = begun.computeIfAbsent(id, same -> store.purge());
        if (begun.size() > MOST_REMEMBERED) {
            begun.remove(begun.keySet().iterator().next());
        }
        return purge;
    }
}
