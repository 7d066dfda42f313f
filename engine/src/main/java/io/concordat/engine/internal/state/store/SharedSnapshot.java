package io.concordat.engine.internal.state.store;

import java.util.concurrent.atomic.AtomicInteger;

/** A snapshot of a database that is closed when its last user releases it. Its creator is the first. Thread-safe. */
final class SharedSnapshot {
    final EntrySource entries;

    /** The number of writes to the database before it. */
    final long version;

    private final AtomicInteger users = new AtomicInteger(1);

    SharedSnapshot(EntrySource entries, long version) {
        this.entries = entries;
        this.version = version;
    }

    /** Returns false if it is closed already. */
    boolean retain() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            entries.close();
        }
    }
}
