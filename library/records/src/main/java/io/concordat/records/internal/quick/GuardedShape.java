package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A shape that writes only some of its values. */
public record GuardedShape(Shape shape, Predicate<Object> writes) implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        return writes.test(value) ? shape.write(value, out, depth) : null;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        return shape.read(in, depth);
    }
}
