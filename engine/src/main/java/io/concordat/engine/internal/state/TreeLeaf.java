package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.Arrays;

/** A node that holds entries, in the order of their keys. */
final class TreeLeaf extends TreeNode {
    static final TreeLeaf EMPTY = new TreeLeaf(new Object[0]);

    /** See {@link Entries}. */
    final Object[] entries;

    TreeLeaf(Object[] entries) {
        this.entries = entries;
    }

    @Override
    int width() {
        return entries.length;
    }

    @Override
    long count() {
        return entries.length;
    }

    @Override
    Object first() {
        return entries[0];
    }

    /** The position of {@code key}; if it is absent, the complement of the position that it would get. */
    int search(Bytes key) {
        int low = 0;
        int high = entries.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Entries.compare(entries[middle], key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    @Override
    long rank(Bytes key) {
        int position = search(key);
        return position < 0 ? ~position : position;
    }

    @Override
    TreeNode changed(TreeEdits edits, long start) {
        Object[] now = edits.takeInto(entries, true, start);
        while (takesNext(edits, now.length, start, now.length)) {
            now = edits.takeInto(now, false, start);
        }
        return new TreeLeaf(now);
    }

    @Override
    TreeNode join(TreeNode right) {
        return new TreeLeaf(splice(entries, entries.length, 0, ((TreeLeaf) right).entries));
    }

    @Override
    TreeNode part(int from, int to) {
        return new TreeLeaf(Arrays.copyOfRange(entries, from, to));
    }
}
