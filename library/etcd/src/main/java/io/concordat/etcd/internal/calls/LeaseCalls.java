package io.concordat.etcd.internal.calls;

import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.LeaseTerm;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import io.concordat.etcd.internal.wire.Lease.LeaseLeasesResponse;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveResponse;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;

/** Leases. What depends on the time is a command, because only a new batch has the present cluster time. */
final class LeaseCalls {
    private final Caller caller;
    private final StoreLink store;
    private final Executor scans;

    LeaseCalls(Caller caller, Executor scans) {
        this.caller = caller;
        this.store = caller.store;
        this.scans = scans;
    }

    CompletableFuture<LeaseGranted> grant(LeaseGrantRequest request) {
        long id = request.getID() != 0
                ? request.getID()
                : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        CompletableFuture<LeaseGranted> granted = caller.write(
                        StoreCommand.newBuilder().setGrant(request.toBuilder().setID(id)))
                .thenApply(reply -> granted(id, reply));
        return request.getID() != 0 ? granted : Stages.recover(granted, EtcdError.LEASE_EXISTS, () -> grant(request));
    }

    private LeaseGranted granted(long id, StoreReply reply) {
        return LeaseGranted.newBuilder()
                .setHeader(store.header(reply.getRevision()))
                .setID(id)
                .setTTL(reply.getGrantedSeconds())
                .build();
    }

    CompletableFuture<Done> revoke(LeaseId lease) {
        return caller.write(StoreCommand.newBuilder().setRevoke(lease.getID()))
                .thenApply(reply -> store.done(reply.getRevision()));
    }

    /** A lease that has ended gets the TTL 0. */
    CompletableFuture<LeaseGranted> renew(LeaseId lease) {
        return orGone(StoreCommand.newBuilder().setRenew(lease.getID()))
                .thenApply(reply -> granted(lease.getID(), reply));
    }

    private CompletableFuture<StoreReply> orGone(StoreCommand.Builder command) {
        return Stages.recover(caller.write(command), EtcdError.LEASE_NOT_FOUND, () -> store.local()
                .thenApply(view -> StoreReply.newBuilder()
                        .setRevision(view.revision())
                        .setRemainingSeconds(-1)
                        .build()));
    }

    CompletableFuture<Answer> timeToLive(LeaseTimeToLiveRequest request) {
        return orGone(StoreCommand.newBuilder().setTimeToLive(request.getID())).thenCompose(reply -> {
            LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(store.header(reply.getRevision()))
                    .setID(request.getID())
                    .setTTL(reply.getRemainingSeconds())
                    .setGrantedTTL(reply.getGrantedSeconds());
            if (!request.getKeys() || reply.getRemainingSeconds() < 0) {
                return CompletableFuture.completedFuture(Answer.of(response.build()));
            }
            return store.reaching(reply.getIndex())
                    .thenApplyAsync(
                            view -> {
                                caller.permit(view).requireReadable(request.getID());
                                return Answer.listing(
                                        response.build(),
                                        LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER,
                                        view.keysOf(request.getID()).count(),
                                        () -> view.keysOf(request.getID()).map(Protobuf::string));
                            },
                            scans);
        });
    }

    CompletableFuture<Answer> list() {
        return store.linearizable().thenApplyAsync(this::list, scans);
    }

    private Answer list(StoreView view) {
        Permit permit = caller.permit(view);
        List<LeaseTerm> all = view.leases();
        all.forEach(lease -> permit.requireReadable(lease.id()));
        return Answer.listing(
                        LeaseLeasesResponse.getDefaultInstance(),
                        LeaseLeasesResponse.LEASES_FIELD_NUMBER,
                        all.size(),
                        () -> Cursor.<LeaseTerm>of(all)
                                .map(lease ->
                                        LeaseId.newBuilder().setID(lease.id()).build()))
                .needing((long) Long.BYTES * all.size())
                .withHeader(store.header(view.revision()));
    }
}
