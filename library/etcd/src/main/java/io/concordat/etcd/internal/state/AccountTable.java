package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Auth.GrantPermissionRequest;
import io.concordat.etcd.internal.wire.Auth.Permission;
import io.concordat.etcd.internal.wire.Auth.RevokePermissionRequest;
import io.concordat.etcd.internal.wire.StoredAccounts.AccountChange;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores and changes the users and roles, with etcd's rules and errors. They have a bound of their own, outside the
 * quota, so that rights can be changed in a full store.
 */
final class AccountTable {
    private static final Bytes PREFIX = Bytes.utf8("A");
    /** The revision in 8 bytes, and the secret. */
    private static final Bytes HEAD = Bytes.utf8("h");

    private static final Bytes USERS = Bytes.utf8("u");
    private static final Bytes ROLES = Bytes.utf8("r");
    private static final int MAX_BYTES = 4 << 20;
    /** The maximum size of the record of one user or role, which each change writes anew. */
    private static final int MAX_RECORD_BYTES = 256 << 10;

    private final KeyedState state;
    private Tree<StoredUser> users = new Tree<>();
    private Tree<Role> roles = new Tree<>();
    private long revision = 1;
    private Bytes secret = Bytes.EMPTY;
    private long bytes;
    private Accounts current;

    AccountTable(KeyedState whole) {
        this.state = whole.scoped(PREFIX);
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            try {
                load(key.slice(0, 1), key.slice(1, key.length() - 1), value);
            } catch (MalformedException e) {
                throw new IllegalStateException("a stored user or role cannot be read", e);
            }
            return true;
        });
        this.current = new Accounts(revision, secret, users, roles);
    }

    private void load(Bytes kind, Bytes name, Bytes value) throws MalformedException {
        if (kind.equals(HEAD)) {
            revision = value.u64(0);
            secret = value.slice(8, value.length() - 8);
            return;
        }
        bytes += cost(value);
        if (kind.equals(USERS)) {
            users = users.with(name, Protobuf.decode(StoredUser.parser(), value));
        } else {
            roles = roles.with(name, Role.of(Protobuf.decode(StoredRole.parser(), value)));
        }
    }

    Accounts current() {
        return current;
    }

    /** Makes all checks before the first write. */
    void apply(AccountChange change) {
        if (change.getSecret().size() != Accounts.SECRET_BYTES) {
            throw EtcdError.MALFORMED.exception();
        }
        Bytes fresh = Protobuf.bytes(change.getSecret()).compact();
        switch (change.getKindCase()) {
            case ENABLED -> setEnabled(change.getEnabled(), fresh);
            case ADD_USER -> addUser(change.getAddUser());
            case DELETE_USER -> deleteUser(change.getDeleteUser());
            case SET_PASSWORD -> setPassword(change.getSetPassword(), fresh);
            case GRANT_ROLE ->
                grantRole(change.getGrantRole().getUser(), change.getGrantRole().getRole());
            case REVOKE_ROLE ->
                revokeRole(
                        change.getRevokeRole().getName(), change.getRevokeRole().getRole());
            case ADD_ROLE -> addRole(change.getAddRole(), List.of());
            case DELETE_ROLE -> deleteRole(change.getDeleteRole());
            case GRANT_PERMISSION -> grant(change.getGrantPermission());
            case REVOKE_PERMISSION -> revoke(change.getRevokePermission());
            case KIND_NOT_SET -> throw EtcdError.MALFORMED.exception();
        }
        commit();
    }

    /** Keeps the list as it is. etcd can hold two permissions for one range, of which a grant would leave only one. */
    void importRole(String name, List<Permission> permissions) {
        addRole(name, permissions);
        commit();
    }

    private void commit() {
        state.put(HEAD, new ByteWriter(40).u64(revision).raw(secret).toBytes());
        current = new Accounts(revision, secret, users, roles);
    }

    private void setEnabled(boolean enabled, Bytes fresh) {
        if (enabled == current.enabled()) {
            return;
        } else if (!enabled) {
            secret = Bytes.EMPTY;
            revision++;
            return;
        }
        StoredUser root = current.findUser(Accounts.ROOT);
        if (root == null) {
            throw EtcdError.NO_ROOT_USER.exception();
        } else if (!root.getRolesList().contains(Accounts.ROOT)) {
            throw EtcdError.NO_ROOT_ROLE.exception();
        }
        secret = fresh;
    }

    private void addUser(StoredUser added) {
        requireName(added.getName(), EtcdError.USER_EMPTY);
        if (current.findUser(added.getName()) != null) {
            throw EtcdError.USER_EXISTS.exception();
        }
        store(withHash(added.toBuilder().clearRoles(), added.getHash()));
        revision++;
    }

    private static void requireName(String name, EtcdError empty) {
        if (name.isEmpty()) {
            throw empty.exception();
        } else if (Bytes.utf8(name).length() > Accounts.MAX_NAME_BYTES) {
            throw EtcdError.TOO_LARGE.exception();
        }
    }

    /** The new stamp ends the user's tokens. */
    private StoredUser.Builder withHash(StoredUser.Builder user, ByteString hash) {
        return user.setHash(user.getNoPassword() ? ByteString.EMPTY : hash).setStamp(revision + 1);
    }

    private void setPassword(StoredUser changed, Bytes fresh) {
        store(withHash(current.user(changed.getName()).toBuilder(), changed.getHash()));
        revision++;
        if (isGuardedRoot(changed.getName())) {
            // So that whoever has had a copy of the state, such as a removed member, can be shut out.
            secret = fresh;
        }
    }

    private boolean isGuardedRoot(String name) {
        return current.enabled() && name.equals(Accounts.ROOT);
    }

    private void deleteUser(String name) {
        if (isGuardedRoot(name)) {
            throw EtcdError.INVALID_MANAGEMENT.exception();
        }
        StoredUser unused = current.user(name);
        users = users.without(remove(USERS, name));
        revision++;
    }

    private void grantRole(String name, String role) {
        StoredUser user = current.user(name);
        if (!role.equals(Accounts.ROOT)) {
            List<Permission> unused = current.permissions(role);
        }
        if (!user.getRolesList().contains(role)) {
            store(user.toBuilder()
                    .clearRoles()
                    .addAllRoles(Stream.concat(user.getRolesList().stream(), Stream.of(role))
                            .sorted(Comparator.comparing(Bytes::utf8))
                            .toList()));
            revision++;
        }
    }

    private void revokeRole(String name, String role) {
        if (isGuardedRoot(name) && role.equals(Accounts.ROOT)) {
            throw EtcdError.INVALID_MANAGEMENT.exception();
        }
        StoredUser user = current.user(name);
        if (!user.getRolesList().contains(role)) {
            throw EtcdError.ROLE_NOT_GRANTED.exception();
        }
        storeWithout(user, role);
        revision++;
    }

    private void storeWithout(StoredUser user, String role) {
        List<String> kept = new ArrayList<>(user.getRolesList());
        if (kept.remove(role)) {
            store(user.toBuilder().clearRoles().addAllRoles(kept));
        }
    }

    private void addRole(String name, List<Permission> permissions) {
        requireName(name, EtcdError.ROLE_EMPTY);
        if (roles.get(Bytes.utf8(name)) != null) {
            throw EtcdError.ROLE_EXISTS.exception();
        }
        store(name, permissions);
    }

    private void deleteRole(String name) {
        if (isGuardedRoot(name)) {
            throw EtcdError.INVALID_MANAGEMENT.exception();
        }
        List<Permission> unused = current.permissions(name);
        roles = roles.without(remove(ROLES, name));
        current.users.scan(KeyRange.ALL, (key, user) -> {
            storeWithout(user, name);
            return true;
        });
        revision++;
    }

    private void grant(GrantPermissionRequest request) {
        Permission granted = request.getPerm();
        if (!request.hasPerm()) {
            throw EtcdError.PERMISSION_NOT_GIVEN.exception();
        } else if (granted.getKey().isEmpty()
                || KeyRange.of(granted.getKey(), granted.getRangeEnd()).isEmpty()) {
            throw EtcdError.INVALID_MANAGEMENT.exception();
        }
        List<Permission> all = new ArrayList<>(current.permissions(request.getName()));
        all.replaceAll(each -> isFor(each, granted.getKey(), granted.getRangeEnd()) ? granted : each);
        if (!all.contains(granted)) {
            all.add(granted);
            all.sort(Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator()));
        }
        store(request.getName(), all);
    }

    private void revoke(RevokePermissionRequest request) {
        List<Permission> all = new ArrayList<>(current.permissions(request.getRole()));
        if (!all.removeIf(each -> isFor(each, request.getKey(), request.getRangeEnd()))) {
            throw EtcdError.PERMISSION_NOT_GRANTED.exception();
        }
        store(request.getRole(), all);
    }

    private static boolean isFor(Permission permission, ByteString key, ByteString rangeEnd) {
        return permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd);
    }

    private void store(String name, List<Permission> permissions) {
        StoredRole role = StoredRole.newBuilder()
                .setName(name)
                .addAllPermissions(permissions)
                .build();
        roles = roles.with(put(ROLES, name, role), Role.of(role));
        revision++;
    }

    private void store(StoredUser.Builder changed) {
        StoredUser user = changed.build();
        users = users.with(put(USERS, user.getName(), user), user);
    }

    /** Returns the name in bytes. */
    private Bytes put(Bytes kind, String name, Message record) {
        Bytes key = Bytes.concat(kind, Bytes.utf8(name));
        Bytes value = Bytes.wrap(record.toByteArray());
        Bytes old = state.get(key);
        long total = bytes + cost(value) - (old == null ? 0 : cost(old));
        if (value.length() > MAX_RECORD_BYTES || total > MAX_BYTES) {
            throw EtcdError.ACCOUNTS_FULL.exception();
        }
        state.put(key, value);
        bytes = total;
        return Bytes.utf8(name);
    }

    /** Returns the name in bytes. */
    private Bytes remove(Bytes kind, String name) {
        Bytes key = Bytes.concat(kind, Bytes.utf8(name));
        Bytes old = state.get(key);
        bytes -= old == null ? 0 : cost(old);
        state.remove(key);
        return Bytes.utf8(name);
    }

    private static long cost(Bytes value) {
        return (long) StoredEvent.OVERHEAD + value.length();
    }
}
