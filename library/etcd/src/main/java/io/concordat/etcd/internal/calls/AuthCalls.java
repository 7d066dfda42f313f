package io.concordat.etcd.internal.calls;

import com.google.protobuf.ByteString;
import io.concordat.api.Node;
import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.error.StartRefused;
import io.concordat.etcd.internal.auth.HashQueue;
import io.concordat.etcd.internal.auth.Passwords;
import io.concordat.etcd.internal.auth.RescuePassword;
import io.concordat.etcd.internal.auth.Tokens;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Auth.AuthenticateRequest;
import io.concordat.etcd.internal.wire.Auth.AuthenticateResponse;
import io.concordat.etcd.internal.wire.Auth.ChangePasswordRequest;
import io.concordat.etcd.internal.wire.Auth.PermissionsResponse;
import io.concordat.etcd.internal.wire.Auth.RolesResponse;
import io.concordat.etcd.internal.wire.Auth.UserAddRequest;
import io.concordat.etcd.internal.wire.Auth.UsersResponse;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Maintenance.AuthStatusResponse;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import io.concordat.text.internal.Logs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Logins, users and roles. A password is hashed here, so that no log holds it and no state machine waits for it. */
public final class AuthCalls {
    private static final Logger LOG = Logs.of(AuthCalls.class);
    private static final int FAILED_PRECONDITION = 9;

    private final StoreLink store;
    private final Node node;
    private final Tokens tokens;
    private final Passwords passwords;
    /** Whether the last login of root has failed. Only the first of a series is logged. */
    private final AtomicBoolean rootRefused = new AtomicBoolean();

    private AuthCalls(StoreLink store, Node node, Tokens tokens, Passwords passwords) {
        this.store = store;
        this.node = node;
        this.tokens = tokens;
        this.passwords = passwords;
    }

    /** {@code hashing}: a thread for slow hashes alone. */
    public static AuthCalls of(StoreLink store, Backend backend, ScheduledExecutorService hashing) throws StartRefused {
        ServiceFront.Context context = backend.context();
        HashQueue queue = new HashQueue(
                (task, pause) -> {
                    Future<?> unused = hashing.schedule(task, pause, TimeUnit.NANOSECONDS);
                },
                System::nanoTime);
        return new AuthCalls(
                store,
                context.node(),
                new Tokens(context.cluster(), backend.seals(), System::currentTimeMillis),
                new Passwords(queue, RescuePassword.of(context)));
    }

    Caller callerOf(Responder call) {
        return new Caller(store, tokens, call.credentials());
    }

    CompletableFuture<AuthenticateResponse> authenticate(AuthenticateRequest request) {
        return store.linearizable().thenCompose(view -> {
            Accounts accounts = view.accounts();
            StoredUser user = accounts.findUser(request.getName());
            if (!accounts.enabled()) {
                throw EtcdError.NO_AUTHENTICATION.exception();
            } else if (user == null) {
                throw EtcdError.LOGIN_FAILED.exception();
            }
            long revision = view.revision();
            return passwords.check(user, request.getPassword()).thenApply(matches -> {
                if (user.getName().equals(Accounts.ROOT) && !rootRefused.getAndSet(!matches) && !matches) {
                    LOG.warn(
                            "A login of etcd's user root has failed. If its password is lost, {}.",
                            RescuePassword.ADVICE);
                }
                if (!matches) {
                    throw EtcdError.LOGIN_FAILED.exception();
                }
                return AuthenticateResponse.newBuilder()
                        .setHeader(store.header(revision))
                        .setToken(tokens.issue(accounts, user))
                        .build();
            });
        });
    }

    CompletableFuture<AuthStatusResponse> status(Caller caller) {
        return caller.linearizable(Permit::requireRoot).thenApply(view -> AuthStatusResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .setEnabled(view.accounts().enabled())
                .setAuthRevision(view.accounts().revision())
                .build());
    }

    CompletableFuture<Done> enable(Caller caller) {
        return read(caller, Permit::requireRoot).thenCompose(view -> {
            StoredUser root = view.accounts().findUser(Accounts.ROOT);
            if (root != null && root.getHash().isEmpty() && !caller.hasCertificate() && !passwords.hasRescue()) {
                throw lockedOut("root has no password and this client has no certificate");
            }
            return submit(caller, AccountChange.newBuilder().setEnabled(true));
        });
    }

