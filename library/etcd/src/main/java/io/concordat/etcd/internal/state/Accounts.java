package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.wire.Auth.Permission;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles of a store at one moment. Immutable and thread-safe.
 *
 * <p>While authentication is enabled they include a secret. Members derive the codes of tokens from it, and a pass
 * for each command, so a new secret ends both. No query returns the secret, but a backup contains it. It is the {@link
 * MemberSeal} that keeps a reader of the state from acting in the name of a user.
 */
public final class Accounts {
    /** The name of the user who cannot be deleted, and of the role that may do everything. */
    public static final String ROOT = "root";

    /** The maximum length of the name of a user or a role. */
    public static final int MAX_NAME_BYTES = 256;

    public static final int SECRET_BYTES = 32;

    private static final Bytes PASS_DOMAIN = Bytes.utf8("concordat/etcd/pass/1\n");
    private static final int PASS_BYTES = 16;

    final Tree<StoredUser> users;
    final Tree<Role> roles;
    private final long revision;
    private final Bytes secret;
    private final ByteString pass;

    Accounts(long revision, Bytes secret, Tree<StoredUser> users, Tree<Role> roles) {
        this.revision = revision;
        this.secret = secret;
        this.users = users;
        this.roles = roles;
        this.pass = Protobuf.string(Hash.of(PASS_DOMAIN, secret).bytes().slice(0, PASS_BYTES));
    }

    public boolean enabled() {
        return !secret.isEmpty();
    }

    /** Counts the changes of users and roles, from 1. */
    public long revision() {
        return revision;
    }

    /** Empty unless authentication is enabled. */
    public Bytes secret() {
        return secret;
    }

    /** The field {@code sender} of a command. Empty while authentication is disabled, as release 0.3 sends it. */
    public ByteString vouchFor(Sender sender) {
        return enabled() ? sender.toBuilder().setPass(pass).build().toByteString() : ByteString.EMPTY;
    }

    /** The reverse of {@link #vouchFor}. Throws unless a node has vouched with the present secret. */
    Sender senderOf(StoreCommand command, StoreRules logged) throws MalformedException {
        if (!enabled()) {
            return Sender.getDefaultInstance();
        }
        Sender sender = logged.decode(Sender.parser(), Protobuf.bytes(command.getSender()));
        if (!MessageDigest.isEqual(sender.getPass().toByteArray(), pass.toByteArray())) {
            throw EtcdError.OLD_ACCOUNTS.exception();
        }
        return sender;
    }

    public @Nullable StoredUser findUser(String name) {
        return users.get(Bytes.utf8(name));
    }

    /** Throws if there is no such user. */
    public StoredUser user(String name) {
        StoredUser user = findUser(name);
        if (user == null) {
            throw EtcdError.USER_NOT_FOUND.exception();
        }
        return user;
    }

    /** Throws if there is no such role. */
    public List<Permission> permissions(String role) {
        Role found = roles.get(Bytes.utf8(role));
        if (found == null) {
            throw EtcdError.ROLE_NOT_FOUND.exception();
        }
        return found.stored().getPermissionsList();
    }

    public Cursor<StoredUser> storedUsers() {
        return users.cursor(KeyRange.ALL, (name, user) -> user);
    }

    public Cursor<StoredRole> storedRoles() {
        return roles.cursor(KeyRange.ALL, (name, role) -> role.stored());
    }

    public List<String> userNames() {
        return names(users);
    }

    public List<String> roleNames() {
        return names(roles);
    }

    private static List<String> names(Tree<?> byName) {
        List<String> names = new ArrayList<>();
        byName.scan(KeyRange.ALL, (name, unused) -> names.add(name.toUtf8()));
        return names;
    }

    /** For accounts of one store, where each change gives another revision or another secret. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Accounts that && revision == that.revision && secret.equals(that.secret);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(revision);
    }
}
