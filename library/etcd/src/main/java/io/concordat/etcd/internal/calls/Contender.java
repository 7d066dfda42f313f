package io.concordat.etcd.internal.calls;

import com.google.protobuf.ByteString;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Concurrency.CampaignResponse;
import io.concordat.etcd.internal.wire.Concurrency.LeaderKey;
import io.concordat.etcd.internal.wire.Kv.Compare;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock or for leadership, by etcd's recipe: each contender puts the key {@code NAME/LEASE}, and the one
 * with the lowest create revision holds. So clients that follow the recipe themselves take part.
 */
final class Contender {
    private final KvCalls kv;
    private final WatchHub hub;
    private final ByteString name;
    private final CompletableFuture<CampaignResponse> held;
    private WatchHub.@Nullable Handle watch;

    /** If {@code held} is cancelled or fails, the key is deleted. */
    Contender(KvCalls kv, WatchHub hub, ByteString name, CompletableFuture<CampaignResponse> held) {
        this.kv = kv;
        this.hub = hub;
        this.name = name;
        this.held = held;
    }

    /** The oldest contender. */
    static RangeRequest.Builder holder(ByteString name) {
        return RangeRequest.newBuilder()
                .setKey(name.concat(ByteString.copyFromUtf8("/")))
                .setRangeEnd(name.concat(ByteString.copyFromUtf8("0")))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(1);
    }

    static Compare.Builder createdAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(revision);
    }

    /** The key is put even if it exists, so that an earlier call that is given up late cannot delete it. */
    void enter(long lease, ByteString value) {
        ByteString key = name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(value)
                                .setLease(lease)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true)))
                .addSuccess(RequestOp.newBuilder().setRequestRange(holder(name).setKeysOnly(true)))
                .build();
        then(execute(txn, held::isDone), entered -> {
            KeyValue own = entered.getResponses(1).getResponseRange().getKvs(0);
            boolean first = entered.getResponses(2)
                    .getResponseRange()
                    .getKvs(0)
                    .getKey()
                    .equals(key);
            if (first) {
                hold(own, entered.getHeader());
            } else {
                look(own);
            }
            Stages.whenDone(held, (result, error) -> {
                replaceWatch(null);
                // A key that was the first before this call is held through another one.
                if (error != null && !(first && own.getVersion() > 1)) {
                    leave(own);
                }
            });
        });
    }

    private CompletableFuture<TxnResponse> execute(TxnRequest txn, BooleanSupplier givenUp) {
        return FailoverRetry.run(kv.caller.store.loop, () -> kv.shortTxn(txn), givenUp);
    }

    private void then(CompletableFuture<TxnResponse> step, Consumer<TxnResponse> next) {
        Stages.whenDone(step.thenAccept(next), (result, error) -> {
            if (error != null) {
                held.completeExceptionally(error);
            }
        });
    }

    /** One transaction shows that the own key still exists and that no older one does. */
    private void look(KeyValue own) {
        RangeRequest.Builder ahead = holder(name)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(own.getCreateRevision() - 1)
                .setKeysOnly(true);
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(createdAt(own.getKey(), own.getCreateRevision()))
                .addSuccess(RequestOp.newBuilder().setRequestRange(ahead))
                .build();
        CompletableFuture<TxnResponse> looked = execute(txn, held::isDone).exceptionally(thrown -> {
            throw Stages.errorOf(thrown).inRunningCall();
        });
        then(looked, found -> {
            if (!found.getSucceeded()) {
                throw new EtcdException(EtcdException.UNKNOWN, "mutex: session is expired");
            }
            RangeResponse older = found.getResponses(0).getResponseRange();
            if (older.getKvsCount() == 0) {
                hold(own, found.getHeader());
            } else {
                awaitDelete(own, older.getKvs(0).getKey(), found.getHeader().getRevision() + 1);
            }
        });
    }

    private void awaitDelete(KeyValue own, ByteString ahead, long from) {
        AtomicBoolean woken = new AtomicBoolean();
        WatchHub.Handle stream = hub.open(
                new InnerWatch(
                        () -> true,
                        message -> {
                            if ((!message.getCreated() || message.getCanceled()) && woken.compareAndSet(false, true)) {
                                look(own);
                            }
                        },
                        held::completeExceptionally),
                kv.caller);
        replaceWatch(stream);
        for (ByteString key : List.of(ahead, own.getKey())) {
            WatchCreateRequest.Builder deletes = WatchCreateRequest.newBuilder()
                    .setKey(key)
                    .setStartRevision(from)
                    .addFilters(WatchCreateRequest.FilterType.NOPUT);
            stream.received(WatchRequest.newBuilder().setCreateRequest(deletes).build());
        }
    }

    private synchronized void replaceWatch(WatchHub.@Nullable Handle next) {
        if (watch != null) {
            watch.closed();
        }
        watch = next;
        if (next != null && held.isDone()) {
            next.closed();
        }
    }

    private void hold(KeyValue own, ResponseHeader header) {
        LeaderKey.Builder leader = LeaderKey.newBuilder()
                .setName(name)
                .setKey(own.getKey())
                .setRev(own.getCreateRevision())
                .setLease(own.getLease());
        held.complete(CampaignResponse.newBuilder()
                .setHeader(header)
                .setLeader(leader)
                .build());
    }

    /** If this fails, the key goes with its lease. */
    private void leave(KeyValue own) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(own.getKey())
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(own.getModRevision()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(own.getKey())))
                .build();
        CompletableFuture<TxnResponse> unused = execute(txn, () -> false);
    }
}
