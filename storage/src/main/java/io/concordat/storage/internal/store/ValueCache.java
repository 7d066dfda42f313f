package io.concordat.storage.internal.store;

import io.concordat.bytes.Bytes;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Small entries that are rewritten, such as balances. RocksDB's own cache of rows does not help with these, because
 * each write and flush moves them to another table. Thread-safe.
 *
 * <p>All databases share a fixed number of bytes, which the garbage collector takes back before the heap runs out.
 * Entries are packed into arrays, since as objects they would take four times the room, and be copied by each
 * collection. A key belongs to one bucket, which holds its newest entry first. An entry is its length in one byte, the
 * length of its key in another, the number of its database, the key and the value. A length of 0 ends the bucket.
 */
final class ValueCache {
    private static final int HEADER = 2 + Long.BYTES;
    private static final int LONGEST_ENTRY = 255;
    private static final int BUCKET_BYTES = 512;
    private static final int BUCKETS = 32;

    private final Segment[] segments;

    /** The unit of locking and of allocation. */
    private static final class Segment {
        SoftReference<byte[]> buckets = new SoftReference<>(null);
    }

    ValueCache(long bytes) {
        segments = new Segment[(int) Math.max(1, bytes / BUCKETS / BUCKET_BYTES)];
        Arrays.setAll(segments, i -> new Segment());
    }

    /** Null if it is not cached. */
    @Nullable
    Bytes get(long database, Bytes key) {
        int bucket = bucket(database, key);
        Segment segment = segments[bucket / BUCKETS];
        synchronized (segment) {
            byte[] array = segment.buckets.get();
            int at = array == null ? -1 : find(array, start(bucket), database, key);
            if (array == null || at < 0) {
                return null;
            }
            return Bytes.wrap(Arrays.copyOfRange(array, at + HEADER + key.length(), at + length(array, at)));
        }
    }

    /** Keeps the present value of a key, unless it is cached already. */
    void add(long database, Bytes key, Bytes value) {
        if (!fits(key, value)) {
            return;
        }
        int bucket = bucket(database, key);
        Segment segment = segments[bucket / BUCKETS];
        synchronized (segment) {
            byte[] array = segment.buckets.get();
            if (array == null) {
                array = new byte[BUCKETS * BUCKET_BYTES];
                segment.buckets = new SoftReference<>(array);
            }
            if (find(array, start(bucket), database, key) < 0) {
                insert(array, start(bucket), database, key, value);
            }
        }
    }

    /** Follows a write; null is a removal. A key that is not cached stays out, as most new ones are never read. */
    void update(long database, Bytes key, @Nullable Bytes value) {
        int bucket = bucket(database, key);
        Segment segment = segments[bucket / BUCKETS];
        synchronized (segment) {
            byte[] array = segment.buckets.get();
            int at = array == null ? -1 : find(array, start(bucket), database, key);
            if (array == null || at < 0) {
                return;
            }
            int next = at + length(array, at);
            System.arraycopy(array, next, array, at, start(bucket) + BUCKET_BYTES - next);
            if (value != null && fits(key, value)) {
                insert(array, start(bucket), database, key, value);
            }
        }
    }

    private int bucket(long database, Bytes key) {
        long mixed = ((database << Integer.SIZE) + key.hashCode()) * 0x9E3779B97F4A7C15L;
        return (int) (((mixed >>> Integer.SIZE) * segments.length * BUCKETS) >>> Integer.SIZE);
    }

    private static int start(int bucket) {
        return bucket % BUCKETS * BUCKET_BYTES;
    }

    private static boolean fits(Bytes key, Bytes value) {
        return HEADER + key.length() + value.length() <= LONGEST_ENTRY;
    }

    private static int length(byte[] array, int at) {
        return Byte.toUnsignedInt(array[at]);
    }

    private static int find(byte[] array, int start, long database, Bytes key) {
        for (int at = start; array[at] != 0; at += length(array, at)) {
            if (length(array, at + 1) == key.length()
                    && Bytes.wrap(array, at + HEADER, key.length()).equals(key)
                    && ByteBuffer.wrap(array).getLong(at + 2) == database) {
                return at;
            }
        }
        return -1;
    }

    /** Drops the oldest entries that no longer fit. */
    private static void insert(byte[] array, int start, long database, Bytes key, Bytes value) {
        int added = HEADER + key.length() + value.length();
        int kept = 0;
        while (array[start + kept] != 0 && added + kept + length(array, start + kept) < BUCKET_BYTES) {
            kept += length(array, start + kept);
        }
        System.arraycopy(array, start, array, start + added, kept);
        array[start + added + kept] = 0;
        ByteBuffer.wrap(array, start, HEADER)
                .put((byte) added)
                .put((byte) key.length())
                .putLong(database);
        key.copyTo(array, start + HEADER);
        value.copyTo(array, start + HEADER + key.length());
    }
}
