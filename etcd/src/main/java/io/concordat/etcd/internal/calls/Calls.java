package io.concordat.etcd.internal.calls;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Concurrency.CampaignRequest;
import io.concordat.etcd.internal.wire.Concurrency.LeaderRequest;
import io.concordat.etcd.internal.wire.Concurrency.LockRequest;
import io.concordat.etcd.internal.wire.Concurrency.ProclaimRequest;
import io.concordat.etcd.internal.wire.Concurrency.ResignRequest;
import io.concordat.etcd.internal.wire.Concurrency.UnlockRequest;
import io.concordat.etcd.internal.wire.Envoy.RateLimitRequest;
import io.concordat.etcd.internal.wire.Kv.CompactionRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveRequest;
import io.concordat.etcd.internal.wire.Maintenance.AlarmRequest;
import io.concordat.etcd.internal.wire.Maintenance.HashRequest;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckRequest;
import io.concordat.etcd.internal.wire.Maintenance.MoveLeaderRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.services.limiter.LimiterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** All calls of the port, with their names in gRPC and their paths in the JSON gateway. */
public final class Calls {
    private static final Empty EMPTY = Empty.getDefaultInstance();

    private final List<Call<?>> all = new ArrayList<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final StoreLink store;

    private Calls(StoreLink store) {
        this.store = store;
    }

    /** {@code scans}: for work that grows with the store. */
    public static List<Call<?>> of(Backend backend, StoreLink store, WatchHub hub, Executor scans) {
        Calls calls = new Calls(store);
        KvCalls kv = new KvCalls(store, scans);
        LeaseCalls leases = new LeaseCalls(store, scans);
        calls.addKeys(kv, hub);
        calls.addLeases(leases);
        calls.addElections(new ElectionCalls(kv, leases, hub), hub);
        calls.addMaintenance(new MaintenanceCalls(store, backend, scans), scans);
        LimiterClient limiter = backend.limiter();
        if (limiter != null) {
            String method = "envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit";
            calls.unary(
                    method,
                    "",
                    RateLimitRequest.getDefaultInstance(),
                    new RateLimitCall(limiter, store.availability)::decide);
        }
        return List.copyOf(calls.all);
    }

    private void addKeys(KvCalls kv, WatchHub hub) {
        String service = "etcdserverpb.KV/";
        unary(service + "Range", "kv/range", RangeRequest.getDefaultInstance(), kv::range);
        unary(service + "Put", "kv/put", PutRequest.getDefaultInstance(), kv::put);
        unary(service + "DeleteRange", "kv/deleterange", DeleteRangeRequest.getDefaultInstance(), kv::delete);
        unary(service + "Txn", "kv/txn", TxnRequest.getDefaultInstance(), kv::txn);
        unary(service + "Compact", "kv/compaction", CompactionRequest.getDefaultInstance(), kv::compact);
        stream(
                "etcdserverpb.Watch/Watch",
                "watch",
                WatchRequest.getDefaultInstance(),
                out -> new WatchCall(out, store, hub));
    }

