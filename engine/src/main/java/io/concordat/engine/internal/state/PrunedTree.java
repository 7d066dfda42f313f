package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads of a stored tree only the paths to a few keys, with stubs for the subtrees beside them. A put changes no node
 * outside its path, so a put of such a key gives the same shape and root as in the whole tree. A removal would not,
 * because it may join a node with a stub.
 */
public final class PrunedTree {
    private final NavigableSet<Bytes> keys;
    private @Nullable Bytes lowest;

    /** The key that follows the nodes that end now; null at the end of the tree. */
    private @Nullable Bytes following;

    private PrunedTree(NavigableSet<Bytes> keys) {
        this.keys = keys;
    }

    /** Only the root, {@code heapBytes} and the values of {@code keys} are those of the whole tree. */
    public static TreeState read(InputStream in, long length, NavigableSet<Bytes> keys)
            throws IOException, MalformedException {
        return new PrunedTree(keys).build(new RecordReader(in, length));
    }

    private TreeState build(RecordReader records) throws IOException, MalformedException {
        TreeBuilder builder = new TreeBuilder(this::isOnAPath);
        long heapBytes = 0;
        while (records.next()) {
            Object entry = records.entry();
            Bytes key = Entries.key(entry);
            if (following == null) {
                lowest = key;
            } else if (following.compareTo(key) >= 0) {
                throw new MalformedException("the keys are not in order");
            }
            following = key;
            heapBytes += Entries.heapBytes(entry);
            records.addTo(builder, keys.contains(key) ? entry : builder.reduced(entry, key));
        }
        following = null;
        return new TreeState(builder.finish().top, 0, heapBytes, FingerprintRule.PRESENT, 0);
    }

    private boolean isOnAPath(TreeNode node) {
        Bytes first = Entries.key(node.first());
        // A key below all others belongs in the leftmost leaf.
        Bytes key = keys.ceiling(first.equals(lowest) ? Bytes.EMPTY : first);
        return key != null && (following == null || key.compareTo(following) < 0);
    }
}
