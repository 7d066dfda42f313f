package io.concordat.etcd.internal.state;

import io.concordat.etcd.internal.wire.Auth.Permission;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;

/** A role, with the keys that its users may read and write. */
record Role(StoredRole stored, RangeSet readable, RangeSet writable) {
    static Role of(StoredRole stored) {
        return new Role(stored, ranges(stored, Permission.Type.READ), ranges(stored, Permission.Type.WRITE));
    }

    private static RangeSet ranges(StoredRole role, Permission.Type type) {
        return new RangeSet(role.getPermissionsList().stream()
                .filter(each -> each.getPermType() == type || each.getPermType() == Permission.Type.READWRITE)
                .map(each -> KeyRange.of(each.getKey(), each.getRangeEnd())));
    }
}
