package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import io.concordat.api.KeyedState;
import io.concordat.etcd.internal.wire.Auth.GrantRoleRequest;
import io.concordat.etcd.internal.wire.Auth.Permission;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fills an empty state from a snapshot. Keys keep their revisions and versions, and there is no history before them.
 * Methods throw {@link EtcdException} for what no store can hold.
 */
public final class StoreBuilder {
    private static final long LARGEST_REVISION = 1L << 60;
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

    private final KeyedState state;
    private final long quota;
    private final ByteString secret;
    private final Leases leases;
    private final AccountTable accounts;
    /** How many events each revision has. */
    private final Map<Long, Integer> parts = new TreeMap<>();

    private long bytes;

    /** {@code secret}: random, as {@link Accounts} needs it. */
    public StoreBuilder(KeyedState state, long quota, ByteString secret) {
        this.state = state;
        this.quota = quota;
        this.secret = secret;
        this.leases = new Leases(state, new Keyspace(state));
        this.accounts = new AccountTable(state);
    }

    /** What the quota counts. Beyond the quota, keys and leases are only counted, so that they fit the heap. */
    public long bytes() {
        return bytes;
    }

    /** Each key once, in any order. */
    public void key(KeyValue kv) {
        if (kv.getKey().isEmpty()
                || kv.getVersion() < 1
                || kv.getModRevision() < 2
                || kv.getModRevision() > LARGEST_REVISION) {
            throw EtcdError.MALFORMED.exception();
        }
        bytes += StoredEvent.cost(kv.getKey().size(), kv.getValue().size());
        if (bytes <= quota) {
            Place place = new Place(kv.getModRevision(), parts.merge(kv.getModRevision(), 1, Integer::sum) - 1);
            state.put(place.stateKey(), StoredEvent.of(kv, 0).encoded());
        }
    }

    /** It gets its whole time again. */
    public void lease(long id, long seconds) {
        bytes += StoredEvent.OVERHEAD;
        if (bytes <= quota) {
            LeaseTerm unused = leases.grant(id, seconds, 0);
        }
    }

    /** Older releases of etcd store permissions that begin at the empty key, or that cover no key at all. */
    public void role(StoredRole role) {
        accounts.importRole(
                role.getName(),
                role.getPermissionsList().stream()
                        .map(StoreBuilder::fromFirstKey)
                        .filter(each -> !each.getKey().isEmpty()
                                && !KeyRange.of(each.getKey(), each.getRangeEnd())
                                        .isEmpty())
                        .toList());
    }

    private static Permission fromFirstKey(Permission permission) {
        return permission.getKey().isEmpty() && !permission.getRangeEnd().isEmpty()
                ? permission.toBuilder().setKey(FIRST_KEY).build()
                : permission;
    }

    /** After all roles. */
    public void user(StoredUser user) {
        change(AccountChange.newBuilder().setAddUser(user));
        user.getRolesList()
                .forEach(role -> change(AccountChange.newBuilder()
                        .setGrantRole(GrantRoleRequest.newBuilder()
                                .setUser(user.getName())
                                .setRole(role))));
    }

    /** After all users. */
    public void enableAuthentication() {
        change(AccountChange.newBuilder().setEnabled(true));
    }

    private void change(AccountChange.Builder change) {
        accounts.apply(change.setSecret(secret).build());
    }

    /** Compacts at the last revision, because the revisions before it have gaps. */
    public void finish() {
        Keyspace keyspace = new Keyspace(state);
        new Compaction(state, keyspace).restartAt(keyspace.revision());
    }
}
