package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is wrong with one of RocksDB's files, read byte by byte. RocksDB itself drops the torn end of a log without a
 * message, checks large values only when they are read, and does not name the damaged record.
 *
 * @param torn the end that cannot be read and that no intact record follows: a crash may leave it
 */
record RocksFileCheck(List<Damage> damaged, Optional<Damage> torn) {
    private static final int KIB = 1 << 10;

    /**
     * One damaged part of a file.
     *
     * @param offset where the damaged part begins in the file
     * @param record the damaged record, or what else the bytes belong to
     */
    record Damage(long offset, String record, String what) {}

    /** Whether {@link #of} can read files of this name: write-ahead logs, manifests and files of large values. */
    static boolean reads(String name) {
        return name.endsWith(".log") || name.endsWith(".blob") || name.startsWith("MANIFEST-");
    }

    static RocksFileCheck of(Path path) throws IOException {
        String name = String.valueOf(path.getFileName());
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            return name.endsWith(".blob") ? new Blobs(file).check() : new Log(file, name.endsWith(".log")).check();
        }
    }

    /**
     * The first damaged record in the 64 KiB of a table that begin at {@code from}. Tables are not compressed, so a
     * record has the bytes that were written.
     */
    static String damagedInTable(Path path, long from) throws IOException {
        String last = "";
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            Bytes window = Bytes.wrap(DurableFiles.read(file, from, 64 * KIB));
            int at = 0;
            while (at < window.length()) {
                Bytes rest = window.slice(at, window.length() - at);
                RecordFormat.Extent record = RecordFormat.extent(rest, RocksStore.BLOB_BYTES);
                if (record == null || record.length() > rest.length()) {
                    at++;
                } else if (RecordFormat.intact(rest.slice(0, record.length()))) {
                    last = " after " + record.name();
                    at += record.length();
                } else {
                    return record.name();
                }
            }
        }
        return "the table's own structure" + last;
    }

    /** As RocksDB stores a checksum, so that one over bytes that hold checksums is no special one (util/crc32c.h). */
    private static int masked(byte[] bytes, int from, int length) {
        return Integer.rotateRight(RecordFormat.crc(Bytes.wrap(bytes, from, length)), 15) + 0xa282ead8;
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * A write-ahead log or a manifest: blocks of 32 KiB, in them the fragments of records, each under a masked CRC32C
     * (github.com/facebook/rocksdb, db/log_format.h).
     */
    private static final class Log {
        private static final int BLOCK = 32 * KIB;
        private static final int HEADER = 7;
        private static final int RECYCLED_HEADER = 11;
        private static final int FULL = 1;
        private static final int FIRST = 2;
        private static final int LAST = 4;
        /** The types above this one are the same four again, for files that are used a second time. */
        private static final int MAX_TYPE = 2 * LAST;

        private static final int DELETE = 0;
        private static final int PUT = 1;
        private static final int DELETE_RANGE = 15;

        private final FileChannel file;
        private final boolean batches;
        private final List<Damage> found = new ArrayList<>();
        private final ByteArrayOutputStream content = new ByteArrayOutputStream();
        private long begin = -1; // the offset of the record that is being read, -1 between records
        private boolean intact;
        private long lastIntact = -1;

        private Log(FileChannel file, boolean batches) {
            this.file = file;
            this.batches = batches;
        }

        private RocksFileCheck check() throws IOException {
            for (long at = 0; at < file.size(); at += BLOCK) {
                block(at, DurableFiles.read(file, at, BLOCK));
            }
            if (begin >= 0) {
                unreadable(begin, "the file ends within a record");
            }
            return new RocksFileCheck(
                    found.stream().filter(d -> d.offset() < lastIntact).toList(),
                    found.stream().filter(d -> d.offset() > lastIntact).findFirst());
        }

        private void block(long start, byte[] bytes) {
            ByteBuffer block = littleEndian(bytes);
            int at = 0;
            while (BLOCK - at >= HEADER && at < bytes.length) {
                boolean whole = at + HEADER <= bytes.length;
                int type = whole ? bytes[at + 6] : 0;
                int length = whole ? block.getShort(at + 4) & 0xffff : 0;
                int header = type > LAST ? RECYCLED_HEADER : HEADER;
                if (type < FULL || type > MAX_TYPE || at + header + length > bytes.length) {
                    if (!zeros(bytes, at)) {
                        unreadable(start + at, "no record begins here, or it is cut off");
                    }
                    return;
                }
                int fragment = type > LAST ? type - LAST : type;
                begin(start + at, fragment == FULL || fragment == FIRST);
                intact &= block.getInt(at) == masked(bytes, at + 6, header - 6 + length);
                content.write(bytes, at + header, length);
                if (fragment == FULL || fragment == LAST) {
                    complete();
                }
                at += header + length;
            }
            if (!zeros(bytes, at)) {
                unreadable(start + at, "the padding of the block is not zero");
            }
        }

        private void begin(long at, boolean first) {
            if (first && begin >= 0) {
                unreadable(begin, "the record has no end");
            } else if (!first && begin < 0) {
                unreadable(at, "the record has no beginning");
            }
            if (begin < 0) {
                begin = at;
                intact = true;
            }
        }

        private void complete() {
            if (intact) {
                lastIntact = begin;
            } else {
                String record = batches ? damagedRecord(Bytes.wrap(content.toByteArray())) : "RocksDB's MANIFEST";
                found.add(new Damage(begin, record, "the record's checksum does not match"));
            }
            begin = -1;
            content.reset();
        }

        private void unreadable(long at, String what) {
            found.add(new Damage(at, batches ? "the write batch at offset " + at : "RocksDB's MANIFEST", what));
            begin = -1;
            content.reset();
        }

        private static boolean zeros(byte[] bytes, int from) {
            for (int i = from; i < bytes.length; i++) {
                if (bytes[i] != 0) {
                    return false;
                }
            }
            return true;
        }

        /** The first damaged record of a write batch (db/write_batch.cc: sequence, count, changes), or all of them. */
        private static String damagedRecord(Bytes batch) {
            String first = null;
            String last = null;
            ByteBuffer in = ByteBuffer.wrap(batch.toArray());
            try {
                in.position(Math.min(12, in.limit()));
                while (in.hasRemaining()) {
                    int tag = in.get();
                    last = RecordFormat.name(field(in));
                    first = first == null ? last : first;
                    if (tag == PUT && !RecordFormat.intact(field(in))) {
                        return last;
                    } else if (tag == DELETE_RANGE) {
                        field(in);
                    } else if (tag != PUT && tag != DELETE) {
                        throw new MalformedException("change of kind " + tag);
                    }
                }
            } catch (MalformedException e) {
                return "a write batch" + (last == null ? "" : " after " + last);
            }
            return first == null ? "an empty write batch" : "the write batch of " + first + " to " + last;
        }

        /** Bytes after their length, which has seven bits per byte, the lowest first. */
        private static Bytes field(ByteBuffer in) throws MalformedException {
            int length = 0;
            for (int shift = 0; shift < 35 && in.hasRemaining(); shift += 7) {
                int b = in.get();
                length |= (b & 0x7f) << shift;
                if (b >= 0 && length >= 0 && length <= in.remaining()) {
                    byte[] field = new byte[length];
                    in.get(field);
                    return Bytes.wrap(field);
                }
            }
            throw new MalformedException("a length leaves the batch");
        }
    }

    /**
     * A file of large values: a header, records under two masked CRC32C, a footer (github.com/facebook/rocksdb,
     * db/blob/blob_log_format.h). A file without its footer was still being written.
     */
    private static final class Blobs {
        private static final int MAGIC = 0x00248f37;
        private static final int HEADER = 30;
        private static final int RECORD = 32;
        private static final int FOOTER = 32;

        private final FileChannel file;
        private final List<Damage> damaged = new ArrayList<>();

        private Blobs(FileChannel file) {
            this.file = file;
        }

        private RocksFileCheck check() throws IOException {
            long end = file.size() - FOOTER;
            if (end < HEADER) {
                return torn(0);
            }
            if (!isHeader(littleEndian(DurableFiles.read(file, 0, HEADER)))) {
                damage(0, "the file's header is not what is written there");
            }
            byte[] last = DurableFiles.read(file, end, FOOTER);
            ByteBuffer footer = littleEndian(last);
            boolean finished = footer.getInt(0) == MAGIC && footer.getInt(28) == masked(last, 0, 28);
            long at = HEADER;
            while (at < end) {
                long next = record(at, end);
                if (next < 0 && !finished) {
                    return torn(at);
                }
                if (next < 0) {
                    // Without its lengths nothing behind it can be found.
                    return damage(at, "a record's header does not match its checksum");
                }
                at = next;
            }
            if (!finished) {
                return at == end ? damage(at, "the file's footer is damaged") : torn(at);
            }
            return new RocksFileCheck(damaged, Optional.empty());
        }

        /** Where the next record begins, or -1 when none can begin here. */
        private long record(long at, long end) throws IOException {
            byte[] start = DurableFiles.read(file, at, RECORD);
            ByteBuffer header = littleEndian(start);
            if (start.length < RECORD || header.getInt(24) != masked(start, 0, 24)) {
                return -1;
            }
            long key = header.getLong(0);
            long value = header.getLong(8);
            boolean fits = key >= 0 && key <= KIB && value >= 0 && value <= end - at - RECORD - key;
            if (!fits || value > Integer.MAX_VALUE - KIB) {
                return -1;
            }
            byte[] content = DurableFiles.read(file, at + RECORD, (int) (key + value));
            if (header.getInt(28) != masked(content, 0, content.length)) {
                damage(at, "the value's checksum does not match");
            }
            return at + RECORD + key + value;
        }

        private static boolean isHeader(ByteBuffer header) {
            boolean whole = header.getInt(0) == MAGIC && header.getInt(4) == 1;
            // One column family, no flags, no compression, no expiration.
            for (int i = 8; whole && i < HEADER; i++) {
                whole = header.get(i) == 0;
            }
            return whole;
        }

        private RocksFileCheck damage(long at, String what) throws IOException {
            damaged.add(new Damage(at, recordAt(at), what));
            return new RocksFileCheck(damaged, Optional.empty());
        }

        private RocksFileCheck torn(long at) throws IOException {
            return new RocksFileCheck(damaged, Optional.of(new Damage(at, recordAt(at), "the file ends here")));
        }

        private String recordAt(long at) throws IOException {
            String name = nameOf(DurableFiles.read(file, at + RECORD, RecordFormat.KEY_LENGTH));
            return at < HEADER || name == null ? "the file's own structure" : name;
        }

        private static @Nullable String nameOf(byte[] key) {
            try {
                return RecordFormat.name(Bytes.wrap(key));
            } catch (MalformedException e) {
                return null;
            }
        }
    }
}
