package io.concordat.etcd;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.wire.Auth;
import io.concordat.etcd.internal.wire.Concurrency;
import io.concordat.etcd.internal.wire.Kv;
import io.concordat.etcd.internal.wire.Lease;
import io.concordat.etcd.internal.wire.Maintenance;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One connection whose calls carry a token, with requests and responses as text. */
final class UserClient implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Map<String, Method> METHODS = new TreeMap<>();

    private record Method(String path, Message request, Message response) {}

    static {
        Message none = Kv.Empty.getDefaultInstance();
        Message done = Kv.Done.getDefaultInstance();
        Message name = Auth.NameRequest.getDefaultInstance();
        Message role = Auth.RoleRequest.getDefaultInstance();
        Message lease = Lease.LeaseId.getDefaultInstance();
        Message granted = Lease.LeaseGranted.getDefaultInstance();
        Message leader = Concurrency.LeaderRequest.getDefaultInstance();
        add("KV/Range", Kv.RangeRequest.getDefaultInstance(), Kv.RangeResponse.getDefaultInstance());
        add("KV/Put", Kv.PutRequest.getDefaultInstance(), Kv.PutResponse.getDefaultInstance());
        add("KV/DeleteRange", Kv.DeleteRangeRequest.getDefaultInstance(), Kv.DeleteRangeResponse.getDefaultInstance());
        add("KV/Txn", Kv.TxnRequest.getDefaultInstance(), Kv.TxnResponse.getDefaultInstance());
        add("KV/Compact", Kv.CompactionRequest.getDefaultInstance(), done);
        add("Lease/LeaseGrant", Lease.LeaseGrantRequest.getDefaultInstance(), granted);
        add("Lease/LeaseRevoke", lease, done);
        add("Lease/LeaseKeepAlive", lease, granted);
        add("Lease/LeaseLeases", none, Lease.LeaseLeasesResponse.getDefaultInstance());
        add("Lease/LeaseTimeToLive", Lease.LeaseTimeToLiveRequest.getDefaultInstance(), done);
        add("v3lockpb.Lock/Lock", Concurrency.LockRequest.getDefaultInstance(), done);
        add("v3lockpb.Lock/Unlock", Concurrency.UnlockRequest.getDefaultInstance(), done);
        add("v3electionpb.Election/Campaign", Concurrency.CampaignRequest.getDefaultInstance(), done);
        add("v3electionpb.Election/Leader", leader, done);
        add("v3electionpb.Election/Observe", leader, done);
        List.of("Status", "Defragment", "Hash", "HashKV", "Snapshot")
                .forEach(each -> add("Maintenance/" + each, none, done));
        add("Maintenance/Alarm", Maintenance.AlarmRequest.getDefaultInstance(), done);
        add("Maintenance/MoveLeader", Maintenance.MoveLeaderRequest.getDefaultInstance(), done);
        add("Cluster/MemberList", none, done);
        add(
                "Auth/Authenticate",
                Auth.AuthenticateRequest.getDefaultInstance(),
                Auth.AuthenticateResponse.getDefaultInstance());
        add("Auth/AuthEnable", none, done);
        add("Auth/AuthDisable", none, done);
        add("Auth/AuthStatus", none, Maintenance.AuthStatusResponse.getDefaultInstance());
        add("Auth/UserAdd", Auth.UserAddRequest.getDefaultInstance(), done);
        add("Auth/UserGet", name, Auth.RolesResponse.getDefaultInstance());
        add("Auth/UserList", none, Auth.UsersResponse.getDefaultInstance());
        add("Auth/UserDelete", name, done);
        add("Auth/UserChangePassword", Auth.ChangePasswordRequest.getDefaultInstance(), done);
        add("Auth/UserGrantRole", Auth.GrantRoleRequest.getDefaultInstance(), done);
        add("Auth/UserRevokeRole", Auth.RevokeRoleRequest.getDefaultInstance(), done);
        add("Auth/RoleAdd", name, done);
        add("Auth/RoleGet", role, Auth.PermissionsResponse.getDefaultInstance());
        add("Auth/RoleList", none, Auth.RolesResponse.getDefaultInstance());
        add("Auth/RoleDelete", role, done);
        add("Auth/RoleGrantPermission", Auth.GrantPermissionRequest.getDefaultInstance(), done);
        add("Auth/RoleRevokePermission", Auth.RevokePermissionRequest.getDefaultInstance(), done);
    }

    final RawClient raw;
    /** Null for none. */
    volatile @Nullable String token;

    private static void add(String path, Message request, Message response) {
        METHODS.put(path.substring(path.indexOf('/') + 1), new Method(path, request, response));
    }

    UserClient(int port) {
        this(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext());
    }

    UserClient(NettyChannelBuilder builder) {
        raw = new RawClient(builder.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        String shown = token;
                        if (shown != null) {
                            headers.put(TOKEN, shown);
                        }
                        super.start(listener, headers);
                    }
                };
            }
        }));
    }

    /** {@code method}: without its service. */
    RawClient.Exchange<Message> call(String method, String request) {
        Method known = Objects.requireNonNull(METHODS.get(method), method);
        return raw.call(known.path(), Texts.parse(known.request(), request), known.response());
    }

    /** The first response or the error, as text. */
    String ask(String method, String request) {
        try (RawClient.Exchange<Message> call = call(method, request)) {
            return call.nextText();
        }
    }

    /** Returns "ok" and keeps the token, or returns the error. */
    String logIn(String name, String password) {
        token = null;
        String answer = ask("Authenticate", "name: '" + name + "' password: '" + password + "'");
        if (!answer.contains("token: '")) {
            return answer;
        }
        token = answer.replaceAll(".*token: '(.*)'", "$1");
        return "ok";
    }

    @Override
    public void close() {
        raw.close();
    }
}
