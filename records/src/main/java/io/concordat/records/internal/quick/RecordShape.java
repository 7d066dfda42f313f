package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record as a map of its components in alphabetical order, without those that are null. */
public final class RecordShape implements Shape {
    private static final int OPEN_MAP = 0xbf;

    private final Constructor<?> constructor;
    private final List<Component> components = new ArrayList<>();

    private record Component(Bytes key, Method accessor, int position, Shape shape) {}

    public RecordShape(Constructor<?> canonical) {
        this.constructor = canonical;
    }

    /** Components are added afterwards, because one may have the shape of this record. */
    public void add(Method accessor, int position, Shape shape) {
        components.add(new Component(CborOutput.text(accessor.getName()), accessor, position, shape));
        components.sort(Comparator.comparing(each -> each.accessor.getName()));
    }

    @Override
    public boolean write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException {
        if (depth > MAX_DEPTH) {
            return false;
        }
        out.u8(OPEN_MAP);
        for (Component component : components) {
            Object part = component.accessor.invoke(value);
            if (part == null
                    ? !mayBeMissing(component)
                    : !component.shape.write(part, out.raw(component.key), depth + 1)) {
                return false;
            }
        }
        out.u8(CborInput.BREAK);
        return true;
    }

    @Override
    public @Nullable Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException {
        if (depth > MAX_DEPTH || !in.skip(OPEN_MAP)) {
            return null;
        }
        @Nullable Object[] parts = new Object[components.size()];
        for (Component component : components) {
            boolean present = in.skip(component.key);
            Object part = present ? component.shape.read(in, depth + 1) : null;
            if (part == null && (present || !mayBeMissing(component))) {
                return null;
            }
            parts[component.position] = part;
        }
        return in.skip(CborInput.BREAK) ? constructor.newInstance(parts) : null;
    }

    /** For other types, such as {@code Optional}, a missing component need not mean null. */
    private static boolean mayBeMissing(Component component) {
        return component.shape != Scalar.OTHER
                && !component.accessor.getReturnType().isPrimitive();
    }
}
