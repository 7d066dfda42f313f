package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/** Compares two versions of a tree. It skips shared subtrees, so the cost follows the changes. */
@SuppressWarnings("ReferenceEquality") // only the same object is shared
final class TreeDifference {
    /** A node with its arrays and its hash, by estimate. */
    static final int NODE_BYTES = 160;

    private TreeDifference() {}

    /** The heap that the old tree keeps alive. */
    static long bytesOnlyIn(TreeNode old, TreeNode later) {
        // The subtrees and entries that are still to be compared, in the order of their keys.
        Deque<Object> ofOld = new ArrayDeque<>();
        Deque<Object> ofLater = new ArrayDeque<>();
        pushParts(old, ofOld);
        pushParts(later, ofLater);
        long bytes = 0;
        while (!ofOld.isEmpty()) {
            if (ofOld.peek() == ofLater.peek()) {
                ofOld.pop();
                ofLater.pop();
            } else if (!ofLater.isEmpty() && precedes(ofLater.element(), ofOld.element())) {
                pushParts(ofLater.pop(), ofLater);
            } else {
                Object unshared = ofOld.pop();
                bytes += unshared instanceof TreeNode ? NODE_BYTES : Entries.heapBytes(unshared);
                pushParts(unshared, ofOld);
            }
        }
        return bytes;
    }

    /** Visits the keys whose values differ, or that only one tree has. Returns false as soon as the visitor does. */
    static boolean forEachKey(TreeNode old, TreeNode later, Predicate<Bytes> visitor) {
        Deque<Object> ofOld = new ArrayDeque<>();
        Deque<Object> ofLater = new ArrayDeque<>();
        pushParts(old, ofOld);
        pushParts(later, ofLater);
        while (!ofOld.isEmpty() || !ofLater.isEmpty()) {
            Object oldItem = ofOld.peek();
            Object laterItem = ofLater.peek();
            if (oldItem == laterItem
                    || (oldItem != null && laterItem != null && areEntriesOfOneKey(oldItem, laterItem))) {
                Object before = ofOld.pop();
                Object after = ofLater.pop();
                if (before != after
                        && !Entries.hasValue(before, Entries.value(after))
                        && !visitor.test(Entries.key(after))) {
                    return false;
                }
                continue;
            }
            Deque<Object> first =
                    oldItem == null || (laterItem != null && precedes(laterItem, oldItem)) ? ofLater : ofOld;
            Object item = first.pop();
            if (item instanceof TreeNode) {
                pushParts(item, first);
            } else if (!visitor.test(Entries.key(item))) {
                return false;
            }
        }
        return true;
    }

    private static boolean areEntriesOfOneKey(Object one, Object other) {
        return !(one instanceof TreeNode)
                && !(other instanceof TreeNode)
                && Entries.compare(one, Entries.key(other)) == 0;
    }

    private static void pushParts(Object item, Deque<Object> stack) {
        if (item instanceof TreeNode node) {
            Object[] parts = node instanceof TreeBranch branch ? branch.children : ((TreeLeaf) node).entries;
            for (int i = parts.length - 1; i >= 0; i--) {
                stack.push(parts[i]);
            }
        }
    }

    /**
     * Whether {@code one} comes first. If both have the same first key, the higher item does, because it may contain
     * the other.
     */
    private static boolean precedes(Object one, Object other) {
        int order = Entries.compare(firstEntry(one), Entries.key(firstEntry(other)));
        return order == 0 ? height(one) > height(other) : order < 0;
    }

    private static Object firstEntry(Object item) {
        return item instanceof TreeNode node ? node.first() : item;
    }

    private static int height(Object item) {
        return item instanceof TreeBranch branch ? 1 + height(branch.children[0]) : item instanceof TreeLeaf ? 1 : 0;
    }
}
