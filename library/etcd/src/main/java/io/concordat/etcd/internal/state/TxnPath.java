package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Kv.Compare;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The way through a transaction. All compares, nested ones too, see the state before it.
 *
 * @param branches whether each transaction on the way succeeded, depth first
 * @param operations the ranges, puts and deletes on the way, in order
 */
record TxnPath(List<Boolean> branches, List<RequestOp> operations) {
    static TxnPath of(TxnRequest txn, History history, long revision) {
        TxnPath path = new TxnPath(new ArrayList<>(), new ArrayList<>());
        path.follow(txn, history, Place.after(revision));
        return path;
    }

    private void follow(TxnRequest txn, History history, Place limit) {
        boolean succeeded = txn.getCompareList().stream().allMatch(compare -> holds(compare, history, limit));
        branches.add(succeeded);
        for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            if (op.hasRequestTxn()) {
                follow(op.getRequestTxn(), history, limit);
            } else {
                operations.add(op);
            }
        }
    }

    private static boolean holds(Compare compare, History history, Place limit) {
        KeyRange range = KeyRange.of(compare.getKey(), compare.getRangeEnd());
        boolean noKey = history.scanPlaces(range, limit, place -> false);
        if (noKey) {
            return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance());
        }
        return history.scan(range, limit, event -> holds(compare, event.keyValue()));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        int order =
                switch (compare.getTarget()) {
                    case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
                    case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
                    case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
                    case LEASE -> Long.compare(kv.getLease(), compare.getLease());
                    case VALUE ->
                        ByteString.unsignedLexicographicalComparator().compare(kv.getValue(), compare.getValue());
                    case UNRECOGNIZED -> throw EtcdError.MALFORMED.exception();
                };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> throw EtcdError.MALFORMED.exception();
        };
    }

    /** Throws if a put keeps the value or the lease of a key that an earlier operation deletes. */
    void checkKeptParts() {
        List<KeyRange> deleted = new ArrayList<>();
        for (RequestOp op : operations) {
            PutRequest put = op.getRequestPut();
            if (op.hasRequestDeleteRange()) {
                DeleteRangeRequest delete = op.getRequestDeleteRange();
                deleted.add(KeyRange.of(delete.getKey(), delete.getRangeEnd()));
            } else if (put.getIgnoreValue() || put.getIgnoreLease()) {
                Bytes key = Protobuf.bytes(put.getKey());
                if (deleted.stream().anyMatch(range -> range.contains(key))) {
                    throw EtcdError.KEY_NOT_FOUND.exception();
                }
            }
        }
    }

    /** Throws if a range on the way asks for a revision that the store does not have. */
    void checkRanges(long compacted, long current) {
        for (RequestOp op : operations) {
            long asked = op.getRequestRange().getRevision();
            Ranges.checkRevision(asked, compacted, current);
            // Only outside a transaction does etcd take every negative revision for the present one.
            if (asked < 0 && asked < compacted) {
                throw EtcdError.COMPACTED.exception();
            }
        }
    }
}
