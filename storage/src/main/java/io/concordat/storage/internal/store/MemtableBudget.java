package io.concordat.storage.internal.store;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Bounds the unflushed writes of many databases by choosing the fullest one for a flush. RocksDB's own manager flushes
 * only the database that is being written, so idle groups would keep the memory and a busy one would write tiny tables.
 */
final class MemtableBudget<D> {
    private final long limit;
    private final long limitOfOne;
    private final Map<D, Long> unflushed = new HashMap<>();
    private long total;

    /** {@code limitOfOne}: beyond it, a database flushes by itself. */
    MemtableBudget(long limit, long limitOfOne) {
        this.limit = limit;
        this.limitOfOne = limitOfOne;
    }

    /** Returns the database that the caller must flush, if any. */
    synchronized Optional<D> wrote(D database, long bytes) {
        long before = unflushed.getOrDefault(database, 0L);
        long after = Math.min(limitOfOne, before + bytes);
        unflushed.put(database, after);
        total += after - before;
        if (total <= limit) {
            return Optional.empty();
        }
        D fullest = Collections.max(unflushed.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        release(fullest);
        return Optional.of(fullest);
    }

    synchronized void release(D database) {
        total -= Objects.requireNonNullElse(unflushed.remove(database), 0L);
    }
}