    private static EtcdException lockedOut(String why) {
        return new EtcdException(
                FAILED_PRECONDITION,
                "concordat: " + why + ", so nobody might be able to log in as root. Give root a password; or "
                        + RescuePassword.ADVICE);
    }

    CompletableFuture<Done> addUser(Caller caller, UserAddRequest request) {
        boolean noPassword = request.getOptions().getNoPassword();
        return read(caller, Permit::requireRoot).thenCompose(view -> {
            StoredUser.Builder user = named(request.getName()).setNoPassword(noPassword);
            return (noPassword
                            ? CompletableFuture.completedFuture(ByteString.EMPTY)
                            : passwords.hash(request.getPassword()))
                    .thenCompose(
                            hash -> submit(caller, AccountChange.newBuilder().setAddUser(user.setHash(hash))));
        });
    }

    CompletableFuture<Done> changePassword(Caller caller, ChangePasswordRequest request) {
        return read(caller, Permit::requireRoot).thenCompose(view -> {
            StoredUser.Builder user = named(request.getName());
            boolean removed = request.getPassword().isEmpty()
                    && request.getHashedPassword().isEmpty();
            if (removed
                    && view.accounts().enabled()
                    && user.getName().equals(Accounts.ROOT)
                    && !view.accounts().user(Accounts.ROOT).getNoPassword()) {
                throw lockedOut("root would lose its password");
            }
            return (request.getPassword().isEmpty()
                            ? CompletableFuture.completedFuture(Passwords.given(request.getHashedPassword()))
                            : passwords.hash(request.getPassword()))
                    .thenCompose(
                            hash -> submit(caller, AccountChange.newBuilder().setSetPassword(user.setHash(hash))));
        });
    }

    /** The name waits with its password, and may outlast the call whose budget has counted it. */
    private static StoredUser.Builder named(String name) {
        if (Bytes.utf8(name).length() > Accounts.MAX_NAME_BYTES) {
            throw EtcdError.TOO_LARGE.exception();
        }
        return StoredUser.newBuilder().setName(name);
    }

    CompletableFuture<Done> change(Caller caller, AccountChange.Builder change) {
        return read(caller, Permit::requireRoot).thenCompose(view -> submit(caller, change));
    }

    private CompletableFuture<Done> submit(Caller caller, AccountChange.Builder change) {
        change.setSecret(ByteString.copyFrom(passwords.randomBytes(Accounts.SECRET_BYTES)));
        return caller.write(StoreCommand.newBuilder()
                        .setAccountChange(change.build().toByteString()))
                .thenApply(reply -> store.done(reply.getRevision()));
    }

    CompletableFuture<RolesResponse> user(Caller caller, String name) {
        return read(caller, permit -> permit.requireUser(name)).thenApply(view -> RolesResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .addAllRoles(view.accounts().user(name).getRolesList())
                .build());
    }

    CompletableFuture<UsersResponse> users(Caller caller) {
        return read(caller, Permit::requireRoot).thenApply(view -> UsersResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .addAllUsers(view.accounts().userNames())
                .build());
    }

    CompletableFuture<PermissionsResponse> role(Caller caller, String name) {
        return read(caller, permit -> permit.requireRole(name)).thenApply(view -> PermissionsResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .addAllPerm(view.accounts().permissions(name))
                .build());
    }

    CompletableFuture<RolesResponse> roles(Caller caller) {
        return read(caller, Permit::requireRoot).thenApply(view -> RolesResponse.newBuilder()
                .setHeader(store.header(view.revision()))
                .addAllRoles(view.accounts().roleNames())
                .build());
    }

    /** The revision is read after the view, so that an upgrade that has returned at another node is known here. */
    private CompletableFuture<StoreView> read(Caller caller, Consumer<Permit> check) {
        return caller.linearizable(check).thenApply(view -> {
            int revision = node.configuration().revision();
            if (revision < Revisions.ETCD_USERS) {
                throw new EtcdException(
                        FAILED_PRECONDITION,
                        "concordat: users and roles need engine revision " + Revisions.ETCD_USERS
                                + ", and the cluster runs " + revision
                                + ". Run `concordat upgrade` first");
            }
            return view;
        });
    }
}
