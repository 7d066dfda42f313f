package io.concordat.etcd.internal.calls;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.envoy.RateLimitService;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.watch.WatchHub;
import io.concordat.etcd.internal.wire.Auth.AuthenticateRequest;
import io.concordat.etcd.internal.wire.Auth.ChangePasswordRequest;
import io.concordat.etcd.internal.wire.Auth.GrantPermissionRequest;
import io.concordat.etcd.internal.wire.Auth.GrantRoleRequest;
import io.concordat.etcd.internal.wire.Auth.NameRequest;
import io.concordat.etcd.internal.wire.Auth.RevokePermissionRequest;
import io.concordat.etcd.internal.wire.Auth.RevokeRoleRequest;
import io.concordat.etcd.internal.wire.Auth.RoleRequest;
import io.concordat.etcd.internal.wire.Auth.UserAddRequest;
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
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.services.ServiceLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** All calls of the port, with their names in gRPC and their paths in the JSON gateway. */
public final class Calls {
    private static final Empty EMPTY = Empty.getDefaultInstance();

    private final List<Call<?>> all = new ArrayList<>();
    private final StoreLink store;
    private final AuthCalls auth;
    private final WatchHub hub;
    private final Executor scans;

    private Calls(StoreLink store, AuthCalls auth, WatchHub hub, Executor scans) {
        this.store = store;
        this.auth = auth;
        this.hub = hub;
        this.scans = scans;
    }

    /** {@code scans}: for work that grows with the store. */
    public static List<Call<?>> of(Backend backend, StoreLink store, AuthCalls auth, WatchHub hub, Executor scans) {
        Calls calls = new Calls(store, auth, hub, scans);
        calls.addKeys();
        calls.addLeases();
        calls.addElections();
        calls.addMaintenance(new MaintenanceCalls(store, backend, scans));
        calls.addUsers();
        calls.addRoles();
        ServiceLink limiter = backend.limiter();
        if (limiter != null) {
            String method = "envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit";
            RateLimitService service = new RateLimitService(limiter);
            calls.forAnyone(method, "", RateLimitRequest.getDefaultInstance(), request -> {
                RateLimitService.check(request);
                return store.availability.whenServing().thenCompose(serving -> service.decide(request));
            });
        }
        return List.copyOf(calls.all);
    }

    private void addKeys() {
        String service = "etcdserverpb.KV/";
        withKeys(service + "Range", "kv/range", RangeRequest.getDefaultInstance(), kv(KvCalls::range));
        withKeys(service + "Put", "kv/put", PutRequest.getDefaultInstance(), kv(KvCalls::put));
        withKeys(
                service + "DeleteRange",
                "kv/deleterange",
                DeleteRangeRequest.getDefaultInstance(),
                kv(KvCalls::delete));
        withKeys(service + "Txn", "kv/txn", TxnRequest.getDefaultInstance(), kv(KvCalls::txn));
        unary(service + "Compact", "kv/compaction", CompactionRequest.getDefaultInstance(), kv(KvCalls::compact));
        stream(
                "etcdserverpb.Watch/Watch",
                "watch",
                WatchRequest.getDefaultInstance(),
                out -> new WatchCall(out, auth.callerOf(out), hub));
    }

