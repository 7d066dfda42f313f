package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An optional of any kind, as a list of at most one value. */
public record OptionalShape(
        ListShape list, Object empty, Function<Object, Object> present, Function<Object, List<?>> content)
        implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        return value.getClass() == empty.getClass() ? of(list.write(content.apply(value), out, depth)) : null;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        return of(list.read(in, depth));
    }

    private @Nullable Object of(@Nullable List<Object> values) {
        if (values == null || values.size() > 1) {
            return null;
        }
        return values.isEmpty() ? empty : present.apply(values.get(0));
    }
}
