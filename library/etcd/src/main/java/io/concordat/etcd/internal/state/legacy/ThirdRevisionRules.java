package io.concordat.etcd.internal.state.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.SpaceAlarm;
import io.concordat.etcd.internal.state.StoreRules;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** The store of release 0.3. It refused every transaction that may write a key twice, and stored no alarm. */
public final class ThirdRevisionRules extends FourthRevisionStore {
    private static final int REVISION = 3;
    private static final StoreRules RULES = new ThirdRevisionRules();

    private ThirdRevisionRules() {}

    public static StoreRules orPresent(int revision) {
        return revision <= REVISION ? RULES : FourthRevisionStore.orPresent(revision);
    }

    @Override
    public void refused(SpaceAlarm alarm, long cost) {
        // A refused write changed nothing.
    }

    @Override
    public void requireManagement() {
        throw EtcdError.MALFORMED.exception();
    }

    @Override
    public void checkDuplicates(TxnRequest txn) {
        Footprint unused = footprint(txn);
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
