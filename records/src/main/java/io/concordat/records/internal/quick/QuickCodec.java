package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Tries the shortcut for a whole value. After any failure Jackson does the work again, and explains it. */
public record QuickCodec(Shape shape) {
    private static final int SCALAR_BYTES = 9;
    private static final int RECORD_BYTES = 64;

    /** Null if the value is left to Jackson. */
    public @Nullable Bytes encode(Object value) {
        // Only a record runs code of the user, which may change a value. Reflection does not show whether it does.
        boolean faithful = shape instanceof Scalar || shape instanceof EnumShape;
        ByteWriter out = new ByteWriter(faithful ? SCALAR_BYTES : RECORD_BYTES);
        try {
            if (!shape.write(value, out, 0)) {
                return null;
            }
            Bytes bytes = out.toBytes();
            Object copy = faithful ? value : decode(bytes);
            return copy != null && value.equals(copy) ? bytes : null;
        } catch (ReflectiveOperationException | RuntimeException leftToJackson) {
            return null;
        }
    }

    /** Null if the bytes are left to Jackson. */
    public @Nullable Object decode(Bytes bytes) {
        CborInput in = new CborInput(bytes);
        try {
            Object value = shape.read(in, 0);
            return in.atEnd() ? value : null;
        } catch (IOException | ReflectiveOperationException | RuntimeException leftToJackson) {
            return null;
        }
    }
}
