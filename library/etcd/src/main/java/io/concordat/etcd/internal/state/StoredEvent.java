package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import java.nio.ByteBuffer;

/**
 * A put or a delete as the state holds it: create revision, version, lease, cluster time and the length of the key in
 * 8 bytes each, then key and value. A delete has the version 0.
 */
public record StoredEvent(long revision, Bytes encoded) {
    private static final int HEADER = 40;
    /** Heap beside key and value: the entry of the state, this header, and the index. */
    static final int OVERHEAD = 350;

    static StoredEvent of(KeyValue kv, long clusterNanos) {
        int keyLength = kv.getKey().size();
        ByteBuffer out = ByteBuffer.allocate(HEADER + keyLength + kv.getValue().size());
        out.putLong(kv.getCreateRevision()).putLong(kv.getVersion()).putLong(kv.getLease());
        out.putLong(clusterNanos).putLong(keyLength);
        kv.getKey().copyTo(out);
        kv.getValue().copyTo(out);
        return new StoredEvent(kv.getModRevision(), Bytes.wrap(out.array()));
    }

    /** The heap that an event is estimated to take. The index has its own copy of the key. */
    static long cost(int keyLength, int valueLength) {
        return OVERHEAD + 2L * keyLength + valueLength;
    }

    long cost() {
        return cost(keyLength(), encoded.length() - HEADER - keyLength());
    }

    public boolean isDelete() {
        return version() == 0;
    }

    long createRevision() {
        return encoded.u64(0);
    }

    public long version() {
        return encoded.u64(8);
    }

    long lease() {
        return encoded.u64(16);
    }

    long clusterNanos() {
        return encoded.u64(24);
    }

    private int keyLength() {
        return (int) encoded.u64(32);
    }

    public Bytes key() {
        return encoded.slice(HEADER, keyLength());
    }

    Bytes value() {
        int from = HEADER + keyLength();
        return encoded.slice(from, encoded.length() - from);
    }

    /** Shares key and value with the state. */
    public KeyValue keyValue() {
        return withoutValue().setValue(Protobuf.string(value())).build();
    }

    KeyValue.Builder withoutValue() {
        return KeyValue.newBuilder()
                .setKey(Protobuf.string(key()))
                .setCreateRevision(createRevision())
                .setModRevision(revision)
                .setVersion(version())
                .setLease(lease());
    }
}
