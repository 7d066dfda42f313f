package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.answer.Cursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** An immutable ordered map: an AVL tree whose changes copy one path. Other threads can read any version. */
final class Tree<V> {
    private final @Nullable Branch<V> root;

    private record Branch<V>(Bytes key, V value, @Nullable Branch<V> left, @Nullable Branch<V> right, int height) {
        static <V> Branch<V> of(Bytes key, V value, @Nullable Branch<V> left, @Nullable Branch<V> right) {
            return new Branch<>(key, value, left, right, 1 + Math.max(heightOf(left), heightOf(right)));
        }

        static int heightOf(@Nullable Branch<?> branch) {
            return branch == null ? 0 : branch.height;
        }

        Branch<V> over(@Nullable Branch<V> newLeft, @Nullable Branch<V> newRight) {
            return of(key, value, newLeft, newRight);
        }

        Branch<V> balancedOver(@Nullable Branch<V> low, @Nullable Branch<V> high) {
            if (low != null && low.height > heightOf(high) + 1) {
                Branch<V> inner = low.right;
                return inner != null && inner.height > heightOf(low.left)
                        ? inner.over(low.over(low.left, inner.left), over(inner.right, high))
                        : low.over(low.left, over(inner, high));
            }
            if (high != null && high.height > heightOf(low) + 1) {
                Branch<V> inner = high.left;
                return inner != null && inner.height > heightOf(high.right)
                        ? inner.over(over(low, inner.left), high.over(inner.right, high.right))
                        : high.over(over(low, inner), high.right);
            }
            return over(low, high);
        }
    }

    Tree() {
        this(null);
    }

    private Tree(@Nullable Branch<V> root) {
        this.root = root;
    }

    @Nullable
    V get(Bytes key) {
        for (Branch<V> at = root; at != null; ) {
            int order = key.compareTo(at.key);
            if (order == 0) {
                return at.value;
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    Tree<V> with(Bytes key, V value) {
        return new Tree<>(with(root, key, value));
    }

    private Branch<V> with(@Nullable Branch<V> at, Bytes key, V value) {
        if (at == null) {
            // A slice would keep the value that stands behind it in memory.
            return Branch.of(key.compact(), value, null, null);
        }
        int order = key.compareTo(at.key);
        if (order == 0) {
            return Branch.of(at.key, value, at.left, at.right);
        }
        return order < 0
                ? at.balancedOver(with(at.left, key, value), at.right)
                : at.balancedOver(at.left, with(at.right, key, value));
    }

    Tree<V> without(Bytes key) {
        return new Tree<>(without(root, key));
    }

    private @Nullable Branch<V> without(@Nullable Branch<V> at, Bytes key) {
        if (at == null) {
            return null;
        }
        int order = key.compareTo(at.key);
        if (order != 0) {
            return order < 0
                    ? at.balancedOver(without(at.left, key), at.right)
                    : at.balancedOver(at.left, without(at.right, key));
        }
        Branch<V> next = at.right;
        if (next == null) {
            return at.left;
        }
        while (next.left != null) {
            next = next.left;
        }
        return next.balancedOver(at.left, without(at.right, next.key));
    }

    /** The entries of a range in order, as {@code reader} sees them. It returns null for those to leave out. */
    <R> Cursor<R> cursor(KeyRange range, BiFunction<Bytes, V, @Nullable R> reader) {
        Deque<Branch<V>> path = new ArrayDeque<>();
        for (Branch<V> at = root; at != null; ) {
            int order = at.key.compareTo(range.from());
            if (order >= 0) {
                path.push(at);
            }
            at = order < 0 ? at.right : order > 0 ? at.left : null;
        }
        Cursor<Branch<V>> branches = () -> {
            Branch<V> next = path.peek();
            if (next == null || !range.endsAfter(next.key)) {
                return null;
            }
            for (Branch<V> at = path.pop().right; at != null; at = at.left) {
                path.push(at);
            }
            return next;
        };
        return branches.map(branch -> reader.apply(branch.key, branch.value));
    }

    /** Visits the entries of a range in order. Returns false as soon as the visitor does. */
    boolean scan(KeyRange range, BiPredicate<Bytes, V> visitor) {
        return scan(root, range, visitor);
    }

    private boolean scan(@Nullable Branch<V> at, KeyRange range, BiPredicate<Bytes, V> visitor) {
        if (at == null) {
            return true;
        }
        int order = at.key.compareTo(range.from());
        boolean beforeEnd = range.endsAfter(at.key);
        return (order <= 0 || scan(at.left, range, visitor))
                && (order < 0 || !beforeEnd || visitor.test(at.key, at.value))
                && (!beforeEnd || scan(at.right, range, visitor));
    }
}
