package io.concordat.etcd.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the buckets of a bbolt database, in which etcd stores everything. Each bucket is a B+ tree of pages, and so is
 * the list of buckets. The first two pages each name a root, and that of the later transaction is valid.
 */
final class BoltFile {
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int MAX_DEPTH = 32;

    // A page begins with its number (8 bytes), kind (2), count of elements (2) and count of further pages (4).
    private static final int KIND_AT = 8;
    private static final int COUNT_AT = 10;
    private static final int FURTHER_PAGES_AT = 12;
    private static final int HEADER_BYTES = 16;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int ELEMENT_BYTES = 16;

    // The fields of the first two pages.
    private static final int VERSION_AT = 20;
    private static final int PAGE_BYTES_AT = 24;
    private static final int ROOT_AT = 32;
    private static final int TRANSACTION_AT = 64;
    private static final int META_BYTES = 80;

    /** A bucket is the number of its root and a counter. A small one has the root 0, and its only page follows. */
    private static final int BUCKET_BYTES = 16;

    interface Visitor {
        void visit(Bytes key, Bytes value) throws MalformedException;
    }

    private final SnapshotFile file;
    private final long pageBytes;
    private final Map<String, Bytes> buckets = new HashMap<>();
    /** No walk reads a page twice, so this ends one through a file whose pages refer to each other. */
    private long unreadBytes;

    BoltFile(SnapshotFile file) throws IOException, MalformedException {
        this.file = file;
        ByteBuffer first = buffer(file.read(0, META_BYTES));
        this.pageBytes = first.getInt(PAGE_BYTES_AT);
        if (first.getInt(VERSION_AT) != VERSION || pageBytes < META_BYTES) {
            throw new MalformedException("its database has a format that this release does not know");
        }
        ByteBuffer second = buffer(file.read(pageBytes, META_BYTES));
        ByteBuffer meta = second.getLong(TRANSACTION_AT) > first.getLong(TRANSACTION_AT) ? second : first;
        unreadBytes = file.size();
        walk(page(meta.getLong(ROOT_AT)), 0, (name, bucket) -> buckets.put(name.toUtf8(), bucket));
    }

    static boolean begins(Bytes start) {
        return start.length() >= VERSION_AT && buffer(start.toArray()).getInt(HEADER_BYTES) == MAGIC;
    }

    boolean has(String bucket) {
        return buckets.containsKey(bucket);
    }

    /** In the order of the keys. A bucket that does not exist is empty. */
    void forEach(String bucket, Visitor visitor) throws IOException, MalformedException {
        Bytes found = buckets.get(bucket);
        if (found != null && found.length() < BUCKET_BYTES) {
            throw new MalformedException("'" + bucket + "' is no bucket");
        } else if (found != null) {
            unreadBytes = file.size();
            long root = buffer(found.toArray()).getLong(0);
            walk(
                    root == 0
                            ? found.slice(BUCKET_BYTES, found.length() - BUCKET_BYTES)
                                    .toArray()
                            : page(root),
                    0,
                    visitor);
        }
    }

    private byte[] page(long number) throws IOException, MalformedException {
        long offset = number * pageBytes;
        long further =
                Integer.toUnsignedLong(buffer(file.read(offset, HEADER_BYTES)).getInt(FURTHER_PAGES_AT));
        byte[] page = file.read(offset, (further + 1) * pageBytes);
        unreadBytes -= page.length;
        return page;
    }

    private void walk(byte[] page, int depth, Visitor visitor) throws IOException, MalformedException {
        ByteBuffer in = buffer(page);
        int kind = page.length < HEADER_BYTES ? 0 : in.getShort(KIND_AT);
        if ((kind != BRANCH && kind != LEAF) || depth > MAX_DEPTH || unreadBytes < 0) {
            throw new MalformedException("the pages of its database are no tree");
        }
        for (int i = 0; i < Short.toUnsignedInt(in.getShort(COUNT_AT)); i++) {
            // In a branch: offset and length of the key, and a page. In a leaf: flags, offset, and two lengths.
            int at = HEADER_BYTES + i * ELEMENT_BYTES;
            Bytes unused = part(page, at, ELEMENT_BYTES);
            if (kind == BRANCH) {
                walk(page(in.getLong(at + 8)), depth + 1, visitor);
            } else {
                long keyAt = at + Integer.toUnsignedLong(in.getInt(at + 4));
                Bytes key = part(page, keyAt, in.getInt(at + 8));
                visitor.visit(key, part(page, keyAt + key.length(), in.getInt(at + 12)));
            }
        }
    }

    private static Bytes part(byte[] page, long offset, int length) throws MalformedException {
        if (length < 0 || offset + length > page.length) {
            throw new MalformedException("an entry of its database lies outside its page");
        }
        return Bytes.wrap(page, (int) offset, length);
    }

    /** The file has the byte order of its machine. One of another order does not {@link #begins begin} as expected. */
    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
