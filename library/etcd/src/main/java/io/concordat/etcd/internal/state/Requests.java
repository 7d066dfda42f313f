package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.List;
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

    public static void check(TxnRequest txn) {
        check(txn, StoreRules.PRESENT);
    }

    static void check(TxnRequest txn, StoreRules rules) {
        checkOperations(txn, MAX_OPERATIONS);
        rules.checkDuplicates(txn);
    }

    /** Checks the size of a write. Only the front checks it. */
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
}
