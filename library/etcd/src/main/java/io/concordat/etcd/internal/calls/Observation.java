package io.concordat.etcd.internal.calls;

import com.google.protobuf.ByteString;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Concurrency.LeaderRequest;
import io.concordat.etcd.internal.wire.Concurrency.LeaderResponse;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import org.jspecify.annotations.Nullable;

/** One call of {@code Observe}: the leader of an election, then each new leader and each new value. */
final class Observation implements Receiver<LeaderRequest> {
    private final Responder out;
    private final Caller caller;
    private final StoreLink store;
    private final WatchHub.Handle watch;
    private final Runnable unguard;
    private ByteString name = ByteString.EMPTY;
    private long reported;
    private long from;

    Observation(Responder out, Caller caller, WatchHub hub) {
        this.out = out;
        this.caller = caller;
        this.store = caller.store;
        this.watch = hub.open(new InnerWatch(out::ready, this::changed, this::end), caller);
        this.unguard = out.needsLeader()
                ? store.availability.whenLeaderless(() -> end(EtcdError.NO_LEADER.exception()))
                : () -> {};
    }

    @Override
    public void received(LeaderRequest request) {
        RangeRequest holder = Contender.holder(request.getName()).build();
        Stages.whenDone(caller.linearizable(permit -> permit.check(holder)), (view, error) -> {
            if (view != null) {
                begin(request.getName(), view.revision());
            } else {
                end(error);
            }
        });
    }

    private synchronized void begin(ByteString election, long revision) {
        name = election;
        from = revision;
        RangeRequest.Builder all = Contender.holder(name);
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(all.getKey())
                .setRangeEnd(all.getRangeEnd())
                .setStartRevision(revision + 1);
        watch.received(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    private synchronized void changed(WatchResponse message) {
        StoreView view = store.newest();
        try {
            caller.permit(view).check(Contender.holder(name).build());
        } catch (EtcdException e) {
            end(e.inRunningCall());
            return;
        }
        if (message.getCanceled()) {
            end(EtcdError.COMPACTED.exception());
        } else if (message.getCreated()) {
            report(view, from);
        } else {
            // As in etcd, an observer that is behind may miss a leader, but never the present one.
            report(view, message.getHeader().getRevision());
        }
    }

    private void report(StoreView view, long revision) {
        long readable = Math.max(revision, view.figures().compacted());
        for (KeyValue leader :
                view.range(Contender.holder(name).setRevision(readable).build()).getKvsList()) {
            if (leader.getModRevision() != reported) {
                reported = leader.getModRevision();
                out.send(Answer.of(LeaderResponse.newBuilder()
                        .setHeader(store.header(readable))
                        .setKv(leader)
                        .build()));
            }
        }
    }

    private synchronized void end(@Nullable EtcdException error) {
        out.end(error);
    }

    @Override
    public void writable() {
        watch.writable();
    }

    @Override
    public void closed() {
        unguard.run();
        watch.closed();
    }
}
