package io.concordat.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.state.StoreBuilder;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Saved.SavedLease;
import io.concordat.etcd.internal.wire.Saved.SavedUser;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredRole;
import io.concordat.etcd.internal.wire.StoredAccounts.StoredUser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** What etcd keeps in the buckets of its database. Members, alarms and the history are left behind. */
final class EtcdDatabase {
    /** All events, under their revision and their number in it. */
    private static final String EVENTS = "key";
    /** The name of a delete has one byte more. */
    private static final int NAME_OF_PUT_BYTES = 17;

    private static final Bytes ENABLED_FLAG = Bytes.utf8("authEnabled");
    private static final Bytes ENABLED = Bytes.wrap(new byte[] {1});

    private EtcdDatabase() {}

    static void copy(BoltFile file, StoreBuilder store) throws IOException, MalformedException {
        if (!file.has(EVENTS)) {
            throw new MalformedException("it is a database, but none of etcd 3");
        }
        copyPresentKeys(file, store);
        file.forEach("lease", (id, value) -> {
            SavedLease lease = Protobuf.decode(SavedLease.parser(), value);
            store.lease(lease.getId(), lease.getSeconds());
        });
        file.forEach("authRoles", (name, value) -> store.role(Protobuf.decode(StoredRole.parser(), value)));
        file.forEach("authUsers", (name, value) -> {
            SavedUser user = Protobuf.decode(SavedUser.parser(), value);
            store.user(StoredUser.newBuilder()
                    .setName(user.getName())
                    .setHash(user.getHash())
                    .setNoPassword(user.getOptions().getNoPassword())
                    .addAllRoles(user.getRolesList())
                    .build());
        });
        file.forEach("auth", (name, value) -> {
            if (name.equals(ENABLED_FLAG) && value.equals(ENABLED)) {
                store.enableAuthentication();
            }
        });
    }

    /** Two passes, so that the heap holds no value of the history. */
    private static void copyPresentKeys(BoltFile file, StoreBuilder store) throws IOException, MalformedException {
        Map<ByteString, Bytes> lastPut = new HashMap<>();
        file.forEach(EVENTS, (name, value) -> {
            ByteString key = Protobuf.decode(KeyValue.parser(), value).getKey();
            lastPut.compute(key, (same, earlier) -> name.length() == NAME_OF_PUT_BYTES ? name.compact() : null);
        });
        file.forEach(EVENTS, (name, value) -> {
            KeyValue kv = Protobuf.decode(KeyValue.parser(), value);
            if (name.equals(lastPut.get(kv.getKey()))) {
                store.key(kv);
            }
        });
    }
}