    private void addLeases() {
        String service = "etcdserverpb.Lease/Lease";
        LeaseId id = LeaseId.getDefaultInstance();
        unary(service + "Grant", "lease/grant", LeaseGrantRequest.getDefaultInstance(), leases(LeaseCalls::grant));
        unary(service + "Revoke", "lease/revoke kv/lease/revoke", id, leases(LeaseCalls::revoke));
        withKeys(
                service + "TimeToLive",
                "lease/timetolive kv/lease/timetolive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                leases(LeaseCalls::timeToLive));
        withKeys(service + "Leases", "lease/leases kv/lease/leases", EMPTY, leases((leases, request) -> leases.list()));
        stream(
                service + "KeepAlive",
                "lease/keepalive",
                id,
                out -> new KeepAliveStream(out, new LeaseCalls(auth.callerOf(out), scans), store.availability));
    }

    private void addElections() {
        String service = "v3electionpb.Election/";
        LeaderRequest leader = LeaderRequest.getDefaultInstance();
        unary("v3lockpb.Lock/Lock", "lock/lock", LockRequest.getDefaultInstance(), elections(ElectionCalls::lock));
        unary(
                "v3lockpb.Lock/Unlock",
                "lock/unlock",
                UnlockRequest.getDefaultInstance(),
                elections(ElectionCalls::unlock));
        unary(
                service + "Campaign",
                "election/campaign",
                CampaignRequest.getDefaultInstance(),
                elections(ElectionCalls::campaign));
        unary(
                service + "Proclaim",
                "election/proclaim",
                ProclaimRequest.getDefaultInstance(),
                elections(ElectionCalls::proclaim));
        withKeys(service + "Leader", "election/leader", leader, elections(ElectionCalls::leader));
        unary(
                service + "Resign",
                "election/resign",
                ResignRequest.getDefaultInstance(),
                elections(ElectionCalls::resign));
        stream(service + "Observe", "election/observe", leader, out -> new Observation(out, auth.callerOf(out), hub));
    }

    private void addMaintenance(MaintenanceCalls calls) {
        String service = "etcdserverpb.Maintenance/";
        unary(service + "Status", "maintenance/status", EMPTY, after(Caller.ANY_USER, request -> calls.status()));
        unary(
                service + "Alarm",
                "maintenance/alarm",
                AlarmRequest.getDefaultInstance(),
                (caller, request) -> caller.local(
                                request.getAction() == AlarmRequest.AlarmAction.GET
                                        ? Caller.ANY_USER
                                        : Permit::requireRoot)
                        .thenCompose(view -> calls.alarm(caller, request)));
        unary(
                service + "Defragment",
                "maintenance/defragment",
                EMPTY,
                after(Permit::requireRoot, request -> calls.defragment()));
        unary(
                service + "Hash",
                "maintenance/hash",
                HashRequest.getDefaultInstance(),
                after(Permit::requireRoot, calls::hash));
        unary(
                service + "HashKV",
                "maintenance/hashkv",
                HashRequest.getDefaultInstance(),
                after(Permit::requireRoot, calls::hash));
        unary(
                service + "MoveLeader",
                "maintenance/transfer-leadership",
                MoveLeaderRequest.getDefaultInstance(),
                after(Permit::requireRoot, calls::moveLeader));
        stream(
                service + "Snapshot",
                "maintenance/snapshot",
                EMPTY,
                out -> new SnapshotStream(out, auth.callerOf(out), scans));
        unary(
                "etcdserverpb.Cluster/MemberList",
                "cluster/member/list",
                EMPTY,
                after(Caller.ANY_USER, request -> calls.members()));
        HealthCheckRequest health = HealthCheckRequest.getDefaultInstance();
        forAnyone(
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

    private void addUsers() {
        String service = "etcdserverpb.Auth/";
        NameRequest name = NameRequest.getDefaultInstance();
        forAnyone(
                service + "Authenticate",
                "auth/authenticate",
                AuthenticateRequest.getDefaultInstance(),
                auth::authenticate);
        unary(service + "AuthStatus", "auth/status", EMPTY, (caller, request) -> auth.status(caller));
        unary(service + "AuthEnable", "auth/enable", EMPTY, (caller, request) -> auth.enable(caller));
        unary(service + "AuthDisable", "auth/disable", EMPTY, change((change, request) -> change.setEnabled(false)));
        unary(service + "UserAdd", "auth/user/add", UserAddRequest.getDefaultInstance(), auth::addUser);
        unary(service + "UserGet", "auth/user/get", name, (caller, request) -> auth.user(caller, request.getName()));
        unary(service + "UserList", "auth/user/list", EMPTY, (caller, request) -> auth.users(caller));
        unary(
                service + "UserDelete",
                "auth/user/delete",
                name,
                change((change, request) -> change.setDeleteUser(request.getName())));
        unary(
                service + "UserChangePassword",
                "auth/user/changepw",
                ChangePasswordRequest.getDefaultInstance(),
                auth::changePassword);
        unary(
                service + "UserGrantRole",
                "auth/user/grant",
                GrantRoleRequest.getDefaultInstance(),
                change(AccountChange.Builder::setGrantRole));
        unary(
                service + "UserRevokeRole",
                "auth/user/revoke",
                RevokeRoleRequest.getDefaultInstance(),
                change(AccountChange.Builder::setRevokeRole));
    }

    private void addRoles() {
        String service = "etcdserverpb.Auth/Role";
        RoleRequest role = RoleRequest.getDefaultInstance();
        unary(
                service + "Add",
                "auth/role/add",
                NameRequest.getDefaultInstance(),
                change((change, request) -> change.setAddRole(request.getName())));
        unary(service + "Get", "auth/role/get", role, (caller, request) -> auth.role(caller, request.getRole()));
        unary(service + "List", "auth/role/list", EMPTY, (caller, request) -> auth.roles(caller));
        unary(
                service + "Delete",
                "auth/role/delete",
                role,
                change((change, request) -> change.setDeleteRole(request.getRole())));
        unary(
                service + "GrantPermission",
                "auth/role/grant",
                GrantPermissionRequest.getDefaultInstance(),
                change(AccountChange.Builder::setGrantPermission));
        unary(
                service + "RevokePermission",
                "auth/role/revoke",
                RevokePermissionRequest.getDefaultInstance(),
                change(AccountChange.Builder::setRevokePermission));
    }

    /** Answers a request with the rights of {@code with}, which is a caller or holds one. */
    private interface Handler<T, Q, R> {
        CompletableFuture<? extends R> answer(T with, Q request);
    }

    private <Q, R> Handler<Caller, Q, R> kv(Handler<KvCalls, Q, R> call) {
        return (caller, request) -> call.answer(new KvCalls(caller, scans), request);
    }

    private <Q, R> Handler<Caller, Q, R> leases(Handler<LeaseCalls, Q, R> call) {
        return (caller, request) -> call.answer(new LeaseCalls(caller, scans), request);
    }

    private <Q, R> Handler<Caller, Q, R> elections(Handler<ElectionCalls, Q, R> call) {
        return (caller, request) ->
                call.answer(new ElectionCalls(new KvCalls(caller, scans), new LeaseCalls(caller, scans), hub), request);
    }

    private <Q> Handler<Caller, Q, Message> change(BiFunction<AccountChange.Builder, Q, AccountChange.Builder> change) {
        return (caller, request) -> auth.change(caller, change.apply(AccountChange.newBuilder(), request));
    }

    /** For a call that reads no keys. */
    private static <Q> Handler<Caller, Q, Message> after(
            Consumer<Permit> check, Function<Q, CompletableFuture<? extends Message>> call) {
        return (caller, request) -> caller.local(check).thenCompose(view -> call.apply(request));
    }

    /** For a call that needs no user. */
    private <Q extends Message> void forAnyone(
            String method, String paths, Q request, Function<Q, CompletableFuture<? extends Message>> handler) {
        unary(method, paths, request, (caller, one) -> handler.apply(one));
    }

    private <Q extends Message> void unary(
            String method, String paths, Q request, Handler<Caller, Q, Message> handler) {
        add(method, paths, request, out -> new UnaryCall<Q, Message>(out, bound(handler, out), out::send));
    }

    /** For a call whose response may hold any number of keys and values. */
    private <Q extends Message> void withKeys(
            String method, String paths, Q request, Handler<Caller, Q, Answer> handler) {
        add(method, paths, request, out -> new UnaryCall<Q, Answer>(out, bound(handler, out), out::send));
    }

    private <Q extends Message> void add(
            String method, String paths, Q request, Function<Responder, Receiver<Q>> call) {
        all.add(new Call<>(method, split(paths), request, false, call));
    }

    private <Q, R> Function<Q, CompletableFuture<? extends R>> bound(Handler<Caller, Q, R> handler, Responder out) {
        Caller caller = auth.callerOf(out);
        return request -> !out.needsLeader() || store.serves()
                ? handler.answer(caller, request)
                : this.<R>whenServing(() -> handler.answer(caller, request));
    }

    /** Unlike {@code thenCompose} it passes a cancellation on, which ends the wait for a lock. */
    private <R> CompletableFuture<R> whenServing(Supplier<CompletableFuture<? extends R>> call) {
        CompletableFuture<R> response = new CompletableFuture<>();
        CompletableFuture<R> delayed = store.availability.whenServing().thenCompose(serving -> {
            CompletableFuture<? extends R> running = call.get();
            Stages.whenDone(response, (result, error) -> running.cancel(false));
            return running.thenApply(result -> result);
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
