package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.Arrays;

/**
 * A node that holds other nodes. In a large tree, each pointer that a search follows misses the processor's cache. So a
 * branch has a summary of each child, and a search seldom reads a child that it does not enter.
 *
 * <p>For example, children that begin with {@code user/1041}, {@code user/1077} and {@code user/1203} share 6 bytes,
 * and their heads are {@code 041}, {@code 077} and {@code 203}, filled up with zeros.
 */
@SuppressWarnings("ReferenceEquality") // the same entry has the same key
final class TreeBranch extends TreeNode {
    /** A state of the largest limit has fewer than 2^30 entries. */
    private static final long COUNT = 0xffff_ffffL;

    private static final long HEAD = ~COUNT;

    // Only the edit that creates a branch writes these fields, before any tree has the branch.
    TreeNode[] children;

    /**
     * For each child, its head and its running count. The head is the four bytes of its first key that follow the
     * {@link #shared} ones. The count is that of the entries below this child and all earlier ones.
     */
    private long[] summaries;

    private Object first;

    /** How many leading bytes are equal in the first keys of all children. */
    private int shared;

    TreeBranch(TreeNode... children) {
        this.children = children;
        this.summaries = new long[children.length];
        this.first = children[0].first();
        count(0, children.length);
        readHeads(0, children.length);
    }

    private TreeBranch(TreeBranch original) {
        this.children = original.children.clone();
        this.summaries = original.summaries;
        this.first = original.first;
        this.shared = original.shared;
    }

    @Override
    int width() {
        return children.length;
    }

    @Override
    long count() {
        return countBefore(summaries.length);
    }

    long countBefore(int position) {
        return position == 0 ? 0 : summaries[position - 1] & COUNT;
    }

    @Override
    Object first() {
        return first;
    }

    /** The position of the last child whose first key is not above {@code key}; 0 if there is none. */
    int childFor(Bytes key) {
        int order = Entries.comparePrefix(first, shared, key);
        if (order != 0) {
            return order > 0 ? 0 : summaries.length - 1;
        }
        long head = Entries.word(key, shared) >>> Integer.SIZE;
        int low = 1;
        int high = summaries.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long own = summaries[middle] >>> Integer.SIZE;
            if (own < head || (own == head && Entries.compare(children[middle].first(), key) <= 0)) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    @Override
    long rank(Bytes key) {
        int position = childFor(key);
        return countBefore(position) + children[position].rank(key);
    }

    @Override
    TreeNode changed(TreeEdits edits, long start) {
        TreeBranch copy = new TreeBranch(this);
        do {
            copy.take(edits, start, summaries);
        } while (takesNext(edits, copy.width(), start, copy.count()));
        return copy.width() == 0 ? TreeLeaf.EMPTY : copy;
    }

    /** @param borrowed the summaries of the original, which a copy shares as long as edits only replace values */
    private void take(TreeEdits edits, long start, long[] borrowed) {
        int position = 0;
        for (long target = edits.target() - start; (summaries[position] & COUNT) <= target; ) {
            position++;
        }
        TreeNode old = children[position];
        TreeNode now = old.changed(edits, start + countBefore(position));
        int width = now.width();
        if (width == 0) {
            replace(position, 1);
        } else if (width < MIN_WIDTH && width < old.width() && children.length > 1) {
            TreeNode joined = position == 0 ? now.join(children[1]) : children[--position].join(now);
            replace(position, 2, joined.fitted());
        } else if (width > MAX_WIDTH) {
            replace(position, 1, now.fitted());
        } else {
            children[position] = now;
            if (now.count() != old.count() || now.first() != old.first()) {
                summaries = summaries == borrowed ? borrowed.clone() : summaries;
                shiftCounts(position, now.count() - old.count());
            }
            if (now.first() != old.first()) {
                readHeads(position, position + 1);
            }
        }
    }

    private void replace(int position, int removed, TreeNode... added) {
        long before = countBefore(position + removed);
        int end = position + added.length;
        children = splice(children, position, removed, added);
        long[] old = summaries;
        summaries = Arrays.copyOf(old, children.length);
        System.arraycopy(old, position + removed, summaries, end, children.length - end);
        count(position, end);
        shiftCounts(end, countBefore(end) - before);
        if (children.length > 0) {
            readHeads(position, end);
        }
    }

    private void count(int from, int to) {
        for (int i = from; i < to; i++) {
            summaries[i] = countBefore(i) + children[i].count();
        }
    }

    private void shiftCounts(int from, long growth) {
        for (int i = from; i < summaries.length; i++) {
            summaries[i] += growth;
        }
    }

    /** The children between these positions are new. Only those at the edges can change the shared bytes. */
    private void readHeads(int from, int to) {
        int before = shared;
        if (from == 0 || to == children.length) {
            first = children[0].first();
            shared = Entries.sharedBytes(first, children[children.length - 1].first());
        }
        for (int i = shared == before ? from : 0; i < (shared == before ? to : children.length); i++) {
            summaries[i] = (Entries.word(Entries.key(children[i].first()), shared) & HEAD) | (summaries[i] & COUNT);
        }
    }

    @Override
    TreeNode join(TreeNode right) {
        return new TreeBranch(splice(children, children.length, 0, ((TreeBranch) right).children));
    }

    @Override
    TreeNode part(int from, int to) {
        return new TreeBranch(Arrays.copyOfRange(children, from, to));
    }
}
