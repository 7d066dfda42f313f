package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import io.concordat.records.internal.cbor.RegularCbor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The types of the JDK whose values always come back unchanged. */
public enum Scalar implements Shape {
    LONG,
    INT,
    BOOLEAN,
    DOUBLE,
    STRING,
    BYTES,
    ID,
    INSTANT,
    /** Any type that has no shortcut. */
    OTHER;

    private static final int FALSE = 0xf4;
    private static final int TRUE = 0xf5;
    private static final int FLOAT_64 = 0xfb;
    private static final int UUID_BYTES = 16;
    /** Jackson writes longer text in chunks. */
    private static final int MAX_CHARS = 3_996;

    private static final Map<Class<?>, Scalar> BY_TYPE = Map.ofEntries(
            Map.entry(long.class, LONG),
            Map.entry(Long.class, LONG),
            Map.entry(int.class, INT),
            Map.entry(Integer.class, INT),
            Map.entry(boolean.class, BOOLEAN),
            Map.entry(Boolean.class, BOOLEAN),
            Map.entry(double.class, DOUBLE),
            Map.entry(Double.class, DOUBLE),
            Map.entry(String.class, STRING),
            Map.entry(Bytes.class, BYTES),
            Map.entry(UUID.class, ID),
            Map.entry(Instant.class, INSTANT));

    public static Scalar of(Class<?> type) {
        return BY_TYPE.getOrDefault(type, OTHER);
    }

    @Override
    public boolean write(Object value, ByteWriter out, int depth) {
        ByteWriter written =
                switch (this) {
                    case LONG -> writeWhole((Long) value, out);
                    case INT -> writeWhole((Integer) value, out);
                    case BOOLEAN -> out.u8((Boolean) value ? TRUE : FALSE);
                    case DOUBLE ->
                        Double.isFinite((Double) value)
                                ? out.u8(FLOAT_64).u64(Double.doubleToLongBits((Double) value))
                                : null;
                    case STRING -> writeText((String) value, out);
                    case BYTES -> CborOutput.string(out, CborInput.BYTES, (Bytes) value);
                    case ID ->
                        CborOutput.head(out, CborInput.BYTES, UUID_BYTES)
                                .u64(((UUID) value).getMostSignificantBits())
                                .u64(((UUID) value).getLeastSignificantBits());
                    case INSTANT -> writeText(((Instant) value).toString(), out);
                    case OTHER -> null;
                };
        return written != null;
    }

    private static ByteWriter writeWhole(long number, ByteWriter out) {
        return number < 0
                ? CborOutput.head(out, CborInput.NEGATIVE, ~number)
                : CborOutput.head(out, CborInput.UNSIGNED, number);
    }

    private static @Nullable ByteWriter writeText(String text, ByteWriter out) {
        if (text.length() > MAX_CHARS) {
            return null;
        }
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return null;
            }
        }
        return CborOutput.string(out, CborInput.TEXT, Bytes.utf8(text));
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException {
        int major = in.next();
        if (in.indefinite()) {
            return null;
        }
        long argument = in.argument();
        boolean whole = major <= CborInput.NEGATIVE && argument >= 0;
        long number = major == CborInput.NEGATIVE ? ~argument : argument;
        return switch (this) {
            case LONG -> whole ? number : null;
            case INT -> (whole && number == (int) number) ? (int) number : null;
            case BOOLEAN -> (in.head() == TRUE || in.head() == FALSE) ? in.head() == TRUE : null;
            case DOUBLE -> in.head() == FLOAT_64 ? Double.longBitsToDouble(argument) : null;
            case STRING -> major == CborInput.TEXT ? readText(in.content()) : null;
            // A slice would keep the whole batch in memory.
            case BYTES -> major == CborInput.BYTES ? Bytes.wrap(in.content().toArray()) : null;
            case ID -> major == CborInput.BYTES && argument == UUID_BYTES ? readId(in.content()) : null;
            case INSTANT -> major == CborInput.TEXT ? Instant.parse(in.content().toUtf8()) : null;
            case OTHER -> null;
        };
    }

    private static @Nullable String readText(Bytes content) {
        return RegularCbor.isUtf8(content) ? content.toUtf8() : null;
    }

    private static UUID readId(Bytes content) {
        ByteBuffer bits = ByteBuffer.wrap(content.toArray());
        return new UUID(bits.getLong(), bits.getLong());
    }
}
