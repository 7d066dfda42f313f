package example.released;

import io.concordat.bytes.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** The entries of a database in the order of their keys. Each is byte 1, two lengths of 32 bits, key and value. */
final class EntryStream extends InputStream {
    private static final int HEADER = 1 + 2 * Integer.BYTES;

    private final RocksDB database;
    private final RocksIterator entries;
    private ByteBuffer entry = ByteBuffer.allocate(0);

    /** Closes {@code database} when it is closed. */
    EntryStream(RocksDB database) {
        this.database = database;
        this.entries = database.newIterator();
        entries.seekToFirst();
    }

    static int length(Bytes key, Bytes value) {
        return HEADER + key.length() + value.length();
    }

    /** Reads such a stream, which a Byzantine member may have forged. */
    static void forEach(DataInputStream in, BiConsumer<Bytes, Bytes> visitor) throws IOException {
        Bytes last = null;
        for (int kind = in.read(); kind >= 0; kind = in.read()) {
            int keyLength = in.readInt();
            int valueLength = in.readInt();
            Bytes key = field(in, keyLength);
            if (kind != 1 || (last != null && key.compareTo(last) <= 0)) {
                throw new IOException("not an entry, or one that is out of order");
            }
            visitor.accept(key, field(in, valueLength));
            last = key;
        }
    }

    private static Bytes field(DataInputStream in, int length) throws IOException {
        if (length < 0 || length > CopiedStore.MAX_BYTES) {
            throw new IOException("a key or value of " + length + " bytes");
        }
        byte[] field = new byte[length];
        in.readFully(field);
        return Bytes.wrap(field);
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? entry.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, entry.remaining());
        entry.get(into, offset, count);
        return count;
    }

    private boolean hasMore() throws IOException {
        if (entry.hasRemaining()) {
            return true;
        }
        if (!entries.isValid()) {
            try {
                entries.status();
            } catch (RocksDBException e) {
                throw new IOException(e);
            }
            return false;
        }
        byte[] key = entries.key();
        byte[] value = entries.value();
        entry = ByteBuffer.allocate(HEADER + key.length + value.length);
        entry.put((byte) 1)
                .putInt(key.length)
                .putInt(value.length)
                .put(key)
                .put(value)
                .flip();
        entries.next();
        return true;
    }

    @Override
    public void close() {
        entries.close();
        database.close();
    }
}
