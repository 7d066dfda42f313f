package io.concordat.engine.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.BucketDigests.StateDigest;
import io.concordat.engine.internal.state.TreeNode.Page;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The state as it stood at one moment. Immutable; thread-safe. */
public final class FrozenState implements View {
    private final Page[] pages;
    private @Nullable Hash root;

    FrozenState(Page[] pages) {
        this.pages = pages;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        int bucket = StateDigest.bucket(key);
        return TreeNode.get(pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH], key);
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        MergedScan.run(pages, prefix, from, visitor);
    }

    /** Hashes what no earlier root has hashed; may take long after many changes, so not for an event loop. */
    public Hash root() {
        Hash known = root;
        if (known == null) {
            known = StateDigest.root(pages);
            root = known;
        }
        return known;
    }

    /** How many bytes of keyed sections a snapshot of this has; costs what {@link #root} costs, or nothing after it. */
    public long bytes() {
        return StateDigest.bytes(pages);
    }

    /** Memory that all entries are estimated to take. */
    public long heapBytes() {
        long sum = 0;
        for (Page page : pages) {
            for (TreeNode bucket : page.buckets) {
                sum += TreeNode.bytes(bucket);
            }
        }
        return sum;
    }

    /** The digests of all buckets; costs what {@link #root} costs. */
    public BucketDigests buckets() {
        return StateDigest.buckets(pages);
    }

    /** Visits the entries of one bucket, in the order of their keys. */
    public void bucket(int bucket, Visitor visitor) {
        visit(pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH], visitor);
    }

    @Nullable
    TreeNode top(int bucket) {
        return pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH];
    }

    private static boolean visit(@Nullable TreeNode node, Visitor visitor) {
        return node == null
                || (visit(node.left, visitor) && visitor.visit(node.key, node.value) && visit(node.right, visitor));
    }

    /** Buckets are ordered each by itself; this merges them. Works on the trees as they stood when it began. */
    static final class MergedScan {
        private MergedScan() {}

        static void run(Page[] pages, Bytes prefix, Bytes from, View.Visitor visitor) {
            Bytes start = from.compareTo(prefix) > 0 ? from : prefix;
            PriorityQueue<Cursor> heads = new PriorityQueue<>(Comparator.comparing(Cursor::key));
            for (Page page : pages) {
                for (TreeNode top : page.buckets) {
                    // Most buckets hold nothing of a narrow prefix: they cost a descent, not a cursor.
                    Bytes first = ceiling(top, start);
                    if (top != null && first != null && startsWith(first, prefix)) {
                        heads.add(Cursor.at(top, start));
                    }
                }
            }
            for (Cursor head = heads.poll(); head != null; head = heads.poll()) {
                if (!visitor.visit(head.key(), head.value())) {
                    return;
                }
                if (head.advance() && startsWith(head.key(), prefix)) {
                    heads.add(head);
                }
            }
        }

        /** The smallest key that is not below {@code start}. */
        private static @Nullable Bytes ceiling(@Nullable TreeNode top, Bytes start) {
            Bytes found = null;
            TreeNode at = top;
            while (at != null) {
                if (at.key.compareTo(start) >= 0) {
                    found = at.key;
                    at = at.left;
                } else {
                    at = at.right;
                }
            }
            return found;
        }

        private static boolean startsWith(Bytes key, Bytes prefix) {
            int at = key.backingOffset();
            int other = prefix.backingOffset();
            return key.length() >= prefix.length()
                    && Arrays.equals(
                            key.backingArray(),
                            at,
                            at + prefix.length(),
                            prefix.backingArray(),
                            other,
                            other + prefix.length());
        }

        /** In-order position in one tree; the stack holds the nodes still to be visited, the nearest on top. */
        private static final class Cursor {
            private final Deque<TreeNode> stack = new ArrayDeque<>();

            /** Some key of {@code top} must not be below {@code start}. */
            static Cursor at(TreeNode top, Bytes start) {
                Cursor cursor = new Cursor();
                TreeNode at = top;
                while (at != null) {
                    if (at.key.compareTo(start) >= 0) {
                        cursor.stack.push(at);
                        at = at.left;
                    } else {
                        at = at.right;
                    }
                }
                return cursor;
            }

            Bytes key() {
                return stack.getFirst().key;
            }

            Bytes value() {
                return stack.getFirst().value;
            }

            boolean advance() {
                TreeNode at = stack.pop().right;
                while (at != null) {
                    stack.push(at);
                    at = at.left;
                }
                return !stack.isEmpty();
            }
        }
    }
}
