package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The types whose values are one head, or one string of bytes. */
public enum Scalar implements Shape {
    LONG,
    INT,
    SHORT,
    BYTE,
    BOOLEAN,
    DOUBLE,
    FLOAT,
    BYTES,
    BYTE_ARRAY,
    ID,
    /** Any type that has no shortcut. */
    OTHER;

    private static final int FALSE = 0xf4;
    private static final int TRUE = 0xf5;
    private static final int FLOAT_32 = 0xfa;
    private static final int FLOAT_64 = 0xfb;
    private static final int UUID_BYTES = 16;

    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) {
        return switch (this) {
            case LONG -> writeWhole((Long) value, out);
            case INT -> (int) writeWhole((Integer) value, out);
            case SHORT -> (short) writeWhole((Short) value, out);
            case BYTE -> (byte) writeWhole((Byte) value, out);
            case BOOLEAN -> {
                boolean flag = (Boolean) value;
                out.u8(flag ? TRUE : FALSE);
                yield flag;
            }
            case DOUBLE -> {
                double number = (Double) value;
                out.u8(FLOAT_64).u64(Double.doubleToLongBits(number));
                yield Double.isFinite(number) ? number : null;
            }
            case FLOAT -> {
                float number = (Float) value;
                out.u8(FLOAT_32).u32(Float.floatToIntBits(number));
                yield Float.isFinite(number) ? number : null;
            }
            case BYTES -> Bytes.wrap(writeBytes((Bytes) value, out));
            case BYTE_ARRAY -> writeBytes(Bytes.wrap((byte[]) value), out);
            case ID -> {
                long high = ((UUID) value).getMostSignificantBits();
                long low = ((UUID) value).getLeastSignificantBits();
                CborOutput.head(out, CborInput.BYTES, UUID_BYTES).u64(high).u64(low);
                yield new UUID(high, low);
            }
            case OTHER -> null;
        };
    }

    private static long writeWhole(long number, ByteWriter out) {
        CborOutput.whole(out, number);
        return number;
    }

    private static byte[] writeBytes(Bytes content, ByteWriter out) {
        CborOutput.string(CborOutput.withRoom(out, content.length()), CborInput.BYTES, content);
        return content.toArray();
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
            case SHORT -> (whole && number == (short) number) ? (short) number : null;
            case BYTE -> (whole && number == (byte) number) ? (byte) number : null;
            case BOOLEAN -> (in.head() == TRUE || in.head() == FALSE) ? in.head() == TRUE : null;
            case DOUBLE -> in.head() == FLOAT_64 ? Double.longBitsToDouble(argument) : null;
            case FLOAT -> in.head() == FLOAT_32 ? Float.intBitsToFloat((int) argument) : null;
            // A slice would keep the whole batch in memory.
            case BYTES -> major == CborInput.BYTES ? Bytes.wrap(in.content().toArray()) : null;
            case BYTE_ARRAY -> major == CborInput.BYTES ? in.content().toArray() : null;
            case ID -> major == CborInput.BYTES && argument == UUID_BYTES ? readId(in.content()) : null;
            case OTHER -> null;
        };
    }

    private static UUID readId(Bytes content) {
        return new UUID(content.u64(0), content.u64(Long.BYTES));
    }
}
