package io.concordat.etcd.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.etcd.internal.wire.Store.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parts of commands that are larger than a bundle. So requests of etcd's size need no larger limits, which a
 * running cluster may not have. Parts that are not assembled within a minute are dropped.
 */
final class Uploads {
    private static final Bytes PREFIX = Bytes.utf8("p");
    private static final long LIFE_NANOS = 60_000_000_000L;
    private static final int MAX_PARTS = 1_024;

    /** By client key, upload and number: the deadline in 8 bytes, and the content. */
    private final KeyedState state;
    /** The deadline and the key of each part. */
    private final TreeSet<Bytes> byDeadline = new TreeSet<>();

    private long bytes;

    Uploads(KeyedState whole) {
        this.state = whole.scoped(PREFIX);
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            index(key, value);
            return true;
        });
    }

    private static Bytes key(Bytes client, long upload, int number) {
        return new ByteWriter(48).raw(client).u64(upload).u32(number).toBytes();
    }

    long bytes() {
        return bytes;
    }

    void add(Bytes client, Part part, long now) {
        Bytes key = key(client, part.getUpload(), checked(part.getNumber()));
        remove(key);
        Bytes content = Protobuf.bytes(part.getContent());
        Bytes value = new ByteWriter(8 + content.length())
                .u64(now + LIFE_NANOS)
                .raw(content)
                .toBytes();
        state.put(key, value);
        index(key, value);
    }

    private static int checked(int number) {
        if (number < 0 || number > MAX_PARTS) {
            throw EtcdError.MALFORMED.exception();
        }
        return number;
    }

    private void index(Bytes key, Bytes value) {
        byDeadline.add(Bytes.concat(value.slice(0, 8), key));
        bytes += StoredEvent.OVERHEAD + value.length();
    }

    /** Removes the parts, also if they are incomplete or too large, and returns their command. */
    Bytes take(Bytes client, Part all) {
        int count = checked(all.getNumber());
        List<Bytes> parts = new ArrayList<>();
        long length = 0;
        for (int number = 0; number < count; number++) {
            Bytes content = remove(key(client, all.getUpload(), number));
            if (content != null) {
                parts.add(content);
                length += content.length();
            }
        }
        if (parts.size() < count) {
            throw EtcdError.TIMED_OUT.exception();
        } else if (length > 2L * Requests.MAX_BYTES) {
            throw EtcdError.TOO_LARGE.exception();
        }
        return Bytes.concat(parts.toArray(Bytes[]::new));
    }

    private @Nullable Bytes remove(Bytes key) {
        Bytes value = state.get(key);
        if (value == null) {
            return null;
        }
        state.remove(key);
        byDeadline.remove(Bytes.concat(value.slice(0, 8), key));
        bytes -= StoredEvent.OVERHEAD + value.length();
        return value.slice(8, value.length() - 8);
    }

    long nextDeadline() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().u64(0);
    }

    void expire(long now) {
        while (nextDeadline() <= now) {
            Bytes first = byDeadline.first();
            remove(first.slice(8, first.length() - 8));
        }
    }
}
