package io.concordat.etcd.internal.calls;

import io.concordat.bytes.Hash;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.zip.Checksum;

/** The value of {@code HashKV}: the beginning of a SHA-256. Operators compare members by it. */
final class KeysHash implements Checksum {
    private final MessageDigest sha = Hash.newDigest();
    private boolean empty = true;

    @Override
    public void update(int b) {
        update(new byte[] {(byte) b});
    }

    @Override
    public void update(byte[] from, int offset, int length) {
        empty = false;
        sha.update(from, offset, length);
    }

    /** 0 without input. It also resets the hash. */
    @Override
    public long getValue() {
        long value =
                empty ? 0 : Integer.toUnsignedLong(ByteBuffer.wrap(sha.digest()).getInt());
        reset();
        return value;
    }

    @Override
    public void reset() {
        empty = true;
        sha.reset();
    }
}
