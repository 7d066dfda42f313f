package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import java.util.concurrent.CompletableFuture;

/** One call of {@code Watch}. A request reaches the hub when this node has applied all writes that it has answered. */
final class WatchCall implements Receiver<WatchRequest> {
    private final Caller caller;
    private final StoreLink store;
    private final WatchHub.Handle stream;
    private final boolean needsLeader;
    private final Runnable unguard;
    private final Runnable unguardState;

    WatchCall(Responder out, Caller caller, WatchHub hub) {
        WatchHub.Handle opened = hub.open(out, caller);
        this.caller = caller;
        this.store = caller.store;
        this.stream = opened;
        this.needsLeader = out.needsLeader();
        this.unguard = needsLeader
                ? store.availability.whenLeaderless(() -> opened.fail(EtcdError.NO_LEADER.exception()))
                : () -> {};
        this.unguardState = store.availability.whenStateDiffers(() -> {
            opened.cancelAsCompacted();
            opened.fail(EtcdError.NO_LEADER.exception());
        });
    }

    /** The hub asks for the next request only after this one, so they stay in order. */
    @Override
    public void received(WatchRequest request) {
        CompletableFuture<StoreView> local =
                needsLeader ? store.availability.whenServing().thenCompose(serving -> store.local()) : store.local();
        Stages.whenDone(local.thenCompose(view -> awaitRights(request, view)), (view, error) -> {
            if (error == null) {
                stream.received(request);
            } else {
                stream.fail(error);
            }
        });
    }

    /** The hub refuses a watcher itself, so it must not lag behind the node that gave the token or the right. */
    private CompletableFuture<StoreView> awaitRights(WatchRequest request, StoreView view) {
        WatchCreateRequest create = request.getCreateRequest();
        return request.hasCreateRequest()
                ? caller.local(permit -> permit.requireReadable(KeyRange.of(create.getKey(), create.getRangeEnd())))
                        .exceptionally(refused -> view)
                : CompletableFuture.completedFuture(view);
    }

    @Override
    public void writable() {
        stream.writable();
    }

    @Override
    public void closed() {
        unguard.run();
        unguardState.run();
        stream.closed();
    }
}
