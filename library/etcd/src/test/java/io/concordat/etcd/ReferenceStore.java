package io.concordat.etcd;

import com.google.protobuf.ByteString;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Kv.Compare;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.Watch.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** etcd's semantics with a copy of all keys for each revision. It shares no code with the store. */
final class ReferenceStore {
    private static final long SECOND = 1_000_000_000;

    private final List<SortedMap<ByteString, KeyValue>> states = new ArrayList<>(List.of(empty(), empty()));
    private final List<List<Event>> events = new ArrayList<>(List.of(List.of(), List.of()));
    private final Map<Long, Lease> leases = new HashMap<>();
    private final Set<Long> compactions = new HashSet<>();
    private long compacted = -1;
    private SortedMap<ByteString, KeyValue> working = empty();
    private List<Event> written = new ArrayList<>();

    private record Lease(long id, long seconds, long end) {}

    private static SortedMap<ByteString, KeyValue> empty() {
        return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    }

    long revision() {
        return states.size() - 1L;
    }

    boolean wasCompactedAt(long revision) {
        return compactions.contains(revision);
    }

    /** With the previous values. */
    List<Event> eventsOf(long revision) {
        return events.get((int) revision);
    }

    List<KeyValue> keysAt(long revision, ByteString key, ByteString end) {
        return select(states.get((int) revision), key, end);
    }

