package io.concordat.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import io.concordat.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes one value within the limits, and with one NaN: processors give the result of 0.0 / 0.0 different bits. */
final class CanonicalGenerator extends JsonGeneratorDelegate {
    private final JsonFactory factory;
    private final ByteArrayOutputStream out;
    /** Without this cache, each level of nested sets would double the work. */
    private final Map<JavaType, IdentityHashMap<@Nullable Object, Bytes>> sortKeys;

    private int depth;

    private CanonicalGenerator(JsonFactory factory, ByteArrayOutputStream out, @Nullable CanonicalGenerator parent)
            throws IOException {
        super(factory.createGenerator(out), false);
        this.factory = factory;
        this.out = out;
        this.sortKeys = parent == null ? new HashMap<>() : parent.sortKeys;
        this.depth = parent == null ? 0 : parent.depth;
    }

    static Bytes encode(ObjectWriter writer, Object value) throws IOException {
        CanonicalGenerator generator = new CanonicalGenerator(writer.getFactory(), new ByteArrayOutputStream(), null);
        writer.writeValue(generator, value);
        return generator.finish();
    }

    /** {@code generator} itself, or a new one if a user's serializer writes into a buffer of its own. */
    static CanonicalGenerator of(JsonGenerator generator) throws IOException {
        return generator instanceof CanonicalGenerator canonical
                ? canonical
                : new CanonicalGenerator(new CBORFactory(), new ByteArrayOutputStream(), null);
    }

    /** A generator for a part of the value, whose bytes are needed before the part is written. */
    CanonicalGenerator forPart() throws IOException {
        return new CanonicalGenerator(factory, new ByteArrayOutputStream(), this);
    }

    IdentityHashMap<@Nullable Object, Bytes> sortKeys(JavaType container) {
        return sortKeys.computeIfAbsent(container, type -> new IdentityHashMap<>());
    }

    Bytes finish() throws IOException {
        close();
        return Bytes.wrap(out.toByteArray());
    }

    void writeTag(int tag) throws IOException {
        ((CBORGenerator) delegate).writeTag(tag);
    }

    @Override
    public void writeNumber(double value) throws IOException {
        super.writeNumber(canonical(value));
    }

    @Override
    public void writeNumber(float value) throws IOException {
        super.writeNumber(Float.intBitsToFloat(Float.floatToIntBits(value)));
    }

    @Override
    public void writeNumber(BigInteger value) throws IOException {
        InputLimits.checkSize(value);
        super.writeNumber(value);
    }

    @Override
    public void writeNumber(BigDecimal value) throws IOException {
        InputLimits.checkSize(value.unscaledValue());
        super.writeNumber(value);
    }

    @Override
    public void writeArray(double[] values, int offset, int length) throws IOException {
        super.writeArray(
                Arrays.stream(values).map(CanonicalGenerator::canonical).toArray(), offset, length);
    }

    private static double canonical(double value) {
        return Double.longBitsToDouble(Double.doubleToLongBits(value));
    }

    @Override
    public void writeFieldName(String name) throws IOException {
        InputLimits.checkKey(name);
        super.writeFieldName(name);
    }

    @Override
    public void writeStartArray() throws IOException {
        InputLimits.checkDepth(++depth);
        super.writeStartArray();
    }

    @Override
    public void writeStartArray(Object value) throws IOException {
        InputLimits.checkDepth(++depth);
        super.writeStartArray(value);
    }

    @Override
    public void writeStartArray(Object value, int size) throws IOException {
        InputLimits.checkDepth(++depth);
        super.writeStartArray(value, size);
    }

    @Override
    public void writeEndArray() throws IOException {
        depth--;
        super.writeEndArray();
    }

    @Override
    public void writeStartObject() throws IOException {
        InputLimits.checkDepth(++depth);
        super.writeStartObject();
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
        InputLimits.checkDepth(++depth);
        super.writeStartObject(value);
    }

    @Override
    public void writeEndObject() throws IOException {
        depth--;
        super.writeEndObject();
    }
}
