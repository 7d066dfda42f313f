package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A constant as its name. */
public record EnumShape(Map<String, Object> constants) implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) {
        String name = ((Enum<?>) value).name();
        return value.equals(constants.get(name)) && TextShape.ANY.write(name, out, depth) != null ? value : null;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException {
        String name = TextShape.ANY.read(in, depth);
        return name == null ? null : constants.get(name);
    }
}
