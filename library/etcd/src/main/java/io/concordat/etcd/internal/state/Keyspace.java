package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the history. The state holds the events by revision; all else is derived from them when it is opened. */
final class Keyspace {
    private final KeyedState state;
    private Tree<Versions> index = new Tree<>();
    /** The keys that have a lease, each behind the 8 bytes of its id. */
    private Tree<Boolean> leased = new Tree<>();

    private long revision = 1;
    private long lastDelete;
    private int parts;
    private long bytes;
    private long outdatedBytes;

    Keyspace(KeyedState state) {
        this.state = state;
        state.scan(Place.PREFIX, Bytes.EMPTY, (key, value) -> {
            Place place = Place.of(key);
            StoredEvent event = new StoredEvent(place.revision(), value);
            index(place, event, history().get(event.key(), place));
            revision = place.revision();
            return true;
        });
    }

    /** The last complete revision. Its events are never cleared, so it survives a restart; see {@link #skipTo}. */
    long revision() {
        return revision;
    }

    /** Whether the present revision has deleted a key. */
    boolean endsWithDeletes() {
        return lastDelete == revision;
    }

    long bytes() {
        return bytes;
    }

    /** The part of {@link #bytes} that no present key needs. */
    long outdatedBytes() {
        return outdatedBytes;
    }

    History history() {
        return new History(state, index);
    }

    History frozen() {
        return new History(state.freeze(), index);
    }

    Tree<Boolean> leased() {
        return leased;
    }

    /** The place of the next event. */
    Place next() {
        return new Place(revision + 1, parts);
    }

    /** The request must have passed its checks. */
    void put(PutRequest request, long clusterNanos) {
        StoredEvent old = history().get(Protobuf.bytes(request.getKey()), next());
        KeyValue kv = KeyValue.newBuilder()
                .setKey(request.getKey())
                .setModRevision(revision + 1)
                .setCreateRevision(old == null ? revision + 1 : old.createRevision())
                .setVersion(old == null ? 1 : old.version() + 1)
                .setValue(old != null && request.getIgnoreValue() ? Protobuf.string(old.value()) : request.getValue())
                .setLease(old != null && request.getIgnoreLease() ? old.lease() : request.getLease())
                .build();
        append(StoredEvent.of(kv, clusterNanos), old);
    }

    /** Returns how many keys were deleted. */
    int delete(KeyRange range, long clusterNanos) {
        int before = parts;
        history().scan(range, next(), old -> {
            delete(old, clusterNanos);
            return true;
        });
        return parts - before;
    }

    void deleteLeased(long lease, long clusterNanos) {
        Leases.keys(leased, lease)
                .forEach(key -> delete(Objects.requireNonNull(history().get(key, next())), clusterNanos));
    }

    private void delete(StoredEvent old, long clusterNanos) {
        KeyValue kv = KeyValue.newBuilder()
                .setKey(Protobuf.string(old.key()))
                .setModRevision(revision + 1)
                .build();
        append(StoredEvent.of(kv, clusterNanos), old);
    }

    /** Ends the revision, if anything was written. */
    void commit() {
        revision += parts > 0 ? 1 : 0;
        parts = 0;
    }

    /** Leaves out the revisions up to {@code target}. No event records that, so it must be repeated at each start. */
    void skipTo(long target) {
        revision = Math.max(revision, target);
    }

    private void append(StoredEvent event, @Nullable StoredEvent old) {
        Place place = next();
        parts++;
        state.put(place.stateKey(), event.encoded());
        index(place, event, old);
    }

    private void index(Place place, StoredEvent event, @Nullable StoredEvent old) {
        Bytes key = event.key();
        Versions known = Objects.requireNonNullElse(index.get(key), Versions.NONE);
        index = index.with(key, known.with(place, event.isDelete()));
        lastDelete = event.isDelete() ? place.revision() : lastDelete;
        bytes += event.cost();
        outdatedBytes += (old == null ? 0 : old.cost()) + (event.isDelete() ? event.cost() : 0);
        long oldLease = old == null ? 0 : old.lease();
        if (oldLease != event.lease() && oldLease != 0) {
            leased = leased.without(Bytes.concat(Leases.key(oldLease), key));
        }
        if (oldLease != event.lease() && event.lease() != 0) {
            leased = leased.with(Bytes.concat(Leases.key(event.lease()), key), true);
        }
    }

    /** Removes all events that a compaction at the present revision makes needless. */
    void clearAll() {
        index.scan(KeyRange.ALL, (key, versions) -> {
            clearBefore(versions.newest(), history().existing(versions.newest()), revision);
            return true;
        });
    }

    /** Removes the earlier events of its key, and a delete itself. Those of {@code compacted} stay for watchers. */
    void clearBefore(Place place, StoredEvent event, long compacted) {
        Bytes key = event.key();
        Versions versions = Objects.requireNonNull(index.get(key));
        Place firstKept =
                place.revision() >= compacted ? new Place(compacted, 0) : event.isDelete() ? place.following() : place;
        while (!versions.isEmpty() && versions.oldest().compareTo(firstKept) < 0) {
            long cost = history().existing(versions.oldest()).cost();
            bytes -= cost;
            outdatedBytes -= cost;
            state.remove(versions.oldest().stateKey());
            versions = versions.withoutOldest();
        }
        index = versions.isEmpty() ? index.without(key) : index.with(key, versions);
    }
}
