package io.concordat.etcd.internal.state;

import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeResponse;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Kv.ResponseOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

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
    Answer answer(TxnRequest txn) {
        TxnResponse head = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(branches.next())
                .build();
        List<Answer> responses = new ArrayList<>();
        for (RequestOp op : head.getSucceeded() ? txn.getSuccessList() : txn.getFailureList()) {
            responses.add(
                    switch (op.getRequestCase()) {
                        case REQUEST_RANGE -> in(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, range(op.getRequestRange()));
                        case REQUEST_PUT -> in(ResponseOp.RESPONSE_PUT_FIELD_NUMBER, put(op.getRequestPut()));
                        case REQUEST_DELETE_RANGE ->
                            in(ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER, delete(op.getRequestDeleteRange()));
                        case REQUEST_TXN, REQUEST_NOT_SET ->
                            in(ResponseOp.RESPONSE_TXN_FIELD_NUMBER, answer(op.getRequestTxn()));
                    });
        }
        Answer all = Answer.around(head, TxnResponse.RESPONSES_FIELD_NUMBER, responses);
        return parts > 0 ? all.afterWrite() : all;
    }

    private static Answer in(int field, Answer response) {
        return Answer.around(ResponseOp.getDefaultInstance(), field, List.of(response));
    }

    private Answer range(RangeRequest request) {
        History source = reaching(request.getRevision() > 0 ? request.getRevision() : before);
        return Ranges.answer(request, source, place()).withHeader(header());
    }

    Answer put(PutRequest request) {
        PutResponse.Builder response = PutResponse.newBuilder();
        StoredEvent old = request.getPrevKv() ? reaching(before).get(Protobuf.bytes(request.getKey()), place()) : null;
        if (old != null) {
            response.setPrevKv(old.keyValue());
        }
        parts += writes.next();
        return Answer.of(response.setHeader(header()).build());
    }

    Answer delete(DeleteRangeRequest request) {
        int deleted = writes.next();
        History source = request.getPrevKv() ? reaching(before) : history;
        Place place = place();
        parts += deleted;
        return Answer.listing(
                DeleteRangeResponse.newBuilder()
                        .setHeader(header())
                        .setDeleted(deleted)
                        .build(),
                DeleteRangeResponse.PREV_KVS_FIELD_NUMBER,
                request.getPrevKv() ? deleted : 0,
                () -> source.places(KeyRange.of(request.getKey(), request.getRangeEnd()), place)
                        .map(old -> source.existing(old).keyValue()));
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

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setRevision(parts > 0 ? before + 1 : before)
                .build();
    }
}
