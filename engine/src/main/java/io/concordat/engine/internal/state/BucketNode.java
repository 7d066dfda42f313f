package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.BucketDigests.Digest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One bucket of a {@link BucketState}: a persistent AVL tree. Its depth is bounded whatever the keys, because clients
 * choose them: a treap with priorities from a public hash could be driven to a depth that overflows the stack of every
 * replica at once.
 *
 * <p>Immutable but for the cached digest, which is a function of the content (benign race).
 */
public final class BucketNode {
    final Bytes key;
    final Bytes value;
    final @Nullable BucketNode left;
    final @Nullable BucketNode right;
    private final int height;

    /** Memory that this subtree is estimated to take; equal contents give equal sums. */
    private final long bytes;

    /** The sum of the checksums of this subtree's entries, so independent of its shape. */
    private final int fingerprint;

    /** The digest of the subtree as a bucket, known only where it once was a bucket's top. */
    @Nullable
    Digest digest;

    private BucketNode(Bytes key, Bytes value, int checksum, @Nullable BucketNode left, @Nullable BucketNode right) {
        this.key = key;
        this.value = value;
        this.left = left;
        this.right = right;
        this.height = 1 + Math.max(height(left), height(right));
        this.bytes = FrozenState.ENTRY_OVERHEAD + key.length() + value.length() + bytes(left) + bytes(right);
        this.fingerprint = checksum + fingerprint(left) + fingerprint(right);
    }

    /** A stub with the sums and the digest of a bucket that has been hashed, but without its entries. */
    BucketNode(BucketNode top) {
        this.key = Bytes.EMPTY;
        this.value = Bytes.EMPTY;
        this.left = null;
        this.right = null;
        this.height = 1;
        this.bytes = top.bytes;
        this.fingerprint = top.fingerprint;
        this.digest = Objects.requireNonNull(top.digest);
    }

    static int fingerprint(@Nullable BucketNode node) {
        return node == null ? 0 : node.fingerprint;
    }

    /** The heap below {@code old} that the bucket {@code later} does not share. */
    @SuppressWarnings("ReferenceEquality")
    static long bytesOnlyIn(@Nullable BucketNode old, @Nullable BucketNode later) {
        BucketNode now = old == null ? null : find(later, old.key);
        if (old == null || old == now) {
            return 0;
        }
        long replaced = now != null && now.value == old.value ? 0 : (long) old.key.length() + old.value.length();
        return FrozenState.ENTRY_OVERHEAD + replaced + bytesOnlyIn(old.left, later) + bytesOnlyIn(old.right, later);
    }

    static @Nullable Bytes get(@Nullable BucketNode top, Bytes key) {
        BucketNode found = find(top, key);
        return found == null ? null : found.value;
    }

    private static @Nullable BucketNode find(@Nullable BucketNode top, Bytes key) {
        BucketNode at = top;
        while (at != null) {
            int order = key.compareTo(at.key);
            if (order == 0) {
                return at;
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    /** The same object when nothing changes, so that digests survive. */
    public static BucketNode put(@Nullable BucketNode at, Bytes key, Bytes value) {
        if (at == null) {
            return new BucketNode(key.compact(), value.compact(), CrcFingerprints.RULE.ofEntry(key, value), null, null);
        }
        int order = key.compareTo(at.key);
        if (order == 0) {
            return at.value.equals(value)
                    ? at
                    : new BucketNode(
                            at.key, value.compact(), CrcFingerprints.RULE.ofEntry(key, value), at.left, at.right);
        }
        if (order < 0) {
            BucketNode left = put(at.left, key, value);
            return left == at.left ? at : balanced(at, left, at.right);
        }
        BucketNode right = put(at.right, key, value);
        return right == at.right ? at : balanced(at, at.left, right);
    }

    /** The same object when the key is absent. */
    public static @Nullable BucketNode remove(@Nullable BucketNode at, Bytes key) {
        if (at == null) {
            return null;
        }
        int order = key.compareTo(at.key);
        if (order < 0) {
            BucketNode left = remove(at.left, key);
            return left == at.left ? at : balanced(at, left, at.right);
        }
        if (order > 0) {
            BucketNode right = remove(at.right, key);
            return right == at.right ? at : balanced(at, at.left, right);
        }
        if (at.left == null) {
            return at.right;
        }
        if (at.right == null) {
            return at.left;
        }
        BucketNode next = first(at.right);
        return balanced(next, at.left, remove(at.right, next.key));
    }

    private static BucketNode first(BucketNode top) {
        BucketNode at = top;
        while (at.left != null) {
            at = at.left;
        }
        return at;
    }

    private static BucketNode balanced(BucketNode entry, @Nullable BucketNode left, @Nullable BucketNode right) {
        int lean = height(left) - height(right);
        if (lean > 1 && left != null) {
            BucketNode inner = left.right;
            if (inner == null || height(left.left) >= height(inner)) {
                return of(left, left.left, of(entry, inner, right));
            }
            return of(inner, of(left, left.left, inner.left), of(entry, inner.right, right));
        }
        if (lean < -1 && right != null) {
            BucketNode inner = right.left;
            if (inner == null || height(right.right) >= height(inner)) {
                return of(right, of(entry, left, inner), right.right);
            }
            return of(inner, of(entry, left, inner.left), of(right, inner.right, right.right));
        }
        return of(entry, left, right);
    }

    private static BucketNode of(BucketNode entry, @Nullable BucketNode left, @Nullable BucketNode right) {
        int checksum = entry.fingerprint - fingerprint(entry.left) - fingerprint(entry.right);
        return new BucketNode(entry.key, entry.value, checksum, left, right);
    }

    static long bytes(@Nullable BucketNode node) {
        return node == null ? 0 : node.bytes;
    }

    public static int height(@Nullable BucketNode node) {
        return node == null ? 0 : node.height;
    }

    /** The middle level: 32 buckets. Immutable but for the cached digest. */
    static final class Page {
        static final int WIDTH = 32;

        final @Nullable BucketNode[] buckets;

        @Nullable
        Digest digest;

        Page(@Nullable BucketNode[] buckets) {
            this.buckets = buckets;
        }
    }
}
