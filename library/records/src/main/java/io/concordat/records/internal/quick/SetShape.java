package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A set of scalars, as a sorted list.
 *
 * @param empty makes the set that Jackson would fill, with its capacity, which decides the order of a hash table
 */
public record SetShape(ListShape list, Comparator<Object> order, Supplier<Set<Object>> empty) implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        List<Object> sorted = Sorting.withoutTies(new ArrayList<Object>((Set<?>) value), element -> element, order);
        return sorted == null ? null : list.write(sorted, out, depth, empty.get());
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        return list.read(in, depth, empty.get());
    }
}
