package io.concordat.records.internal.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.records.internal.quick.Scalar;
import io.concordat.records.internal.quick.Shape;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;

/**
 * The shortcut of release 0.8 had few types, but took lists of any class. Jackson can give such a list other bytes: it
 * leaves out the names of sealed types in a list of lists whose class has no type parameter. So a value with such a
 * list must take the same path as it did then.
 */
public final class NarrowShortcut {
    private static final Set<Class<?>> SCALARS = Set.of(
            long.class,
            Long.class,
            int.class,
            Integer.class,
            boolean.class,
            Boolean.class,
            double.class,
            Double.class,
            Bytes.class,
            UUID.class,
            Instant.class);

    private NarrowShortcut() {}

    /** What that release had in place of {@code present}, for a type other than a list or a type of the user. */
    public static Shape of(Class<?> type, Shape present) {
        if (type == String.class) {
            return new NarrowText();
        }
        return SCALARS.contains(type) ? present : Scalar.OTHER;
    }
}
