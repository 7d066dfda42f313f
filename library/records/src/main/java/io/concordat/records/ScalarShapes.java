package io.concordat.records;

import io.concordat.bytes.Bytes;
import io.concordat.records.internal.quick.BigNumberShape;
import io.concordat.records.internal.quick.CasesShape;
import io.concordat.records.internal.quick.IsoTimes;
import io.concordat.records.internal.quick.PrintedShape;
import io.concordat.records.internal.quick.Scalar;
import io.concordat.records.internal.quick.Shape;
import io.concordat.records.internal.quick.TextShape;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;

/** The shortcuts for the scalar types, as values and as the keys of maps. */
final class ScalarShapes {
    private static final Map<Class<?>, Shape> VALUES = new HashMap<>();
    private static final Map<Class<?>, Shape> KEYS = new HashMap<>();

    static {
        ScalarTypes.TIMES.forEach(time -> add(time.type(), time, time));
        // These replace slower ones.
        IsoTimes.SHAPES.forEach(time -> add(time.type(), time, time));
        Shape character = PrintedShape.strict(Character.class, text -> text.charAt(0));
        add(Character.class, character, character);
        add(String.class, TextShape.ANY, TextShape.KEY);
        add(Long.class, Scalar.LONG, Scalar.LONG);
        add(Integer.class, Scalar.INT, Scalar.INT);
        add(Short.class, Scalar.SHORT, PrintedShape.strict(Short.class, Short::valueOf));
        add(Byte.class, Scalar.BYTE, PrintedShape.strict(Byte.class, Byte::valueOf));
        add(Boolean.class, Scalar.BOOLEAN, PrintedShape.strict(Boolean.class, Boolean::valueOf));
        add(UUID.class, Scalar.ID, PrintedShape.strict(UUID.class, UUID::fromString));
        add(Bytes.class, Scalar.BYTES, new PrintedShape<>(Bytes.class, Bytes::toHex, Bytes::fromHex));
        VALUES.put(Double.class, Scalar.DOUBLE);
        VALUES.put(Float.class, new CasesShape(Map.of(Float.class, Scalar.FLOAT)));
        VALUES.put(BigInteger.class, BigNumberShape.INTEGER);
        VALUES.put(BigDecimal.class, BigNumberShape.DECIMAL);
        VALUES.put(OptionalInt.class, OptionalTypes.shape(OptionalInt.class, Scalar.INT));
        VALUES.put(OptionalLong.class, OptionalTypes.shape(OptionalLong.class, Scalar.LONG));
        VALUES.put(OptionalDouble.class, OptionalTypes.shape(OptionalDouble.class, Scalar.DOUBLE));
        VALUES.put(byte[].class, Scalar.BYTE_ARRAY);
        VALUES.put(char.class, character);
        VALUES.put(long.class, Scalar.LONG);
        VALUES.put(int.class, Scalar.INT);
        VALUES.put(short.class, Scalar.SHORT);
        VALUES.put(byte.class, Scalar.BYTE);
        VALUES.put(boolean.class, Scalar.BOOLEAN);
        VALUES.put(double.class, Scalar.DOUBLE);
        VALUES.put(float.class, Scalar.FLOAT);
    }

    private ScalarShapes() {}

    private static void add(Class<?> type, Shape asValue, Shape asKey) {
        VALUES.put(type, asValue);
        KEYS.put(type, asKey);
    }

    static Shape ofValue(Class<?> type) {
        return VALUES.getOrDefault(type, Scalar.OTHER);
    }

    static Shape ofKey(Class<?> type) {
        return KEYS.getOrDefault(type, Scalar.OTHER);
    }
}
