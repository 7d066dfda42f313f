package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.answer.Cursor;
import java.util.TreeSet;

/** The leases. Each ends at a deadline in cluster time, which is stored: elections and restarts do not renew it. */
final class Leases {
    private static final Bytes PREFIX = Bytes.utf8("l");
    private static final long LEAST_SECONDS = 2;
    private static final long MOST_SECONDS = 9_000_000_000L;
    private static final long SECOND = 1_000_000_000;

    private final KeyedState state;
    private final Keyspace keyspace;
    private final TreeSet<LeaseTerm> byDeadline = new TreeSet<>(LeaseTerm.BY_DEADLINE);
    private Tree<LeaseTerm> byId = new Tree<>();

    Leases(KeyedState whole, Keyspace keyspace) {
        this.state = whole.scoped(PREFIX);
        this.keyspace = keyspace;
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            index(new LeaseTerm(key.u64(0), value.u64(0), value.u64(8)));
            return true;
        });
    }

    static Bytes key(long id) {
        return new ByteWriter(8).u64(id).toBytes();
    }

    /** The keys of a lease, in order. */
    static Cursor<Bytes> keys(Tree<Boolean> leased, long id) {
        return leased.cursor(KeyRange.prefixed(key(id)), (entry, unused) -> entry.slice(8, entry.length() - 8));
    }

    Tree<LeaseTerm> byId() {
        return byId;
    }

    long bytes() {
        return (long) byDeadline.size() * StoredEvent.OVERHEAD;
    }

    LeaseTerm get(long id) {
        LeaseTerm term = byId.get(key(id));
        if (term == null) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        return term;
    }

    LeaseTerm grant(long id, long seconds, long now) {
        if (id == 0) {
            throw EtcdError.MALFORMED.exception();
        } else if (seconds > MOST_SECONDS) {
            throw EtcdError.TTL_TOO_LARGE.exception();
        } else if (byId.get(key(id)) != null) {
            throw EtcdError.LEASE_EXISTS.exception();
        }
        return store(id, Math.max(seconds, LEAST_SECONDS), now);
    }

    LeaseTerm renew(long id, long now) {
        LeaseTerm old = get(id);
        byDeadline.remove(old);
        return store(id, old.seconds(), now);
    }

    private LeaseTerm store(long id, long seconds, long now) {
        LeaseTerm term = new LeaseTerm(id, seconds, now + Math.min(seconds * SECOND, Long.MAX_VALUE - now));
        state.put(key(id), new ByteWriter(16).u64(seconds).u64(term.deadline()).toBytes());
        index(term);
        return term;
    }

    private void index(LeaseTerm term) {
        byId = byId.with(key(term.id()), term);
        byDeadline.add(term);
    }

    /** Deletes its keys in one revision. */
    void revoke(long id, long now) {
        byDeadline.remove(get(id));
        byId = byId.without(key(id));
        state.remove(key(id));
        keyspace.deleteLeased(id, now);
        keyspace.commit();
    }

    long nextDeadline() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadline();
    }

    void expire(long now) {
        while (nextDeadline() <= now) {
            revoke(byDeadline.first().id(), now);
        }
    }
}
