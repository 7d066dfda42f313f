package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tries the shortcut for a whole value. After any failure Jackson does the work again, and explains it.
 *
 * @param sameContent compares a value with its copy where {@code equals} does not suffice, as with arrays
 */
public record QuickCodec(Shape shape, BiPredicate<Object, Object> sameContent) {
    private static final int SCALAR_BYTES = 9;
    private static final int RECORD_BYTES = 64;

    /** Null if the value is left to Jackson. */
    public @Nullable Bytes encode(Object value) {
        ByteWriter out = new ByteWriter(shape instanceof Scalar ? SCALAR_BYTES : RECORD_BYTES);
        try {
            // A record's constructor or accessor may change a value. Reflection does not show whether it does.
            Object copy = shape.write(value, out, 0);
            return copy != null && (value.equals(copy) || sameContent.test(value, copy)) ? out.toBytes() : null;
        } catch (ReflectiveOperationException | RuntimeException leftToJackson) {
            return null;
        }
    }

    /** Null if the bytes are left to Jackson. */
    public @Nullable Object decode(Bytes bytes) {
        return decode(new CborInput(bytes));
    }

    public @Nullable Object decode(CborInput in) {
        try {
            Object value = shape.read(in, 0);
            return in.atEnd() ? value : null;
        } catch (IOException | ReflectiveOperationException | RuntimeException leftToJackson) {
            return null;
        }
    }
}
