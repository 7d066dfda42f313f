package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.StoredAccounts.Sender;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What one client may do in one state of the store. Each check throws etcd's error. The store checks a command when it
 * executes it, and a node checks a read against the view that it reads. So no request is served by a right that was
 * revoked before it.
 */
public final class Permit {
    private final Accounts accounts;
    private final Tree<Boolean> leased;
    /** Null if a certificate names a user who does not exist. */
    private final @Nullable StoredUser user;

    private final List<String> roles;
    private final boolean everything;

    /** Throws unless authentication is disabled or {@code sender} names a user. */
    Permit(Accounts accounts, Tree<Boolean> leased, Sender sender) {
        this.accounts = accounts;
        this.leased = leased;
        this.user = accounts.enabled() ? userOf(accounts, sender) : null;
        this.roles = user == null ? List.of() : user.getRolesList();
        this.everything = !accounts.enabled() || roles.contains(Accounts.ROOT);
    }

    private static @Nullable StoredUser userOf(Accounts accounts, Sender sender) {
        if (sender.getUser().isEmpty()) {
            throw EtcdError.USER_EMPTY.exception();
        }
        StoredUser user = accounts.findUser(sender.getUser());
        if (sender.getStamp() != 0 && (user == null || user.getStamp() != sender.getStamp())) {
            throw EtcdError.INVALID_TOKEN.exception();
        }
        return user;
    }

    public void requireRoot() {
        if (!everything) {
            throw (user == null ? EtcdError.USER_NOT_FOUND : EtcdError.PERMISSION_DENIED).exception();
        }
    }

    /** Users may look at themselves. */
    public void requireUser(String name) {
        if (user == null || !user.getName().equals(name)) {
            requireRoot();
        }
    }

    /** Users may look at their own roles. */
    public void requireRole(String name) {
        if (!roles.contains(name)) {
            requireRoot();
        }
    }

    /** For all but the commands that a node sends for itself. */
    void check(StoreCommand command) {
        switch (command.getKindCase()) {
            case PUT -> check(command.getPut());
            case TXN -> check(command.getTxn());
            case REVOKE -> requireLeased(command.getRevoke(), Role::writable);
            case RENEW -> requireLeased(command.getRenew(), Role::writable);
            case GRANT, TIME_TO_LIVE -> {}
            default -> requireRoot();
        }
    }

    public void check(RangeRequest range) {
        require(range.getKey(), range.getRangeEnd(), Role::readable);
    }

    /** Both branches are checked, so that a refusal does not tell which one would have run. */
    public void check(TxnRequest txn) {
        if (everything) {
            return;
        }
        txn.getCompareList().forEach(compare -> require(compare.getKey(), compare.getRangeEnd(), Role::readable));
        txn.getSuccessList().forEach(this::check);
        txn.getFailureList().forEach(this::check);
    }

    private void check(RequestOp op) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> check(op.getRequestRange());
            case REQUEST_PUT -> check(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
            case REQUEST_TXN -> check(op.getRequestTxn());
            case REQUEST_NOT_SET -> {}
        }
    }

    private void check(PutRequest put) {
        require(put.getKey(), ByteString.EMPTY, Role::writable);
        if (put.getPrevKv()) {
            require(put.getKey(), ByteString.EMPTY, Role::readable);
        }
        // Otherwise the owner of the lease could no longer renew or revoke it.
        requireLeased(put.getLease(), Role::writable);
    }

    private void check(DeleteRangeRequest delete) {
        require(delete.getKey(), delete.getRangeEnd(), Role::writable);
        if (delete.getPrevKv()) {
            require(delete.getKey(), delete.getRangeEnd(), Role::readable);
        }
    }

    public void requireReadable(KeyRange range) {
        require(range, Role::readable);
    }

    /** All keys of a lease. */
    public void requireReadable(long lease) {
        requireLeased(lease, Role::readable);
    }

    private void require(ByteString key, ByteString rangeEnd, Function<Role, RangeSet> right) {
        if (!everything) {
            require(KeyRange.of(key, rangeEnd), right);
        }
    }

    /** Several roles may cover a range together. */
    private void require(KeyRange range, Function<Role, RangeSet> right) {
        Bytes next = everything ? null : range.from();
        while (next != null) {
            Bytes end = granted(next, right).to();
            next = end != null && range.endsAfter(end) ? end : null;
        }
    }

    /** Skips from one granted range to the next, so the cost does not grow with the number of the lease's keys. */
    private void requireLeased(long lease, Function<Role, RangeSet> right) {
        Bytes key = everything || lease == 0 ? null : firstLeased(lease, Bytes.EMPTY);
        while (key != null) {
            Bytes end = granted(key, right).to();
            key = end == null ? null : firstLeased(lease, end);
        }
    }

    private @Nullable Bytes firstLeased(long lease, Bytes from) {
        Bytes id = Leases.key(lease);
        @Nullable Bytes[] first = new Bytes[1];
        leased.scan(new KeyRange(Bytes.concat(id, from), KeyRange.prefixed(id).to()), (entry, unused) -> {
            first[0] = entry.slice(id.length(), entry.length() - id.length());
            return false;
        });
        return first[0];
    }

    /** A range around {@code key} for which the user has the right. */
    private KeyRange granted(Bytes key, Function<Role, RangeSet> right) {
        for (String name : roles) {
            Role role = accounts.roles.get(Bytes.utf8(name));
            KeyRange range = role == null ? null : right.apply(role).around(key);
            if (range != null) {
                return range;
            }
        }
        throw EtcdError.PERMISSION_DENIED.exception();
    }
}
