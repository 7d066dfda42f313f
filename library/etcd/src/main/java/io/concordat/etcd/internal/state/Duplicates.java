package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Refuses the transactions in which etcd finds a key that may be written twice. etcd overlooks two cases, and programs
 * rely on the first to replace all keys: a delete without an end, and a nested delete after a nested put.
 */
final class Duplicates {
    private final TreeSet<Bytes> puts = new TreeSet<>();
    private final List<KeyRange> deletes = new ArrayList<>();

    private Duplicates() {}

    static void check(TxnRequest txn) {
        Duplicates unused = of(txn);
    }

    /** The two branches exclude each other, so they may share keys. */
    private static Duplicates of(TxnRequest txn) {
        Duplicates both = of(txn.getSuccessList());
        both.add(of(txn.getFailureList()));
        return both;
    }

    private static Duplicates of(List<RequestOp> branch) {
        Duplicates all = new Duplicates();
        for (RequestOp op : branch) {
            DeleteRangeRequest delete = op.getRequestDeleteRange();
            KeyRange range = op.hasRequestDeleteRange() ? KeyRange.of(delete.getKey(), delete.getRangeEnd()) : null;
            if (range != null && range.to() != null) {
                all.deletes.add(range);
            }
        }
        for (RequestOp op : branch) {
            if (op.hasRequestTxn()) {
                all.addDisjoint(of(op.getRequestTxn()));
            }
        }
        for (RequestOp op : branch) {
            if (op.hasRequestPut()) {
                Duplicates put = new Duplicates();
                put.puts.add(Protobuf.bytes(op.getRequestPut().getKey()));
                all.addDisjoint(put);
            }
        }
        return all;
    }

    private void addDisjoint(Duplicates later) {
        if (later.puts.stream().anyMatch(puts::contains) || deletes.stream().anyMatch(later::putsInto)) {
            throw EtcdError.DUPLICATE_KEY.exception();
        }
        add(later);
    }

    private boolean putsInto(KeyRange range) {
        Bytes first = puts.ceiling(range.from());
        return first != null && range.endsAfter(first);
    }

    private void add(Duplicates other) {
        puts.addAll(other.puts);
        deletes.addAll(other.deletes);
    }
}
