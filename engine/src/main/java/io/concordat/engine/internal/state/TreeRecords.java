package io.concordat.engine.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A tree as snapshots hold it: a record for each entry, in order. A record is the number of nodes that end before the
 * entry (u8), the lengths of key and value (u32), the key and the value. So the records give the shape too.
 *
 * <p>An object is a position among the records of a tree. Not thread-safe.
 */
public final class TreeRecords {
    public static final int HEADER = 9;

    /** A tree of this height holds more than any heap. Its levels fill a path of {@link TreeNode}. */
    private static final int MAX_HEIGHT = 14;

    /** A check holds no larger entry in memory. */
    private static final int HELD = 1 << 20;

    /** From the leaf upwards. */
    private final TreeNode[] path;

    private final int[] positions;
    private int ended;
    private boolean over;

    /** Begins at the first record. */
    public TreeRecords(TreeState tree) {
        List<TreeNode> down = new ArrayList<>(List.of(tree.top));
        for (TreeNode[] below = tree.top.children; below != null; below = below[0].children) {
            down.add(0, below[0]);
        }
        this.path = down.toArray(new TreeNode[0]);
        this.positions = new int[path.length];
        this.over = tree.count() == 0;
    }

    public boolean isOver() {
        return over;
    }

    public Bytes key() {
        return Entries.key(path[0].entries[positions[0]]);
    }

    public Bytes value() {
        return Entries.value(path[0].entries[positions[0]]);
    }

    /** What precedes key and value. */
    public void header(ByteBuffer into) {
        into.clear().put((byte) ended).putInt(key().length()).putInt(value().length());
    }

    public void advance() {
        ended = 0;
        while (ended < path.length && ++positions[ended] == path[ended].entries.length) {
            positions[ended++] = 0;
        }
        over = ended == path.length;
        for (int level = ended; !over && level > 0; level--) {
            path[level - 1] = Objects.requireNonNull(path[level].children)[positions[level]];
        }
    }

    /** The tree that the next {@code length} bytes hold. The caller must check its root. */
    public static TreeState read(InputStream in, long length) throws IOException, MalformedException {
        return read(in, length, true, (key, value) -> true);
    }

    /** The root of that tree, without holding it. {@code small} sees all entries up to a MiB. */
    public static Hash rootOf(InputStream in, long length, View.Visitor small) throws IOException, MalformedException {
        return read(in, length, false, small).root();
    }

    private static TreeState read(InputStream in, long length, boolean keeps, View.Visitor visitor)
            throws IOException, MalformedException {
        TreeBuilder builder = new TreeBuilder(keeps);
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        long left = length;
        while (left > 0) {
            fill(in, header.array(), 0);
            int ended = header.get(0) & 0xff;
            int key = header.getInt(1);
            int value = header.getInt(5);
            left -= (long) HEADER + key + value;
            if (key < 0 || value < 0 || left < 0) {
                throw new MalformedException("an entry is longer than the rest of the state");
            }
            if (ended > MAX_HEIGHT || !builder.fits(ended)) {
                throw new MalformedException("the tree is too wide or too high");
            }
            if (!keeps && (long) key + value > HELD) {
                builder.add(ended, hashed(in, key, value));
            } else {
                Object entry = entry(in, key, value);
                visitor.visit(Entries.key(entry), Entries.value(entry));
                builder.add(ended, entry);
            }
        }
        return builder.finish();
    }

    private static Object entry(InputStream in, int key, int value) throws IOException, MalformedException {
        if (!Entries.isSmall(key, value)) {
            return new Entries.Apart(Bytes.wrap(fill(in, new byte[key], 0)), Bytes.wrap(fill(in, new byte[value], 0)));
        }
        byte[] packed = new byte[1 + key + value];
        packed[0] = (byte) key;
        return fill(in, packed, 1);
    }

    private static Object hashed(InputStream in, int key, int value) throws IOException, MalformedException {
        MessageDigest sha = Hash.newDigest();
        TreeDigest.beginLarge(sha, key);
        for (long left = (long) key + value; left > 0; left -= HELD) {
            sha.update(fill(in, new byte[(int) Math.min(left, HELD)], 0));
        }
        Entries.Apart entry = new Entries.Apart(Bytes.EMPTY, Bytes.EMPTY);
        entry.hash = sha.digest();
        return entry;
    }

    private static byte[] fill(InputStream in, byte[] array, int from) throws IOException, MalformedException {
        if (in.readNBytes(array, from, array.length - from) < array.length - from) {
            throw new MalformedException("the state ends within an entry");
        }
        return array;
    }
}
