package io.concordat.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.concordat.api.DumpReader;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.etcd.internal.state.Accounts;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.state.StoreBuilder;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.security.SecureRandom;

/** Reads what {@code etcdctl snapshot save} has written, whether this port or a real etcd has served it. */
public final class SnapshotReader implements DumpReader {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final long MIB = 1 << 20;
    private static final SecureRandom RANDOM = new SecureRandom();

    @Override
    public boolean recognizes(Bytes start) {
        return TextSnapshot.begins(start) || BoltFile.begins(start);
    }

    @Override
    public void read(FileChannel channel, KeyedState state, Settings agreed) throws IOException, MalformedException {
        SnapshotFile file = new SnapshotFile(channel);
        long length = checkHash(file);
        long quota = EtcdQuota.of(agreed, "main").effective();
        byte[] secret = new byte[Accounts.SECRET_BYTES];
        RANDOM.nextBytes(secret);
        StoreBuilder store = new StoreBuilder(state, quota, ByteString.copyFrom(secret));
        try {
            if (BoltFile.begins(Bytes.wrap(file.read(0, START_BYTES)))) {
                EtcdDatabase.copy(new BoltFile(file), store);
            } else {
                TextSnapshot.copy(file, length, store);
            }
        } catch (EtcdException e) {
            throw new MalformedException("it holds something that a store refuses: " + e.text(), e);
        }
        if (store.bytes() > quota) {
            // Twice as much leaves room for the history.
            long needed = store.bytes() / MIB + 1;
            throw new IllegalArgumentException("its keys need " + needed + "MiB, and the quota is " + quota / MIB
                    + "MiB. Add --set etcd.quota=" + 2 * needed + "MiB and a jvm.heap for that");
        }
        store.finish();
    }

    /** Returns the length of what stands before the hash. */
    private static long checkHash(SnapshotFile file) throws IOException, MalformedException {
        long length = file.size() - Hash.LENGTH;
        if (length <= 0 || length % SnapshotText.ALIGNMENT != 0) {
            throw new MalformedException("it does not end with the checksum of `etcdctl snapshot save`");
        }
        MessageDigest digest = Hash.newDigest();
        for (long at = 0; at < length; at += BLOCK_BYTES) {
            digest.update(file.read(at, Math.min(BLOCK_BYTES, length - at)));
        }
        if (!MessageDigest.isEqual(digest.digest(), file.read(length, Hash.LENGTH))) {
            throw new MalformedException("it does not match its checksum, so it was changed or cut short");
        }
        return length;
    }
}
