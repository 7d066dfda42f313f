package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.Requests;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.WriteScans;
import io.concordat.etcd.internal.wire.Kv.CompactionRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Ranges, puts, deletes, transactions and compaction. */
final class KvCalls {
    final Caller caller;
    private final StoreLink store;
    /** For work that grows with the store. */
    private final Executor scans;

    KvCalls(Caller caller, Executor scans) {
        this.caller = caller;
        this.store = caller.store;
        this.scans = scans;
    }

    CompletableFuture<Answer> range(RangeRequest request) {
        Requests.check(request);
        CompletableFuture<StoreView> source = view(request.getSerializable(), permit -> permit.check(request));
        return then(source, !request.getRangeEnd().isEmpty(), view -> view.answer(request)
                .withHeader(store.header(view.revision())));
    }

    private CompletableFuture<StoreView> view(boolean serializable, Consumer<Permit> check) {
        return serializable ? caller.local(check) : caller.linearizable(check);
    }

    private <T> CompletableFuture<T> then(
            CompletableFuture<StoreView> view, boolean slow, Function<StoreView, T> work) {
        return slow ? view.thenApplyAsync(work, scans) : view.thenApply(work);
    }

    CompletableFuture<Answer> put(PutRequest request) {
        Requests.check(request);
        Requests.checkSize(request);
        CompletableFuture<StoreReply> written =
                caller.write(StoreCommand.newBuilder().setPut(request));
        if (!request.getPrevKv()) {
            return written.thenApply(reply -> Answer.of(PutResponse.newBuilder()
                    .setHeader(store.header(reply.getRevision()))
                    .build()));
        }
        return written.thenCompose(reply -> store.reaching(reply.getIndex())
                .thenApply(view -> view.answer(request, reply).withHeader(store.header(reply.getRevision()))));
    }

    CompletableFuture<Answer> delete(DeleteRangeRequest request) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(request))
                .build();
        Requests.check(txn);
        Requests.checkSize(request);
        return write(txn, (view, reply) -> view.answer(request, reply));
    }

    /** For the port's own transactions, whose ranges have a limit. */
    CompletableFuture<TxnResponse> shortTxn(TxnRequest request) {
        return txn(request).thenApply(answer -> (TxnResponse) answer.whole());
    }

    CompletableFuture<Answer> txn(TxnRequest request) {
        Requests.check(request);
        if (!Requests.any(request, op -> !op.hasRequestRange())) {
            return read(request);
        }
        Requests.checkSize(request);
        BiFunction<StoreView, StoreReply, Answer> answer = (view, reply) -> view.answer(request, reply);
        WriteScans scanned = new WriteScans(request);
        if (!scanned.needsCheck()) {
            return write(request, answer);
        }
        return caller.local(permit -> permit.check(request))
                .thenAcceptAsync(view -> scanned.check(view.history()), scans)
                .thenCompose(passed -> write(request, answer));
    }

    private CompletableFuture<Answer> write(TxnRequest request, BiFunction<StoreView, StoreReply, Answer> answer) {
        boolean readsHistory = Requests.any(
                request,
                op -> op.hasRequestRange()
                        || op.getRequestPut().getPrevKv()
                        || op.getRequestDeleteRange().getPrevKv());
        boolean slow = readsHistory
                && Requests.any(
                        request,
                        op -> !op.getRequestRange().getRangeEnd().isEmpty()
                                || !op.getRequestDeleteRange().getRangeEnd().isEmpty());
        return caller.write(StoreCommand.newBuilder().setTxn(request))
                .thenCompose(reply -> then(
                        store.reaching(readsHistory ? reply.getIndex() : 0), slow, view -> answer.apply(view, reply)
                                .withHeader(store.header(reply.getRevision()))));
    }

    private CompletableFuture<Answer> read(TxnRequest request) {
        boolean serializable = Requests.any(request, op -> true)
                && !Requests.any(request, op -> !op.getRequestRange().getSerializable());
        return then(view(serializable, permit -> permit.check(request)), true, view -> view.read(request)
                .withHeader(store.header(view.revision())));
    }

    CompletableFuture<Done> compact(CompactionRequest request) {
        return caller.write(StoreCommand.newBuilder().setCompact(request.getRevision()))
                .thenApply(reply -> store.done(reply.getRevision()));
    }
}