    static boolean covers(ByteString key, ByteString end, ByteString candidate) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return end.isEmpty()
                ? candidate.equals(key)
                : order.compare(candidate, key) >= 0
                        && (end.equals(Texts.bytes("\0")) || order.compare(candidate, end) < 0);
    }

    private static List<KeyValue> select(SortedMap<ByteString, KeyValue> state, ByteString key, ByteString end) {
        return state.values().stream()
                .filter(kv -> covers(key, end, kv.getKey()))
                .toList();
    }

    /** For commands that pass the checks which need no state. The reply has no index. */
    StoreReply execute(StoreCommand command, long now) {
        StoreReply.Builder reply = StoreReply.newBuilder();
        try {
            switch (command.getKindCase()) {
                case PUT -> {
                    requireLease(command.getPut().getLease());
                    requireOld(command.getPut());
                    put(command.getPut());
                }
                case TXN -> txn(command.getTxn(), reply);
                case COMPACT -> {
                    fail(command.getCompact() <= compacted, EtcdError.COMPACTED);
                    fail(command.getCompact() > revision(), EtcdError.FUTURE_REVISION);
                    compacted = command.getCompact();
                    compactions.add(compacted);
                }
                case GRANT -> {
                    fail(leases.containsKey(command.getGrant().getID()), EtcdError.LEASE_EXISTS);
                    start(
                            command.getGrant().getID(),
                            Math.max(2, command.getGrant().getTTL()),
                            now,
                            reply);
                }
                case RENEW -> {
                    requireLease(command.getRenew());
                    start(command.getRenew(), leases.get(command.getRenew()).seconds(), now, reply);
                }
                case REVOKE -> {
                    requireLease(command.getRevoke());
                    revoke(command.getRevoke());
                }
                default -> throw new AssertionError(command);
            }
        } catch (EtcdException e) {
            reply.clear().setError(e.code());
        }
        commit();
        return reply.setRevision(revision()).build();
    }

    void expire(long now) {
        for (Lease lease : leases.values().stream()
                .sorted(Comparator.comparingLong(Lease::end).thenComparingLong(Lease::id))
                .toList()) {
            if (lease.end() <= now) {
                revoke(lease.id());
                commit();
            }
        }
    }

    private static void fail(boolean condition, EtcdError error) {
        if (condition) {
            throw error.exception();
        }
    }

    private void requireLease(long id) {
        fail(id != 0 && !leases.containsKey(id), EtcdError.LEASE_NOT_FOUND);
    }

    private void requireOld(PutRequest put) {
        fail(
                (put.getIgnoreValue() || put.getIgnoreLease()) && !working.containsKey(put.getKey()),
                EtcdError.KEY_NOT_FOUND);
    }

    private void start(long id, long seconds, long now, StoreReply.Builder reply) {
        leases.put(id, new Lease(id, seconds, now + seconds * SECOND));
        reply.setGrantedSeconds(seconds).setRemainingSeconds(seconds);
    }

    private void revoke(long id) {
        leases.remove(id);
        working.values().stream().filter(kv -> kv.getLease() == id).toList().forEach(this::delete);
    }

    private void txn(TxnRequest txn, StoreReply.Builder reply) {
        List<RequestOp> path = new ArrayList<>();
        choose(txn, path, reply);
        for (RequestOp op : path) {
            requireOld(op.getRequestPut());
            requireLease(op.getRequestPut().getLease());
        }
        for (RequestOp op : path) {
            long asked = op.getRequestRange().getRevision();
            fail(asked > revision(), EtcdError.FUTURE_REVISION);
            fail(asked != 0 && asked < compacted, EtcdError.COMPACTED);
        }
        for (int i = 0; i < path.size(); i++) {
            PutRequest put = path.get(i).getRequestPut();
            fail(
                    (put.getIgnoreValue() || put.getIgnoreLease())
                            && path.subList(0, i).stream()
                                    .map(RequestOp::getRequestDeleteRange)
                                    .anyMatch(delete -> covers(delete.getKey(), delete.getRangeEnd(), put.getKey())),
                    EtcdError.KEY_NOT_FOUND);
        }
        for (RequestOp op : path) {
            if (op.hasRequestPut()) {
                put(op.getRequestPut());
                reply.addWrites(1);
            } else if (op.hasRequestDeleteRange()) {
                List<KeyValue> doomed = select(
                        working,
                        op.getRequestDeleteRange().getKey(),
                        op.getRequestDeleteRange().getRangeEnd());
                doomed.forEach(this::delete);
                reply.addWrites(doomed.size());
            }
        }
    }

    private void choose(TxnRequest txn, List<RequestOp> path, StoreReply.Builder reply) {
        boolean succeeded = txn.getCompareList().stream().allMatch(this::holds);
        reply.addBranches(succeeded);
        for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            if (op.hasRequestTxn()) {
                choose(op.getRequestTxn(), path, reply);
            } else {
                path.add(op);
            }
        }
    }

    private boolean holds(Compare compare) {
        List<KeyValue> found = select(working, compare.getKey(), compare.getRangeEnd());
        if (found.isEmpty() && compare.hasValue()) {
            return false;
        }
        return (found.isEmpty() ? List.of(KeyValue.getDefaultInstance()) : found)
                .stream().allMatch(kv -> {
                    long difference =
                            switch (compare.getTarget()) {
                                case VERSION -> kv.getVersion() - compare.getVersion();
                                case CREATE -> kv.getCreateRevision() - compare.getCreateRevision();
                                case MOD -> kv.getModRevision() - compare.getModRevision();
                                case LEASE -> kv.getLease() - compare.getLease();
                                default ->
                                    kv.getValue()
                                            .toStringUtf8()
                                            .compareTo(compare.getValue().toStringUtf8());
                            };
                    return List.of(difference == 0, difference > 0, difference < 0, difference != 0)
                            .get(compare.getResultValue());
                });
    }

    private void put(PutRequest put) {
        KeyValue old = working.get(put.getKey());
        KeyValue.Builder kv = old != null
                ? old.toBuilder()
                : KeyValue.newBuilder().setKey(put.getKey()).setCreateRevision(revision() + 1);
        kv.setModRevision(revision() + 1).setVersion(kv.getVersion() + 1);
        kv.setValue(put.getIgnoreValue() ? kv.getValue() : put.getValue());
        kv.setLease(put.getIgnoreLease() ? kv.getLease() : put.getLease());
        working.put(put.getKey(), kv.build());
        Event.Builder event = Event.newBuilder().setKv(kv);
        written.add((old == null ? event : event.setPrevKv(old)).build());
    }

    private void delete(KeyValue old) {
        working.remove(old.getKey());
        KeyValue.Builder kv = KeyValue.newBuilder().setKey(old.getKey()).setModRevision(revision() + 1);
        Event.Builder event = Event.newBuilder().setType(Event.EventType.DELETE).setKv(kv);
        KeyValue committed = states.get((int) revision()).get(old.getKey());
        written.add((committed == null ? event : event.setPrevKv(committed)).build());
    }

    private void commit() {
        if (!written.isEmpty()) {
            states.add(working);
            events.add(written);
            working = new TreeMap<>(working);
            written = new ArrayList<>();
        }
    }
}
