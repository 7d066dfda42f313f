package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.wire.Store.Rules;

/**
 * Shortens the history. A compaction takes effect at once; its events are cleared later, in slices, so that no batch
 * pauses. What stays: all events from the compacted revision on, and the puts that are in force at that revision.
 */
final class Compaction {
    private static final Bytes KEY = Bytes.utf8("c");
    /** Fronts build the answers to recent writes from the history, and watchers may be just behind. */
    private static final long DELAY_NANOS = 250_000_000;

    private static final long PAUSE_NANOS = 1_000_000;
    private static final int SLICE = 2_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final KeyedState state;
    private final Keyspace keyspace;
    private long compacted = -1;
    /** The target of the running or last pass. The history is whole from here on. */
    private long whole = -1;
    /** The next event of the pass; after {@link #whole} when none runs. */
    private Place cursor = new Place(0, 0);

    private long nextSlice = NEVER;
    private long revisionAtLastSlice;

    Compaction(KeyedState state, Keyspace keyspace) {
        this.state = state;
        this.keyspace = keyspace;
        Bytes stored = state.get(KEY);
        if (stored != null) {
            compacted = stored.u64(0);
            whole = stored.u64(8);
            cursor = new Place(stored.u64(16), (int) stored.u64(24));
            nextSlice = stored.u64(32);
            revisionAtLastSlice = stored.u64(40);
            keyspace.skipTo(compacted);
        }
    }

    long compacted() {
        return compacted;
    }

    long whole() {
        return whole;
    }

    void compact(long revision, long now) {
        if (revision <= compacted) {
            throw EtcdError.COMPACTED.exception();
        } else if (revision > keyspace.revision()) {
            throw EtcdError.FUTURE_REVISION.exception();
        }
        compacted = revision;
        if (nextSlice == NEVER) {
            nextSlice = now + DELAY_NANOS;
            revisionAtLastSlice = keyspace.revision();
        }
        store();
    }

    /** Skips to a later revision and compacts there. It clears at once, because a pass cannot walk over the gap. */
    void restartAt(long revision) {
        keyspace.skipTo(revision);
        keyspace.clearAll();
        compacted = revision;
        whole = revision;
        cursor = Place.after(revision);
        nextSlice = NEVER;
        store();
    }

    long nextDeadline(Rules rules) {
        if (nextSlice != NEVER || rules.getRetentionNanos() == 0 || oldest() == keyspace.revision()) {
            return nextSlice;
        }
        // A tenth more than the rules keep, so that compactions are rare.
        long kept = rules.getRetentionRevisions();
        if (keyspace.revision() - oldest() > kept + kept / 10 || takesTooMuchSpace(rules)) {
            return 0;
        }
        return timeOf(oldest() + 1) + rules.getRetentionNanos() + rules.getRetentionNanos() / 10;
    }

    /** The history may take half of the room that the present keys leave. */
    private boolean takesTooMuchSpace(Rules rules) {
        long room = rules.getQuotaBytes() - (keyspace.bytes() - keyspace.outdatedBytes());
        return keyspace.outdatedBytes() > Math.max(room / 2, rules.getQuotaBytes() / 32);
    }

    private long oldest() {
        return Math.max(compacted, 1);
    }

    private long timeOf(long revision) {
        return keyspace.history().existing(new Place(revision, 0)).clusterNanos();
    }

    void expire(Rules rules, long now) {
        if (nextSlice <= now) {
            clearSlice(now);
        } else if (nextDeadline(rules) <= now) {
            long byCount = keyspace.revision() - rules.getRetentionRevisions();
            long bySpace = takesTooMuchSpace(rules) ? (oldest() + keyspace.revision() + 1) / 2 : 0;
            compact(Math.max(Math.max(byCount, bySpace), revisionAt(now - rules.getRetentionNanos())), now);
        }
    }

    private long revisionAt(long clusterNanos) {
        long low = oldest();
        long high = keyspace.revision();
        while (low < high) {
            long middle = (low + high + 1) / 2;
            if (timeOf(middle) <= clusterNanos) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void clearSlice(long now) {
        if (cursor.revision() > whole) {
            // The last pass has left the deletes of its own revision.
            cursor = new Place(Math.max(whole, 0), 0);
            whole = compacted;
        }
        // Clearing must be faster than writing, however large the batches are.
        long left = SLICE + 2 * (keyspace.revision() - revisionAtLastSlice);
        while (left > 0 && cursor.revision() <= whole) {
            StoredEvent event = keyspace.history().event(cursor);
            if (event == null) {
                cursor = Place.after(cursor.revision());
            } else {
                keyspace.clearBefore(cursor, event, whole);
                cursor = new Place(cursor.revision(), cursor.part() + 1);
                left--;
            }
        }
        revisionAtLastSlice = keyspace.revision();
        if (cursor.revision() <= whole) {
            nextSlice = now + PAUSE_NANOS;
        } else {
            nextSlice = compacted > whole ? now + DELAY_NANOS : NEVER;
        }
        store();
    }

    private void store() {
        ByteWriter out = new ByteWriter(48).u64(compacted).u64(whole);
        out.u64(cursor.revision()).u64(cursor.part()).u64(nextSlice).u64(revisionAtLastSlice);
        state.put(KEY, out.toBytes());
    }
}
