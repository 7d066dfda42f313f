package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a copy-on-write B+tree. Its depth is bounded whatever keys clients choose. The state hash covers the shape,
 * so the widths and the way of splitting and joining are part of the format. Immutable but for the cached hash.
 */
@SuppressWarnings("ReferenceEquality") // a branch shares its first entries with the leaves
final class TreeNode {
    static final int MAX_WIDTH = 16;

    /** A node that a removal leaves narrower is joined with its neighbour. */
    private static final int MIN_WIDTH = 5;

    /** A path has four bits for the position at each level, from this bit down. So paths are ordered as keys are. */
    private static final int TOP_OF_PATH = 56;

    static final long NO_PATH = -1;

    static final TreeNode EMPTY = leaf(new Object[0]);

    /** See {@link Entries}. In a branch: the first entry below each child. */
    final Object[] entries;

    /** Null in a leaf. */
    final TreeNode @Nullable [] children;

    /** Of all entries below. */
    final long count;

    volatile byte @Nullable [] hash;

    private TreeNode(Object[] entries, TreeNode @Nullable [] children, long count) {
        this.entries = entries;
        this.children = children;
        this.count = count;
    }

    static TreeNode leaf(Object[] entries) {
        return new TreeNode(entries, null, entries.length);
    }

    static TreeNode branch(TreeNode... children) {
        Object[] firsts = new Object[children.length];
        long count = 0;
        for (int i = 0; i < children.length; i++) {
            firsts[i] = children[i].entries[0];
            count += children[i].count;
        }
        return new TreeNode(firsts, children, count);
    }

    /** The position of the last entry whose key is not above {@code key}; -1 if there is none. */
    int floor(Bytes key) {
        int low = 0;
        int high = entries.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (Entries.compare(entries[middle], key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    boolean holds(int position, Bytes key) {
        return position >= 0 && Entries.compare(entries[position], key) == 0;
    }

    @Nullable
    Object find(Bytes key) {
        TreeNode at = this;
        while (at.children != null) {
            at = at.children[Math.max(0, at.floor(key))];
        }
        int position = at.floor(key);
        return at.holds(position, key) ? at.entries[position] : null;
    }

    /** The part of a path that names a position at {@code depth}. */
    static long step(int position, int depth) {
        return (long) position << (TOP_OF_PATH - 4 * depth);
    }

    private static int position(long path, int depth) {
        return (int) (path >>> (TOP_OF_PATH - 4 * depth)) & (MAX_WIDTH - 1);
    }

    /** This node, which is at {@code depth}, with other entries of the same keys at a range of rising paths. */
    TreeNode replaced(long[] paths, Object[] others, int from, int to, int depth) {
        if (children == null) {
            Object[] now = entries.clone();
            for (int i = from; i < to; i++) {
                now[position(paths[i], depth)] = others[i];
            }
            return leaf(now);
        }
        Object[] firsts = entries;
        TreeNode[] below = children.clone();
        int next = from;
        while (next < to) {
            int first = next;
            int position = position(paths[first], depth);
            while (next < to && position(paths[next], depth) == position) {
                next++;
            }
            below[position] = children[position].replaced(paths, others, first, next, depth + 1);
            if (below[position].entries[0] != entries[position]) {
                firsts = firsts == entries ? entries.clone() : firsts;
                firsts[position] = below[position].entries[0];
            }
        }
        return new TreeNode(firsts, below, count);
    }

    /** The position of the first entry whose key is not below {@code key}; the width if there is none. */
    int ceiling(Bytes key) {
        int position = floor(key);
        return holds(position, key) ? position : position + 1;
    }

    /** How many keys are below {@code key}. */
    long rank(Bytes key) {
        if (children == null) {
            return ceiling(key);
        }
        int position = Math.max(0, floor(key));
        long below = children[position].rank(key);
        for (int i = 0; i < position; i++) {
            below += children[i].count;
        }
        return below;
    }

    /** For the top of a tree: the tree that the edits give, one after the other. */
    TreeNode edited(TreeEdits edits) {
        TreeNode top = this;
        while (!edits.isOver()) {
            top = top.changed(edits, null);
            if (top.entries.length > MAX_WIDTH) {
                top = branch(top.fitted());
            }
            while (top.children != null && top.children.length == 1) {
                top = top.children[0];
            }
        }
        return top;
    }

    /**
     * Takes the next edit, and further ones as long as the nodes above would only pass them down. So neighbouring keys
     * share the search and the copies of their path. The result may be too wide or too narrow; its parent mends that.
     *
     * @param end the first entry to the right of this node, if there is one
     */
    private TreeNode changed(TreeEdits edits, @Nullable Object end) {
        TreeNode now = this;
        do {
            now = now.changedOnce(edits, end);
        } while (now.entries.length <= MAX_WIDTH && edits.keepsAddingBefore(end));
        return now;
    }

    private TreeNode changedOnce(TreeEdits edits, @Nullable Object end) {
        int position = floor(edits.key());
        if (children == null) {
            Object entry = edits.take();
            return leaf(entry == null ? splice(entries, position, 1) : splice(entries, position + 1, 0, entry));
        }
        position = Math.max(0, position);
        TreeNode old = children[position];
        TreeNode now = old.changed(edits, position + 1 < entries.length ? entries[position + 1] : end);
        int width = now.entries.length;
        if (width == 0) {
            return children.length == 1 ? EMPTY : branch(splice(children, position, 1));
        } else if (width > MAX_WIDTH) {
            TreeNode[] halves = now.fitted();
            return new TreeNode(
                    splice(entries, position, 1, halves[0].entries[0], halves[1].entries[0]),
                    splice(children, position, 1, halves),
                    count - old.count + now.count);
        } else if (width < MIN_WIDTH && width < old.entries.length && children.length > 1) {
            TreeNode joined = position == 0 ? now.join(children[1]) : children[position - 1].join(now);
            return branch(splice(children, Math.max(0, position - 1), 2, joined.fitted()));
        }
        // The other children are not read: most of them are in no cache.
        Object first = now.entries[0];
        TreeNode[] replaced = children.clone();
        replaced[position] = now;
        return new TreeNode(
                first == entries[position] ? entries : splice(entries, position, 1, first),
                replaced,
                count - old.count + now.count);
    }

    private TreeNode join(TreeNode right) {
        return children == null || right.children == null
                ? leaf(splice(entries, entries.length, 0, right.entries))
                : branch(splice(children, children.length, 0, right.children));
    }

    /** This node, or its halves if it is too wide. */
    private TreeNode[] fitted() {
        int width = entries.length;
        return width <= MAX_WIDTH ? new TreeNode[] {this} : new TreeNode[] {part(0, width / 2), part(width / 2, width)};
    }

    private TreeNode part(int from, int to) {
        return children == null
                ? leaf(Arrays.copyOfRange(entries, from, to))
                : branch(Arrays.copyOfRange(children, from, to));
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only read
    private static <T> T[] splice(T[] old, int at, int removed, T... added) {
        T[] now = Arrays.copyOf(old, old.length - removed + added.length);
        System.arraycopy(added, 0, now, at, added.length);
        System.arraycopy(old, at + removed, now, at + added.length, old.length - at - removed);
        return now;
    }
}
