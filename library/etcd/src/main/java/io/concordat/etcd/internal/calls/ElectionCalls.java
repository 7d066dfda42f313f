package io.concordat.etcd.internal.calls;

import io.concordat.error.internal.Setback;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Concurrency.CampaignRequest;
import io.concordat.etcd.internal.wire.Concurrency.CampaignResponse;
import io.concordat.etcd.internal.wire.Concurrency.LeaderKey;
import io.concordat.etcd.internal.wire.Concurrency.LeaderRequest;
import io.concordat.etcd.internal.wire.Concurrency.LeaderResponse;
import io.concordat.etcd.internal.wire.Concurrency.LockRequest;
import io.concordat.etcd.internal.wire.Concurrency.LockResponse;
import io.concordat.etcd.internal.wire.Concurrency.ProclaimRequest;
import io.concordat.etcd.internal.wire.Concurrency.ResignRequest;
import io.concordat.etcd.internal.wire.Concurrency.UnlockRequest;
import io.concordat.etcd.internal.wire.Kv.Compare;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeResponse;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Locks and elections. A lock is an election without a value. */
final class ElectionCalls {
    private static final LeaseGrantRequest DEFAULT_LEASE =
            LeaseGrantRequest.newBuilder().setTTL(60).build();

    private final KvCalls kv;
    private final LeaseCalls leases;
    private final WatchHub hub;

    ElectionCalls(KvCalls kv, LeaseCalls leases, WatchHub hub) {
        this.kv = kv;
        this.leases = leases;
        this.hub = hub;
    }

    /** Cancelling the result gives up the wait. */
    CompletableFuture<LockResponse> lock(LockRequest request) {
        return contend(
                CampaignRequest.newBuilder()
                        .setName(request.getName())
                        .setLease(request.getLease())
                        .build(),
                won -> LockResponse.newBuilder()
                        .setHeader(won.getHeader())
                        .setKey(won.getLeader().getKey())
                        .build());
    }

    /** Cancelling the result gives up the wait. */
    CompletableFuture<CampaignResponse> campaign(CampaignRequest request) {
        return contend(request, won -> won);
    }

    private <R> CompletableFuture<R> contend(CampaignRequest request, Function<CampaignResponse, R> response) {
        CompletableFuture<CampaignResponse> held = new CompletableFuture<>();
        CompletableFuture<Long> lease = request.getLease() != 0
                ? CompletableFuture.completedFuture(request.getLease())
                : FailoverRetry.run(kv.caller.store.loop, () -> leases.grant(DEFAULT_LEASE), held::isDone)
                        .thenApply(LeaseGranted::getID);
        CompletableFuture<R> result = asEtcd(lease.thenCompose(id -> {
            new Contender(kv, hub, request.getName(), held).enter(id, request.getValue());
            return held.thenApply(response);
        }));
        Stages.whenDone(result, (won, error) -> held.cancel(false));
        return result;
    }

    CompletableFuture<Done> unlock(UnlockRequest request) {
        return asEtcd(Stages.of(() -> kv.delete(
                        DeleteRangeRequest.newBuilder().setKey(request.getKey()).build()))
                .thenApply(deleted -> Done.newBuilder()
                        .setHeader(((DeleteRangeResponse) deleted.head()).getHeader())
                        .build()));
    }

    CompletableFuture<Done> proclaim(ProclaimRequest request) {
        LeaderKey leader = request.getLeader();
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(leader.getKey())
                .setValue(request.getValue())
                .setLease(leader.getLease());
        return asLeader(request.hasLeader(), leader, RequestOp.newBuilder().setRequestPut(put))
                .thenApply(txn -> {
                    if (!txn.getSucceeded()) {
                        throw new EtcdException(EtcdException.UNKNOWN, "election: not leader");
                    }
                    return Done.newBuilder().setHeader(txn.getHeader()).build();
                });
    }

    CompletableFuture<Done> resign(ResignRequest request) {
        DeleteRangeRequest.Builder delete =
                DeleteRangeRequest.newBuilder().setKey(request.getLeader().getKey());
        return asLeader(
                        request.hasLeader(),
                        request.getLeader(),
                        RequestOp.newBuilder().setRequestDeleteRange(delete))
                .thenApply(txn -> Done.newBuilder().setHeader(txn.getHeader()).build());
    }

    private CompletableFuture<TxnResponse> asLeader(boolean named, LeaderKey leader, RequestOp.Builder operation) {
        if (!named) {
            throw new EtcdException(EtcdException.UNKNOWN, "\"leader\" field must be provided");
        }
        // The create revision 0 would match a key that does not exist.
        Compare.Builder leads = Contender.createdAt(leader.getKey(), leader.getRev() == 0 ? -1 : leader.getRev());
        return asEtcd(Stages.of(() -> kv.shortTxn(
                TxnRequest.newBuilder().addCompare(leads).addSuccess(operation).build())));
    }

    CompletableFuture<Answer> leader(LeaderRequest request) {
        return kv.range(Contender.holder(request.getName()).build()).thenApply(answer -> {
            RangeResponse first = (RangeResponse) answer.whole();
            if (first.getKvsCount() == 0) {
                throw new EtcdException(EtcdException.UNKNOWN, "election: no leader");
            }
            return Answer.of(LeaderResponse.newBuilder()
                    .setHeader(first.getHeader())
                    .setKv(first.getKvs(0))
                    .build());
        });
    }

    /** etcd gives all errors of these calls the status UNKNOWN. Those that ask for a retry keep theirs. */
    private static <T> CompletableFuture<T> asEtcd(CompletableFuture<T> call) {
        return call.exceptionally(thrown -> {
            EtcdException error = Stages.errorOf(thrown);
            throw error.setback() == Setback.PASSING ? error : new EtcdException(EtcdException.UNKNOWN, error.text());
        });
    }
}
