package io.concordat.etcd.internal.calls;

import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.auth.Tokens;
import io.concordat.etcd.internal.exchange.Credentials;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.watch.WatchRights;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client of one call, through which the call reads and writes the store with that client's rights. Its token is
 * checked once, so a long call outlives the token's time. It does not outlive the user's password. Thread-safe.
 */
final class Caller implements WatchRights {
    /** For what every user may do. */
    static final Consumer<Permit> ANY_USER = permit -> {};

    final StoreLink store;
    private final Tokens tokens;
    private final Credentials credentials;
    private volatile @Nullable Sender identified;

    Caller(StoreLink store, Tokens tokens, Credentials credentials) {
        this.store = store;
        this.tokens = tokens;
        this.credentials = credentials;
    }

    boolean hasCertificate() {
        return !credentials.certified().isEmpty();
    }

    /** Throws if {@code view} has authentication enabled, and the client is not a user. */
    Permit permit(StoreView view) {
        return view.permit(sender(view.accounts()));
    }

    @Override
    public void require(StoreView view, KeyRange range) {
        permit(view).requireReadable(range);
    }

    /** A token counts before a certificate. */
    private Sender sender(Accounts accounts) {
        Sender known = identified;
        if (known != null) {
            return known;
        } else if (!accounts.enabled()) {
            return Sender.getDefaultInstance();
        }
        Sender.Builder sender = Sender.newBuilder();
        String token = credentials.token();
        if (token != null) {
            StoredUser user = tokens.userOf(token, accounts);
            sender.setUser(user.getName()).setStamp(user.getStamp());
        } else if (Bytes.utf8(credentials.certified()).length() <= Accounts.MAX_NAME_BYTES) {
            sender.setUser(credentials.certified());
        }
        known = sender.build();
        identified = known;
        return known;
    }

    /** As {@link StoreLink#linearizable}, if {@code check} passes in that view. */
    CompletableFuture<StoreView> linearizable(Consumer<Permit> check) {
        return store.linearizable().thenApply(view -> checked(view, check));
    }

    /** As {@link StoreLink#local}, if {@code check} passes in that view. */
    CompletableFuture<StoreView> local(Consumer<Permit> check) {
        return store.local().thenCompose(view -> orNewest(view, check));
    }

    private StoreView checked(StoreView view, Consumer<Permit> check) {
        check.accept(permit(view));
        return view;
    }

    /** This node may lag behind the one that gave the token or the right, so only the newest view can refuse. */
    private CompletableFuture<StoreView> orNewest(StoreView view, Consumer<Permit> check) {
        try {
            return CompletableFuture.completedFuture(checked(view, check));
        } catch (EtcdException e) {
            return store.serves() ? linearizable(check) : CompletableFuture.failedFuture(e);
        }
    }

    /**
     * As {@link StoreLink#write}. The store checks the rights; a client that is no user does not reach the log. If the
     * secret or this member's key has changed meanwhile, nothing was executed, and the command is sent again.
     */
    CompletableFuture<StoreReply> write(StoreCommand.Builder command) {
        CompletableFuture<StoreReply> first = store.availability
                .whenServing()
                .thenCompose(serving -> orNewest(store.newest(), ANY_USER))
                .thenCompose(view -> write(command, view.accounts()));
        return Stages.recover(first, EtcdError.OLD_ACCOUNTS, () -> linearizable(ANY_USER)
                .thenCompose(view -> write(command, view.accounts())));
    }

    private CompletableFuture<StoreReply> write(StoreCommand.Builder command, Accounts accounts) {
        return store.write(store.vouched(command, sender(accounts), accounts));
    }
}
