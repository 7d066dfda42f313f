package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;

/**
 * The alarm NOSPACE. It remembers the size of a write that was refused, and sounds while that write would be refused
 * again. So it ends by itself, unlike etcd's, and smaller writes go on. One that was raised by hand stops all of them.
 */
public final class SpaceAlarm {
    /** More room than any quota has. */
    static final long BY_HAND = Long.MAX_VALUE;

    private static final Bytes KEY = Bytes.utf8("a");

    private final KeyedState state;
    private long wanted;

    SpaceAlarm(KeyedState state) {
        this.state = state;
        Bytes stored = state.get(KEY);
        this.wanted = stored == null ? 0 : stored.u64(0);
    }

    /** The room that would end the alarm; 0 if none is stored. */
    long wanted() {
        return wanted;
    }

    void raise(long cost) {
        if (cost > wanted) {
            wanted = cost;
            state.put(KEY, new ByteWriter(8).u64(wanted).toBytes());
        }
    }

    /** A write was admitted while the store had this room. */
    void sawRoom(long room) {
        if (wanted <= room) {
            clear();
        }
    }

    void clear() {
        if (wanted != 0) {
            wanted = 0;
            state.remove(KEY);
        }
    }
}
