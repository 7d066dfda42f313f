package io.concordat.records.internal.legacy;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.quick.Shape;
import io.concordat.records.internal.quick.TextShape;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A string in the shortcut of release 0.8, which had no chunks. Its empty string was a new object, while Jackson's is
 * the literal. A logged command that tests {@code text == ""} must take the branch that it took then.
 */
final class NarrowText implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) {
        return ((String) value).codePoints().allMatch(Character::isBmpCodePoint)
                ? copy(TextShape.KEY.write(value, out, depth))
                : null;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException {
        return in.comesNext(TextShape.OPEN_TEXT) ? null : copy(TextShape.ANY.read(in, depth));
    }

    private static @Nullable String copy(@Nullable Object text) {
        return text == null ? null : new String((String) text);
    }
}
