package io.concordat.etcd.internal.state;

import io.concordat.bytes.Protobuf;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeResponse;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Kv.ResponseOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import java.util.Iterator;

/**
 * Builds the response to an executed transaction from its reply and the history. Replies are kept in the replicated
 * state and compared under PBFT, so they hold no keys or values.
 */
final class TxnAnswer {
    private final History history;
    private final long whole;
    private final Iterator<Boolean> branches;
    private final Iterator<Integer> writes;
    private final long before;
    private int parts;

    /** {@code history} must reach up to the reply's revision, and is whole from the revision {@code whole} on. */
    TxnAnswer(StoreReply reply, History history, long whole) {
        this.history = history;
        this.whole = whole;
        this.branches = reply.getBranchesList().iterator();
        this.writes = reply.getWritesList().iterator();
        this.before = reply.getRevision() - (reply.getWritesList().stream().anyMatch(count -> count > 0) ? 1 : 0);
    }

    /** Its header is empty. */
    TxnResponse.Builder answer(TxnRequest txn) {
        TxnResponse.Builder response = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(branches.next());
        for (RequestOp op : response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList()) {
            ResponseOp.Builder one = ResponseOp.newBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> one.setResponseRange(range(op.getRequestRange()));
                case REQUEST_PUT -> one.setResponsePut(put(op.getRequestPut()));
                case REQUEST_DELETE_RANGE -> one.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
                case REQUEST_TXN, REQUEST_NOT_SET -> one.setResponseTxn(answer(op.getRequestTxn()));
            }
            response.addResponses(one);
        }
        return response;
    }

    private RangeResponse.Builder range(RangeRequest request) {
        History source = reaching(request.getRevision() > 0 ? request.getRevision() : before);
        return Ranges.answer(request, source, place()).setHeader(header());
    }

    PutResponse.Builder put(PutRequest request) {
        PutResponse.Builder response = PutResponse.newBuilder();
        StoredEvent old = request.getPrevKv() ? reaching(before).get(Protobuf.bytes(request.getKey()), place()) : null;
        if (old != null) {
            response.setPrevKv(old.keyValue());
        }
        parts += writes.next();
        return response.setHeader(header());
    }

    private DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
        int deleted = writes.next();
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(deleted);
        if (request.getPrevKv()) {
            reaching(before).scan(KeyRange.of(request.getKey(), request.getRangeEnd()), place(), old -> {
                response.addPrevKvs(old.keyValue());
                return true;
            });
        }
        parts += deleted;
        return response.setHeader(header());
    }

    /** The transaction was executed, so if its revision has been cleared since, it must not be called refused. */
    private History reaching(long revision) {
        if (revision < whole) {
            throw EtcdError.TIMED_OUT.exception();
        }
        return history;
    }

    private Place place() {
        return new Place(before + 1, parts);
    }

    private ResponseHeader.Builder header() {
        return ResponseHeader.newBuilder().setRevision(parts > 0 ? before + 1 : before);
    }
}
