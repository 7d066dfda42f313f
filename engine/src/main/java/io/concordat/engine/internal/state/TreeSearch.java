package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds keys in one tree. The keys of an import are neighbours, so it tries the last leaf first. Not thread-safe. */
final class TreeSearch {
    private final TreeNode top;
    private TreeNode leaf = TreeNode.EMPTY;

    /** The first entry to the right of the leaf, if there is one. */
    private @Nullable Object end;

    private long pathOfLeaf;
    private int depth;
    private int position;

    TreeSearch(TreeNode top) {
        this.top = top;
    }

    /** The entry of {@code key}, or null. */
    @Nullable
    Object find(Bytes key) {
        if (leaf.count == 0
                || Entries.compare(leaf.entries[0], key) > 0
                || (end != null && Entries.compare(end, key) <= 0)) {
            descend(key);
        }
        position = leaf.floor(key);
        return leaf.holds(position, key) ? leaf.entries[position] : null;
    }

    /** Of the entry that was found last. */
    long path() {
        return pathOfLeaf | TreeNode.step(position, depth);
    }

    private void descend(Bytes key) {
        TreeNode at = top;
        Object right = null;
        long path = 0;
        int level = 0;
        while (at.children != null) {
            int child = Math.max(0, at.floor(key));
            path |= TreeNode.step(child, level++);
            right = child + 1 < at.entries.length ? at.entries[child + 1] : right;
            at = at.children[child];
        }
        // The fields change together, because a caller may catch an Error and continue.
        leaf = at;
        end = right;
        pathOfLeaf = path;
        depth = level;
    }
}
