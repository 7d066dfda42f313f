package io.concordat.etcd.internal.state;

import com.google.protobuf.ByteString;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code from} up to, but without, {@code to}.
 *
 * @param to null for no end
 */
public record KeyRange(Bytes from, @Nullable Bytes to) {
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    private static final Bytes ZERO = Bytes.wrap(new byte[] {0});

    /** As requests name a range: without an end it is one key, and with the end 0 it has no end. */
    public static KeyRange of(ByteString key, ByteString rangeEnd) {
        Bytes from = Protobuf.bytes(key);
        if (rangeEnd.isEmpty()) {
            return new KeyRange(from, Bytes.concat(from, ZERO));
        }
        Bytes to = Protobuf.bytes(rangeEnd);
        return new KeyRange(from, to.equals(ZERO) ? null : to);
    }

    static KeyRange prefixed(Bytes prefix) {
        byte[] end = prefix.toArray();
        for (int last = end.length - 1; last >= 0; last--) {
            if (++end[last] != 0) {
                return new KeyRange(prefix, Bytes.wrap(end, 0, last + 1));
            }
        }
        return new KeyRange(prefix, null);
    }

    public boolean endsAfter(Bytes key) {
        return to == null || key.compareTo(to) < 0;
    }

    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && endsAfter(key);
    }

    public boolean isEmpty() {
        return !endsAfter(from);
    }

    public boolean isOneKey() {
        return to != null && to.length() == from.length() + 1 && to.equals(Bytes.concat(from, ZERO));
    }
}
