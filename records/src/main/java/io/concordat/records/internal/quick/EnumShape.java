package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A constant as its name. */
public record EnumShape(Map<String, Object> constants) implements Shape {
    @Override
    public boolean write(Object value, ByteWriter out, int depth) {
        String name = ((Enum<?>) value).name();
        return value.equals(constants.get(name)) && Scalar.STRING.write(name, out, depth);
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException {
        return Scalar.STRING.read(in, depth) instanceof String name ? constants.get(name) : null;
    }
}
