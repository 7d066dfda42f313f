package io.concordat.records;

import io.concordat.records.internal.quick.CasesShape;
import io.concordat.records.internal.quick.EnumShape;
import io.concordat.records.internal.quick.ListShape;
import io.concordat.records.internal.quick.RecordShape;
import io.concordat.records.internal.quick.Scalar;
import io.concordat.records.internal.quick.Shape;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides once which parts of a type are plain enough for the shortcut past Jackson. */
final class Shapes {
    private final MachineVersion version;
    private final SealedTypes sealed;
    private final Map<Class<?>, Shape> records = new HashMap<>();

    Shapes(MachineVersion version) {
        this.version = version;
        this.sealed = new SealedTypes(version, true);
    }

    Shape of(Type declared) {
        if (declared instanceof ParameterizedType generic && generic.getRawType() == List.class) {
            return new ListShape(of(generic.getActualTypeArguments()[0]));
        }
        if (!(declared instanceof Class<?> type)) {
            return Scalar.OTHER;
        }
        if (!isPlain(type)) {
            return Scalar.of(type);
        }
        if (!sealed.named(type)) {
            return withoutName(type);
        }
        Map<Class<?>, Shape> cases = new HashMap<>();
        collect(type, cases);
        return new CasesShape(cases);
    }

    /** Jackson treats a class in its own way if it implements one of Jackson's interfaces, or one such as Map.Entry. */
    private boolean isPlain(Class<?> type) {
        return (type.isRecord() || type.isEnum() || (type.isInterface() && type.isSealed()))
                && !Classes.inJdk(type)
                && !version.lacks(type)
                && !Classes.hasJacksonAnnotations(type)
                && hasOnlyOwnInterfaces(type);
    }

    private static boolean hasOnlyOwnInterfaces(Class<?> type) {
        return Arrays.stream(type.getInterfaces())
                .allMatch(each -> each == Comparable.class
                        || each == Serializable.class
                        || (!Classes.inJdk(each)
                                && !each.getName().startsWith("com.fasterxml.")
                                && hasOnlyOwnInterfaces(each)));
    }

    private void collect(Class<?> type, Map<Class<?>, Shape> cases) {
        if (type.isInterface()) {
            Arrays.stream(type.getPermittedSubclasses()).filter(this::isPlain).forEach(each -> collect(each, cases));
        } else {
            cases.put(type, withoutName(type));
        }
    }

    private Shape withoutName(Class<?> type) {
        if (type.isRecord()) {
            return ofRecord(type);
        }
        Map<String, Object> constants = new HashMap<>();
        for (Object each : type.getEnumConstants()) {
            if (each instanceof Enum<?> constant && !version.lacksConstant(constant)) {
                constants.put(constant.name(), constant);
            }
        }
        return new EnumShape(constants);
    }

    private Shape ofRecord(Class<?> type) {
        Shape known = records.get(type);
        if (known != null) {
            return known;
        }
        RecordComponent[] components = type.getRecordComponents();
        RecordShape shape = new RecordShape(opened(canonicalConstructor(type)));
        records.put(type, shape);
        for (int i = 0; i < components.length; i++) {
            RecordComponent each = components[i];
            shape.add(opened(each.getAccessor()), i, version.lacks(each) ? Scalar.OTHER : of(each.getGenericType()));
        }
        return shape;
    }

    private static Constructor<?> canonicalConstructor(Class<?> type) {
        try {
            return type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every record has a canonical constructor", e);
        }
    }

    /** If the member stays closed, calling it fails, and the value goes to Jackson. */
    private static <M extends Member> M opened(M member) {
        Classes.open(member);
        return member;
    }
}
