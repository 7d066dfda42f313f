package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** The leases. Each ends at a deadline in cluster time, which is stored: elections and restarts do not renew it. */
final class Leases {
    private static final Bytes PREFIX = Bytes.utf8("l");
    private static final long LEAST_SECONDS = 2;
    private static final long MOST_SECONDS = 9_000_000_000L;
    private static final long SECOND = 1_000_000_000;

    private final KeyedState state;
    private final Keyspace keyspace;
    private final TreeSet<Term> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Term::deadline).thenComparingLong(Term::id));
    private Tree<Term> byId = new Tree<>();

    /** One lease. */
    record Term(long id, long seconds, long deadline) {
        long remainingSeconds(long now) {
            return Math.max(0, deadline - now) / SECOND;
        }
    }

    Leases(KeyedState whole, Keyspace keyspace) {
        this.state = whole.scoped(PREFIX);
        this.keyspace = keyspace;
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            index(new Term(key.u64(0), value.u64(0), value.u64(8)));
            return true;
        });
    }

    static Bytes key(long id) {
        return new ByteWriter(8).u64(id).toBytes();
    }

    /** The keys of a lease, in order. */
    static List<Bytes> keys(Tree<Boolean> leased, long id) {
        List<Bytes> keys = new ArrayList<>();
        leased.scan(KeyRange.prefixed(key(id)), (entry, unused) -> keys.add(entry.slice(8, entry.length() - 8)));
        return keys;
    }

    Tree<Term> byId() {
        return byId;
    }

    long bytes() {
        return (long) byDeadline.size() * StoredEvent.OVERHEAD;
    }

    Term get(long id) {
        Term term = byId.get(key(id));
        if (term == null) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        return term;
    }

    Term grant(long id, long seconds, long now) {
        if (id == 0) {
            throw EtcdError.MALFORMED.exception();
        } else if (seconds > MOST_SECONDS) {
            throw EtcdError.TTL_TOO_LARGE.exception();
        } else if (byId.get(key(id)) != null) {
            throw EtcdError.LEASE_EXISTS.exception();
        }
        return store(id, Math.max(seconds, LEAST_SECONDS), now);
    }

    Term renew(long id, long now) {
        Term old = get(id);
        byDeadline.remove(old);
        return store(id, old.seconds(), now);
    }

    private Term store(long id, long seconds, long now) {
        Term term = new Term(id, seconds, now + Math.min(seconds * SECOND, Long.MAX_VALUE - now));
        state.put(key(id), new ByteWriter(16).u64(seconds).u64(term.deadline()).toBytes());
        index(term);
        return term;
    }

    private void index(Term term) {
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
