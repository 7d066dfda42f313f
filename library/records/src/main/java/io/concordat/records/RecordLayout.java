package io.concordat.records;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;
import io.concordat.records.internal.version.MachineVersion;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The key layout of a record: its components in the order of their declaration. */
final class RecordLayout implements KeyLayout {
    private final Constructor<?> constructor;
    private final List<Component> components = new ArrayList<>();

    /** @param mask 0xff if it is {@link Descending} */
    private record Component(String path, Field field, KeyLayout layout, int mask) {}

    /** @param outer the records that contain this one */
    private RecordLayout(Class<?> type, String path, List<Class<?>> outer) throws ReflectiveOperationException {
        List<Class<?>> enclosing = new ArrayList<>(outer);
        enclosing.add(type);
        for (RecordComponent each : type.getRecordComponents()) {
            Field field = MachineVersion.fieldOf(each);
            // Jackson must make this call: users open their packages to its module, not to this one.
            ClassUtil.checkAndFixAccess(field, true);
            String name = path + "." + each.getName();
            int mask = isDescending(each) ? 0xff : 0;
            components.add(new Component(name, field, of(each.getType(), name, enclosing), mask));
        }
        this.constructor = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
        ClassUtil.checkAndFixAccess(constructor, true);
    }

    /** Kotlin marks only the field. In older classes only the component has the mark, and their keys are stored. */
    static boolean isDescending(RecordComponent component) {
        return component.isAnnotationPresent(Descending.class)
                || MachineVersion.fieldOf(component).isAnnotationPresent(Descending.class);
    }

    /** The layout of any supported type. Throws {@link IllegalArgumentException} with the path of another one. */
    static KeyLayout of(Class<?> type, String path, List<Class<?>> outer) {
        KeyLayout scalar = ScalarKeys.of(type);
        if (scalar != null) {
            return scalar;
        }
        if (!type.isRecord() || outer.contains(type)) {
            throw new IllegalArgumentException("RecordKeyCodec does not support " + type.getName() + " in " + path
                    + ": a key consists of primitives, their boxes, String, Bytes, enums, UUID, Instant, Duration,"
                    + " LocalDate and records that do not contain themselves");
        }
        try {
            return new RecordLayout(type, path, outer);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("every record has its fields and a canonical constructor", e);
        }
    }

    @Override
    public void write(Object value, ByteWriter out, int mask) {
        for (Component each : components) {
            try {
                write(each, each.field().get(value), out, mask);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("the field was made accessible", e);
            }
        }
    }

    /** Writes what all keys begin with whose first components have these values. */
    void writeLeading(Object[] values, ByteWriter out) {
        if (values.length > components.size()) {
            throw new IllegalArgumentException(constructor.getDeclaringClass().getSimpleName() + " has "
                    + components.size() + " components, but the prefix has " + values.length);
        }
        for (int at = 0; at < values.length; at++) {
            write(components.get(at), values[at], out, 0);
        }
    }

    private static void write(Component component, @Nullable Object value, ByteWriter out, int mask) {
        Class<?> type = ScalarKeys.boxed(component.field().getType());
        if (value == null || !type.isInstance(value)) {
            throw new IllegalArgumentException(
                    "in a key, " + component.path() + " must be a " + type.getSimpleName() + ", not "
                            + (value == null ? "null" : "a " + value.getClass().getSimpleName()));
        }
        component.layout().write(value, out, mask ^ component.mask());
    }

    @Override
    public Object read(ByteReader in, int mask) throws MalformedException {
        List<Object> values = new ArrayList<>();
        for (Component each : components) {
            values.add(each.layout().read(in, mask ^ each.mask()));
        }
        try {
            return constructor.newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new MalformedException("its constructor has refused " + values + ": " + e.getCause());
        }
    }
}
