package io.concordat.engine.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A tree as snapshots hold it: a record for each entry, in order. A record is the number of nodes that end before the
 * entry (u8), the lengths of key and value (u32), the key and the value. So the records give the shape too.
 *
 * <p>An object is a position among the records of a tree. Not thread-safe.
 */
public final class TreeRecords implements RecordCursor {
    /** From the leaf upwards. */
    private final TreeNode[] path;

    private final int[] positions;
    private int ended;
    private boolean over;

    /** Begins at the first record. */
    public TreeRecords(TreeState tree) {
        List<TreeNode> down = new ArrayList<>(List.of(tree.top));
        while (down.get(0) instanceof TreeBranch branch) {
            down.add(0, branch.children[0]);
        }
        this.path = down.toArray(new TreeNode[0]);
        this.positions = new int[path.length];
        this.over = tree.count() == 0;
    }

    @Override
    public boolean isOver() {
        return over;
    }

    @Override
    public Bytes key() {
        return Entries.key(((TreeLeaf) path[0]).entries[positions[0]]);
    }

    @Override
    public Bytes value() {
        return Entries.value(((TreeLeaf) path[0]).entries[positions[0]]);
    }

    @Override
    public int ended() {
        return ended;
    }

    @Override
    public void advance() {
        ended = 0;
        while (ended < path.length && ++positions[ended] == path[ended].width()) {
            positions[ended++] = 0;
        }
        over = ended == path.length;
        for (int level = ended; !over && level > 0; level--) {
            path[level - 1] = ((TreeBranch) path[level]).children[positions[level]];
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

    /** Shows the entries one at a time, without building the tree. */
    public static void each(InputStream in, long length, View.Visitor entries) throws IOException, MalformedException {
        for (RecordReader records = new RecordReader(in, length); records.next(); ) {
            Object entry = records.entry();
            entries.visit(Entries.key(entry), Entries.value(entry));
        }
    }

    private static TreeState read(InputStream in, long length, boolean keeps, View.Visitor visitor)
            throws IOException, MalformedException {
        TreeBuilder builder = new TreeBuilder(keeps);
        RecordReader records = new RecordReader(in, length);
        while (records.next()) {
            if (!keeps && records.isHuge()) {
                records.addTo(builder, records.hashed());
            } else {
                Object entry = records.entry();
                visitor.visit(Entries.key(entry), Entries.value(entry));
                records.addTo(builder, keeps ? entry : builder.reduced(entry, Bytes.EMPTY));
            }
        }
        return builder.finish();
    }
}
