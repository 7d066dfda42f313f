package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A value as a short text, such as a date. {@code parse} throws if the text is left to Jackson. */
public record PrintedShape<T>(Class<T> type, Function<T, String> print, Function<String, T> parse) implements Shape {
    /** Reads only what {@code toString} gives, because Jackson has its own rules for other spellings. */
    public static <T> PrintedShape<T> strict(Class<T> type, Function<String, T> parse) {
        return new PrintedShape<>(type, Object::toString, text -> {
            T value = parse.apply(text);
            if (!value.toString().equals(text)) {
                throw new IllegalArgumentException("an unusual spelling");
            }
            return value;
        });
    }

    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) {
        String text = print.apply(type.cast(value));
        return TextShape.KEY.write(text, out, depth) == null ? null : parse.apply(text);
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException {
        String text = TextShape.KEY.read(in, depth);
        return text == null ? null : parse.apply(text);
    }
}
