package io.concordat.etcd.internal.answer;

import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A sequence that computes each element when it is asked for. Unlike a stream's iterator, it never reads ahead. */
@FunctionalInterface
public interface Cursor<T> {
    /** Null at the end. */
    @Nullable
    T next();

    static <T> Cursor<T> of(Iterable<? extends T> elements) {
        Iterator<? extends T> rest = elements.iterator();
        return () -> rest.hasNext() ? rest.next() : null;
    }

    /** Leaves out the elements for which {@code function} returns null. */
    default <R> Cursor<R> map(Function<? super T, ? extends @Nullable R> function) {
        return () -> {
            for (T element = next(); element != null; element = next()) {
                R result = function.apply(element);
                if (result != null) {
                    return result;
                }
            }
            return null;
        };
    }

    default Cursor<T> limit(long most) {
        long[] left = {most};
        return () -> left[0]-- > 0 ? next() : null;
    }

    default void forEach(Consumer<? super T> visitor) {
        for (T element = next(); element != null; element = next()) {
            visitor.accept(element);
        }
    }

    default long count() {
        long count = 0;
        while (next() != null) {
            count++;
        }
        return count;
    }
}
