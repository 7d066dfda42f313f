package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** Parses the {@linkplain TreeRecords records} of a tree from a stream. Not thread-safe. */
final class RecordReader {
    /** A tree of this height holds more than any heap. Its levels fill a path of {@link TreeNode}. */
    private static final int MAX_HEIGHT = 14;

    /** A check holds no larger entry in memory. */
    private static final int HELD = 1 << 20;

    private final InputStream in;
    private final ByteBuffer header = ByteBuffer.allocate(RecordCursor.HEADER);
    private long unread;
    private int key;
    private int value;

    RecordReader(InputStream in, long length) {
        this.in = in;
        this.unread = length;
    }

    /** Reads a header, unless the records are over. One call of {@link #entry} or {@link #hashed} must follow. */
    boolean next() throws IOException, MalformedException {
        if (unread <= 0) {
            return false;
        }
        fill(header.array(), 0);
        key = header.getInt(1);
        value = header.getInt(5);
        unread -= (long) RecordCursor.HEADER + key + value;
        if (key < 0 || value < 0 || unread < 0) {
            throw new MalformedException("an entry is longer than the rest of the state");
        }
        return true;
    }

    int ended() {
        return header.get(0) & 0xff;
    }

    boolean isHuge() {
        return (long) key + value > HELD;
    }

    /** Adds {@code entry} at the place in the tree that this record has. */
    void addTo(TreeBuilder builder, Object entry) throws MalformedException {
        if (ended() > MAX_HEIGHT || !builder.fits(ended())) {
            throw new MalformedException("the tree is too wide or too high");
        }
        builder.add(ended(), entry);
    }

    Object entry() throws IOException, MalformedException {
        if (!Entries.isSmall(key, value)) {
            return new Entries.Apart(Bytes.wrap(fill(new byte[key], 0)), Bytes.wrap(fill(new byte[value], 0)));
        }
        byte[] packed = new byte[1 + key + value];
        packed[0] = (byte) key;
        return fill(packed, 1);
    }

    /** An entry that has only the hash of this one. */
    Object hashed() throws IOException, MalformedException {
        MessageDigest sha = Hash.newDigest();
        TreeDigest.beginLarge(sha, key);
        for (long left = (long) key + value; left > 0; left -= HELD) {
            sha.update(fill(new byte[(int) Math.min(left, HELD)], 0));
        }
        Entries.Apart entry = new Entries.Apart(Bytes.EMPTY, Bytes.EMPTY);
        entry.hash = sha.digest();
        return entry;
    }

    private byte[] fill(byte[] array, int from) throws IOException, MalformedException {
        if (in.readNBytes(array, from, array.length - from) < array.length - from) {
            throw new MalformedException("the state ends within an entry");
        }
        return array;
    }
}
