package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Protobuf;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The checks of a request that need no state. The front makes them, and the store again: any client can submit. */
public final class Requests {
    public static final int MAX_BYTES = 1536 << 10;

    private static final int MAX_OPERATIONS = 128;

    private Requests() {}

    public static void check(RangeRequest range) {
        requireKey(range.getKey());
        if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            throw EtcdError.INVALID_SORT.exception();
        }
    }

    public static void check(PutRequest put) {
        requireKey(put.getKey());
        if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
            throw EtcdError.VALUE_PROVIDED.exception();
        } else if (put.getIgnoreLease() && put.getLease() != 0) {
            throw EtcdError.LEASE_PROVIDED.exception();
        }
    }

    /** After it, no path through the transaction writes a key twice. */
    public static void check(TxnRequest txn) {
        checkOperations(txn, MAX_OPERATIONS);
        Footprint unused = footprint(txn);
    }

    /** Of a write. Only the front checks it. */
    public static void checkSize(MessageLite write) {
        if (write.getSerializedSize() > MAX_BYTES) {
            throw EtcdError.TOO_LARGE.exception();
        }
    }

    private static void requireKey(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdError.NO_KEY.exception();
        }
    }

    private static void checkOperations(TxnRequest txn, int allowed) {
        int count = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        if (count > allowed) {
            throw EtcdError.TOO_MANY_OPERATIONS.exception();
        }
        txn.getCompareList().forEach(compare -> requireKey(compare.getKey()));
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp op : branch) {
                switch (op.getRequestCase()) {
                    case REQUEST_RANGE -> check(op.getRequestRange());
                    case REQUEST_PUT -> check(op.getRequestPut());
                    case REQUEST_DELETE_RANGE ->
                        requireKey(op.getRequestDeleteRange().getKey());
                    case REQUEST_TXN -> checkOperations(op.getRequestTxn(), allowed - count);
                    case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
                }
            }
        }
    }

    /** Whether any operation of either branch, nested ones included, is {@code wanted}. */
    public static boolean any(TxnRequest txn, Predicate<RequestOp> wanted) {
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp op : branch) {
                if (op.hasRequestTxn() ? any(op.getRequestTxn(), wanted) : wanted.test(op)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The two branches exclude each other, so they may share keys. */
    private static Footprint footprint(TxnRequest txn) {
        return footprint(txn.getSuccessList()).add(footprint(txn.getFailureList()));
    }

    private static Footprint footprint(List<RequestOp> branch) {
        Footprint all = new Footprint();
        for (RequestOp op : branch) {
            Footprint own = op.hasRequestTxn() ? footprint(op.getRequestTxn()) : new Footprint();
            if (op.hasRequestPut()) {
                own.puts.add(Protobuf.bytes(op.getRequestPut().getKey()));
            } else if (op.hasRequestDeleteRange()) {
                DeleteRangeRequest delete = op.getRequestDeleteRange();
                own.deletes.add(KeyRange.of(delete.getKey(), delete.getRangeEnd()));
            }
            if (own.puts.stream().anyMatch(all.puts::contains) || own.deletesPutOf(all) || all.deletesPutOf(own)) {
                throw EtcdError.DUPLICATE_KEY.exception();
            }
            all.add(own);
        }
        return all;
    }

    /** What some operations may write. */
    private static final class Footprint {
        final TreeSet<Bytes> puts = new TreeSet<>();
        final List<KeyRange> deletes = new ArrayList<>();

        Footprint add(Footprint other) {
            puts.addAll(other.puts);
            deletes.addAll(other.deletes);
            return this;
        }

        boolean deletesPutOf(Footprint other) {
            for (KeyRange range : deletes) {
                Bytes first = other.puts.ceiling(range.from());
                if (first != null && range.endsAfter(first)) {
                    return true;
                }
            }
            return false;
        }
    }
}
