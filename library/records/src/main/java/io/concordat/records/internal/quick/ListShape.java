package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A list without nulls, as an array with a length. */
public record ListShape(Shape elements) implements Shape {
    @Override
    public @Nullable List<Object> write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        List<?> list = (List<?>) value;
        return write(list, out, depth, new ArrayList<>(list.size()));
    }

    <C extends Collection<Object>> @Nullable C write(List<?> list, ByteWriter out, int depth, C copies)
            throws ReflectiveOperationException {
        CborOutput.head(out, CborInput.ARRAY, list.size());
        for (Object element : list) {
            Object copy = element == null ? null : elements.write(element, out, depth + 1);
            if (copy == null) {
                return null;
            }
            copies.add(copy);
        }
        return copies;
    }

    @Override
    public @Nullable List<Object> read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        return read(in, depth, new ArrayList<>());
    }

    <C extends Collection<Object>> @Nullable C read(CborInput in, int depth, C into)
            throws IOException, ReflectiveOperationException {
        if (in.next() != CborInput.ARRAY || in.indefinite()) {
            return null;
        }
        for (int left = in.length(); left > 0; left--) {
            Object element = elements.read(in, depth + 1);
            if (element == null) {
                return null;
            }
            into.add(element);
        }
        return into;
    }
}
