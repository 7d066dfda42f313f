package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Big numbers that are well within the codec's limits, which Jackson enforces for the others. */
public enum BigNumberShape implements Shape {
    /** A tag for the sign, and the magnitude. */
    INTEGER {
        @Override
        public @Nullable Object write(Object value, ByteWriter out, int depth) {
            BigInteger number = (BigInteger) value;
            boolean negative = number.signum() < 0;
            Bytes magnitude = Bytes.wrap(number.abs().toByteArray());
            CborOutput.string(out.u8(negative ? NEGATIVE : POSITIVE), CborInput.BYTES, magnitude);
            return value.getClass() == BigInteger.class ? integer(negative, magnitude) : null;
        }

        @Override
        public @Nullable Object read(CborInput in, int depth) throws IOException {
            boolean negative = in.skip(NEGATIVE);
            return (negative || in.skip(POSITIVE)) && in.next() == CborInput.BYTES
                    ? integer(negative, in.content())
                    : null;
        }
    },

    /** A tag, and {@code [exponent, digits]}. */
    DECIMAL {
        @Override
        public @Nullable Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
            BigDecimal number = (BigDecimal) value;
            if (value.getClass() != BigDecimal.class || !isUsual(number.scale())) {
                return null;
            }
            CborOutput.whole(out.u8(FRACTION).u8(PAIR), -number.scale());
            BigInteger digits = number.unscaledValue();
            if (digits.bitLength() >= Long.SIZE) {
                return INTEGER.write(digits, out, depth) instanceof BigInteger copy
                        ? new BigDecimal(copy, number.scale())
                        : null;
            }
            long small = digits.longValue();
            if (small == (int) small) {
                CborOutput.whole(out, small);
            } else {
                // Jackson takes eight bytes here, even where four would do.
                out.u8(small < 0 ? NEGATIVE_64 : UNSIGNED_64).u64(small < 0 ? ~small : small);
            }
            return BigDecimal.valueOf(small, number.scale());
        }

        @Override
        public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
            if (!(in.skip(FRACTION)
                    && in.skip(PAIR)
                    && Scalar.INT.read(in, depth) instanceof Integer exponent
                    && isUsual(exponent))) {
                return null;
            } else if (in.comesNext(POSITIVE) || in.comesNext(NEGATIVE)) {
                return INTEGER.read(in, depth) instanceof BigInteger digits ? new BigDecimal(digits, -exponent) : null;
            } else {
                return Scalar.LONG.read(in, depth) instanceof Long digits
                        ? BigDecimal.valueOf(digits, -exponent)
                        : null;
            }
        }
    };

    private static final int UNSIGNED_64 = 0x1b;
    private static final int NEGATIVE_64 = 0x3b;
    private static final int PAIR = 0x82;
    private static final int POSITIVE = 0xc2;
    private static final int NEGATIVE = 0xc3;
    private static final int FRACTION = 0xc4;
    private static final int MAX_BYTES = 100;
    private static final int MAX_SCALE = 200;

    private static boolean isUsual(int scale) {
        return scale >= -MAX_SCALE && scale <= MAX_SCALE;
    }

    private static @Nullable BigInteger integer(boolean negative, Bytes magnitude) {
        return magnitude.isEmpty() || magnitude.length() > MAX_BYTES || magnitude.get(0) < 0
                ? null
                : new BigInteger(negative ? -1 : 1, magnitude.toArray());
    }
}
