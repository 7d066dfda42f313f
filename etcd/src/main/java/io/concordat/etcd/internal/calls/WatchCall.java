package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;

/** One call of {@code Watch}. A request reaches the hub when this node has applied all writes that it has answered. */
final class WatchCall implements Receiver<WatchRequest> {
    private final StoreLink store;
    private final WatchHub.Handle stream;
    private final Runnable unguard;
    private final Runnable unguardState;

    WatchCall(Responder out, StoreLink store, WatchHub hub) {
        WatchHub.Handle opened = hub.open(out);
        this.store = store;
        this.stream = opened;
        this.unguard = out.needsLeader()
                ? store.availability.whenLeaderless(() -> opened.fail(EtcdError.NO_LEADER.exception()))
                : () -> {};
        // The watchers may have got wrong events, so the client must watch again at another member.
        this.unguardState = store.availability.whenStateDiffers(() -> opened.fail(EtcdError.NO_LEADER.exception()));
    }

    /** The hub asks for the next request only after this one, so they stay in order. */
    @Override
    public void received(WatchRequest request) {
        Stages.whenDone(store.local(), (view, error) -> {
            if (error == null) {
                stream.received(request);
            } else {
                stream.fail(error);
            }
        });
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
