package io.concordat.records;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.change.internal.parts.Revisions;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Gives a Kotlin component that the bytes lack its default value. Kotlin computes those in a second constructor, which
 * takes the components, an int for each 32 of them with a bit for each one that is missing, and a marker.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but a mapper is never serialized here.
final class KotlinDefaults extends ValueInstantiator.Delegating {
    private static final String MARKER = "kotlin.jvm.internal.DefaultConstructorMarker";

    private final Constructor<?> withDefaults;

    private KotlinDefaults(ValueInstantiator plain, Constructor<?> withDefaults) {
        super(plain);
        this.withDefaults = withDefaults;
    }

    static Module module() {
        return new SimpleModule("kotlin") {
            @Override
            public void setupModule(SetupContext context) {
                context.addValueInstantiators((config, bean, plain) -> of(bean.getBeanClass(), plain));
            }
        };
    }

    private static ValueInstantiator of(Class<?> type, ValueInstantiator plain) {
        if (type.isRecord()) {
            Class<?>[] components = Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new);
            int count = components.length;
            for (Constructor<?> each : type.getDeclaredConstructors()) {
                Class<?>[] parameters = each.getParameterTypes();
                if (parameters.length == count + (count + 31) / 32 + 1
                        && parameters[parameters.length - 1].getName().equals(MARKER)
                        && Arrays.equals(components, Arrays.copyOf(parameters, count))
                        && Classes.open(each)) {
                    return new KotlinDefaults(plain, each);
                }
            }
        }
        return plain;
    }

    @Override
    public Object createFromObjectWith(
            DeserializationContext context, SettableBeanProperty[] components, PropertyValueBuffer read)
            throws IOException {
        BitSet missing = new BitSet();
        for (SettableBeanProperty each : components) {
            missing.set(
                    each.getCreatorIndex(),
                    !read.hasParameter(each) || each.getValueDeserializer() instanceof LaterComponent);
        }
        boolean oldLog = context.getAttribute(OldRevisionCall.class) instanceof OldRevisionCall old
                && old.revision() < Revisions.KOTLIN_RECORDS;
        if (missing.isEmpty() || oldLog || components.length != getValueClass().getRecordComponents().length) {
            return super.createFromObjectWith(context, components, read);
        }
        Object[] values = read.getParameters(components);
        try {
            Object record = build(values, missing);
            for (int at = missing.nextSetBit(0); at >= 0; at = missing.nextSetBit(at + 1)) {
                if (!withDefaults.getParameterTypes()[at].isPrimitive()) {
                    // Null is never written, so a component that accepts null may have had that value.
                    missing.clear(at);
                    try {
                        record = build(values, missing);
                    } catch (InvocationTargetException refusesNull) {
                        missing.set(at);
                    }
                }
            }
            return record;
        } catch (ReflectiveOperationException e) {
            throw new IOException("its constructor has refused the values: " + e.getCause(), e);
        }
    }

    private Object build(Object[] values, BitSet missing) throws ReflectiveOperationException {
        Object[] arguments = Arrays.copyOf(values, withDefaults.getParameterCount());
        for (int word = 0; values.length + word < arguments.length - 1; word++) {
            arguments[values.length + word] = missing.get(32 * word, 32 * word + 32).stream()
                    .map(bit -> 1 << bit)
                    .sum();
        }
        return withDefaults.newInstance(arguments);
    }
}
