package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.BucketDigests.Digest;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A persistent AVL tree. Its depth is bounded whatever the keys, because clients choose them: a treap with priorities
 * from a public hash could be driven to a depth that overflows the stack of every replica at once.
 *
 * <p>Immutable but for the cached digest, which is a function of the content (benign race).
 */
final class TreeNode {
    /** Of the node, two {@link Bytes} and two arrays. */
    static final int ENTRY_OVERHEAD = 160;

    final Bytes key;
    final Bytes value;
    final @Nullable TreeNode left;
    final @Nullable TreeNode right;
    private final int height;

    /** Memory that this subtree is estimated to take; equal contents give equal sums. */
    private final long bytes;

    /** The sum of the checksums of this subtree's entries, so independent of its shape. */
    private final int fingerprint;

    /** The digest of the subtree as a bucket, known only where it once was a bucket's top. */
    @Nullable
    Digest digest;

    private TreeNode(Bytes key, Bytes value, int checksum, @Nullable TreeNode left, @Nullable TreeNode right) {
        this.key = key;
        this.value = value;
        this.left = left;
        this.right = right;
        this.height = 1 + Math.max(height(left), height(right));
        this.bytes = ENTRY_OVERHEAD + key.length() + value.length() + bytes(left) + bytes(right);
        this.fingerprint = checksum + fingerprint(left) + fingerprint(right);
    }

    /** Members compare it, so it must not change. A CRC is linear: unmixed, swapped values could cancel out. */
    private static int checksum(Bytes key, Bytes value) {
        CRC32C crc = new CRC32C();
        crc.update(key.backingArray(), key.backingOffset(), key.length());
        crc.update(value.backingArray(), value.backingOffset(), value.length());
        return (int) SeededRandom.mix(((long) key.length() << 32) | crc.getValue());
    }

    static int fingerprint(@Nullable TreeNode node) {
        return node == null ? 0 : node.fingerprint;
    }

    static @Nullable Bytes get(@Nullable TreeNode top, Bytes key) {
        TreeNode at = top;
        while (at != null) {
            int order = key.compareTo(at.key);
            if (order == 0) {
                return at.value;
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    /** The same object when nothing changes, so that digests survive. */
    static TreeNode put(@Nullable TreeNode at, Bytes key, Bytes value) {
        if (at == null) {
            return new TreeNode(key.compact(), value.compact(), checksum(key, value), null, null);
        }
        int order = key.compareTo(at.key);
        if (order == 0) {
            return at.value.equals(value)
                    ? at
                    : new TreeNode(at.key, value.compact(), checksum(key, value), at.left, at.right);
        }
        if (order < 0) {
            TreeNode left = put(at.left, key, value);
            return left == at.left ? at : balanced(at, left, at.right);
        }
        TreeNode right = put(at.right, key, value);
        return right == at.right ? at : balanced(at, at.left, right);
    }

    /** The same object when the key is absent. */
    static @Nullable TreeNode remove(@Nullable TreeNode at, Bytes key) {
        if (at == null) {
            return null;
        }
        int order = key.compareTo(at.key);
        if (order < 0) {
            TreeNode left = remove(at.left, key);
            return left == at.left ? at : balanced(at, left, at.right);
        }
        if (order > 0) {
            TreeNode right = remove(at.right, key);
            return right == at.right ? at : balanced(at, at.left, right);
        }
        if (at.left == null) {
            return at.right;
        }
        if (at.right == null) {
            return at.left;
        }
        TreeNode next = first(at.right);
        return balanced(next, at.left, remove(at.right, next.key));
    }

    private static TreeNode first(TreeNode top) {
        TreeNode at = top;
        while (at.left != null) {
            at = at.left;
        }
        return at;
    }

    private static TreeNode balanced(TreeNode entry, @Nullable TreeNode left, @Nullable TreeNode right) {
        int lean = height(left) - height(right);
        if (lean > 1 && left != null) {
            TreeNode inner = left.right;
            if (inner == null || height(left.left) >= height(inner)) {
                return of(left, left.left, of(entry, inner, right));
            }
            return of(inner, of(left, left.left, inner.left), of(entry, inner.right, right));
        }
        if (lean < -1 && right != null) {
            TreeNode inner = right.left;
            if (inner == null || height(right.right) >= height(inner)) {
                return of(right, of(entry, left, inner), right.right);
            }
            return of(inner, of(entry, left, inner.left), of(right, inner.right, right.right));
        }
        return of(entry, left, right);
    }

    private static TreeNode of(TreeNode entry, @Nullable TreeNode left, @Nullable TreeNode right) {
        int checksum = entry.fingerprint - fingerprint(entry.left) - fingerprint(entry.right);
        return new TreeNode(entry.key, entry.value, checksum, left, right);
    }

    static long bytes(@Nullable TreeNode node) {
        return node == null ? 0 : node.bytes;
    }

    static int height(@Nullable TreeNode node) {
        return node == null ? 0 : node.height;
    }

    /**
     * The middle level: 32 buckets. Written only by the state that owns it; once frozen, not at all (but for the cached
     * digest).
     */
    static final class Page {
        static final int WIDTH = 32;

        final @Nullable TreeNode[] buckets;

        /**
         * Compared by identity with the writer's current token: any other means that a frozen view shares this page.
         */
        final Object owner;

        @Nullable
        Digest digest;

        Page(Object owner) {
            this(owner, new TreeNode[WIDTH]);
        }

        private Page(Object owner, @Nullable TreeNode[] buckets) {
            this.owner = owner;
            this.buckets = buckets;
        }

        Page copyFor(Object newOwner) {
            return new Page(newOwner, buckets.clone());
        }
    }
}
