package io.concordat.engine.internal.state;

import java.util.ArrayDeque;
import java.util.Deque;

/** Measures the heap that an old tree keeps alive. It skips shared subtrees, so the cost follows the changes. */
@SuppressWarnings("ReferenceEquality") // only the same object is shared
final class TreeDifference {
    /** A node with its arrays and its hash, by estimate. */
    static final int NODE_BYTES = 160;

    private TreeDifference() {}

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

    private static void pushParts(Object item, Deque<Object> stack) {
        if (item instanceof TreeNode node) {
            Object[] parts = node instanceof TreeBranch branch ? branch.children : ((TreeLeaf) node).entries;
            for (int i = parts.length - 1; i >= 0; i--) {
                stack.push(parts[i]);
            }
        }
    }

    /** Of two items with the same first key, the higher one may contain the other. */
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