    private void addLeases(LeaseCalls leases) {
        String service = "etcdserverpb.Lease/Lease";
        LeaseId id = LeaseId.getDefaultInstance();
        unary(service + "Grant", "lease/grant", LeaseGrantRequest.getDefaultInstance(), leases::grant);
        unary(service + "Revoke", "lease/revoke kv/lease/revoke", id, leases::revoke);
        unary(
                service + "TimeToLive",
                "lease/timetolive kv/lease/timetolive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                leases::timeToLive);
        unary(service + "Leases", "lease/leases kv/lease/leases", EMPTY, request -> leases.list());
        stream(
                service + "KeepAlive",
                "lease/keepalive",
                id,
                out -> new KeepAliveStream(out, leases, store.availability));
    }

    private void addElections(ElectionCalls elections, WatchHub hub) {
        String service = "v3electionpb.Election/";
        LeaderRequest leader = LeaderRequest.getDefaultInstance();
        unary("v3lockpb.Lock/Lock", "lock/lock", LockRequest.getDefaultInstance(), elections::lock);
        unary("v3lockpb.Lock/Unlock", "lock/unlock", UnlockRequest.getDefaultInstance(), elections::unlock);
        unary(service + "Campaign", "election/campaign", CampaignRequest.getDefaultInstance(), elections::campaign);
        unary(service + "Proclaim", "election/proclaim", ProclaimRequest.getDefaultInstance(), elections::proclaim);
        unary(service + "Leader", "election/leader", leader, elections::leader);
        unary(service + "Resign", "election/resign", ResignRequest.getDefaultInstance(), elections::resign);
        stream(service + "Observe", "election/observe", leader, out -> new Observation(out, store, hub));
    }

    private void addMaintenance(MaintenanceCalls calls, Executor scans) {
        String service = "etcdserverpb.Maintenance/";
        unary(service + "Status", "maintenance/status", EMPTY, request -> calls.status());
        unary(service + "Alarm", "maintenance/alarm", AlarmRequest.getDefaultInstance(), calls::alarm);
        unary(service + "Defragment", "maintenance/defragment", EMPTY, request -> calls.defragment());
        unary(service + "Hash", "maintenance/hash", HashRequest.getDefaultInstance(), calls::hash);
        unary(service + "HashKV", "maintenance/hashkv", HashRequest.getDefaultInstance(), calls::hash);
        unary(
                service + "MoveLeader",
                "maintenance/transfer-leadership",
                MoveLeaderRequest.getDefaultInstance(),
                calls::moveLeader);
        stream(service + "Snapshot", "maintenance/snapshot", EMPTY, out -> new SnapshotStream(out, store, scans));
        unary("etcdserverpb.Cluster/MemberList", "cluster/member/list", EMPTY, request -> calls.members());
        unary("etcdserverpb.Auth/AuthStatus", "auth/status", EMPTY, request -> calls.authStatus());
        unary("etcdserverpb.Auth/Authenticate", "auth/authenticate", EMPTY, request -> {
            throw EtcdError.NO_AUTHENTICATION.exception();
        });
        HealthCheckRequest health = HealthCheckRequest.getDefaultInstance();
        unary(
                "grpc.health.v1.Health/Check",
                "",
                health,
                request -> HealthStream.check(request, store, this::hasService));
        stream("grpc.health.v1.Health/Watch", "", health, out -> new HealthStream(out, store, this::hasService));
    }

    /** The empty name stands for the whole port. */
    private boolean hasService(String name) {
        return name.isEmpty() || all.stream().anyMatch(call -> call.method().startsWith(name + "/"));
    }

    private <Q extends Message> void unary(
            String method, String paths, Q request, Function<Q, CompletableFuture<? extends Message>> handler) {
        Function<Q, CompletableFuture<? extends Message>> withLeader =
                one -> store.serves() ? handler.apply(one) : whenServing(() -> handler.apply(one));
        all.add(new Call<>(
                method,
                split(paths),
                request,
                false,
                out -> new UnaryCall<>(out, out.needsLeader() ? withLeader : handler, waitingBytes)));
    }

    /** Unlike {@code thenCompose} it passes a cancellation on, which ends the wait for a lock. */
    private CompletableFuture<Message> whenServing(Supplier<CompletableFuture<? extends Message>> call) {
        CompletableFuture<Message> response = new CompletableFuture<>();
        CompletableFuture<Message> delayed = store.availability.whenServing().thenCompose(serving -> {
            CompletableFuture<? extends Message> running = call.get();
            Stages.whenDone(response, (result, error) -> running.cancel(false));
            return running.thenApply(Message.class::cast);
        });
        Stages.whenDone(delayed, (result, error) -> Stages.complete(response, result, error));
        return response;
    }

    private <Q extends Message> void stream(
            String method, String paths, Q request, Function<Responder, Receiver<Q>> handler) {
        all.add(new Call<>(method, split(paths), request, true, handler));
    }

    private static List<String> split(String paths) {
        return paths.isEmpty() ? List.of() : List.of(paths.split(" ", -1));
    }
}
