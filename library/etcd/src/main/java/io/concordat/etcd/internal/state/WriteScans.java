package io.concordat.etcd.internal.state;

import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranges that a writing transaction makes every member scan while the whole group waits: those of its compares and
 * deletes, in all branches. Nested transactions can name the whole store thousands of times in a small request. Only
 * the front checks this, so logged commands keep their results.
 */
public final class WriteScans {
    /** Each key costs some microseconds. */
    private static final long MOST_KEYS = 1_000_000;

    private final List<KeyRange> ranges = new ArrayList<>();

    public WriteScans(TxnRequest txn) {
        collect(txn);
        ranges.removeIf(KeyRange::isOneKey);
    }

    private void collect(TxnRequest txn) {
        txn.getCompareList().forEach(compare -> ranges.add(KeyRange.of(compare.getKey(), compare.getRangeEnd())));
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp op : branch) {
                if (op.hasRequestTxn()) {
                    collect(op.getRequestTxn());
                } else if (op.hasRequestDeleteRange()) {
                    DeleteRangeRequest delete = op.getRequestDeleteRange();
                    ranges.add(KeyRange.of(delete.getKey(), delete.getRangeEnd()));
                }
            }
        }
    }

    /** A single range passes in every store. */
    public boolean needsCheck() {
        return ranges.size() > 1;
    }

    /** Throws if the ranges hold too many keys. The largest is not counted, so that any store can be emptied. */
    public void check(History history) {
        long all = 0;
        long largest = 0;
        for (KeyRange range : ranges) {
            long keys = history.indexed(range);
            all += keys;
            largest = Math.max(largest, keys);
            if (all - largest > MOST_KEYS) {
                throw new EtcdException(
                        EtcdException.INVALID_ARGUMENT,
                        "concordat: apart from its largest range, the compares and deletes of this transaction cover"
                                + " more than " + MOST_KEYS + " keys; split it");
            }
        }
    }
}
