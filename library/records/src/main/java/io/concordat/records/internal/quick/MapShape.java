package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map without nulls, in the order of its keys.
 *
 * @param empty as in {@link SetShape}
 */
public record MapShape(Shape keys, Shape values, Comparator<Object> order, Supplier<Map<Object, Object>> empty)
        implements Shape {
    @Override
    public @Nullable Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        List<Map.Entry<?, ?>> entries = new ArrayList<>();
        ((Map<?, ?>) value).forEach((key, part) -> entries.add(new AbstractMap.SimpleImmutableEntry<>(key, part)));
        List<Map.Entry<?, ?>> sorted = Sorting.withoutTies(entries, Map.Entry::getKey, order);
        if (sorted == null) {
            return null;
        }
        Map<Object, Object> copy = empty.get();
        out.u8(CborInput.OPEN_MAP);
        for (Map.Entry<?, ?> entry : sorted) {
            Object key = entry.getKey() == null ? null : keys.write(entry.getKey(), out, depth + 1);
            Object part = entry.getValue() == null ? null : values.write(entry.getValue(), out, depth + 1);
            if (key == null || part == null) {
                return null;
            }
            copy.put(key, part);
        }
        out.u8(CborInput.BREAK);
        return copy;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        if (!in.skip(CborInput.OPEN_MAP)) {
            return null;
        }
        Map<Object, Object> map = empty.get();
        while (!in.skip(CborInput.BREAK)) {
            Object key = keys.read(in, depth + 1);
            Object part = key == null ? null : values.read(in, depth + 1);
            if (part == null || map.put(key, part) != null) {
                return null;
            }
        }
        return map;
    }
}
