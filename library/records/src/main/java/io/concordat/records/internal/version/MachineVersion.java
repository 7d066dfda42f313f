package io.concordat.records.internal.version;

import io.concordat.records.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts that are marked with {@link Since} a codec has.
 *
 * @param name null for a codec that has all of them
 * @param readsFields whether the mark of a component counts if it is only on its field, where Kotlin puts it
 */
public record MachineVersion(@Nullable String name, boolean readsFields) {
    public static final MachineVersion NEWEST = new MachineVersion(null);

    private static final String BETWEEN_DIGITS_AND_OTHERS = "(?<=\\d)(?=\\D)|(?<=\\D)(?=\\d)";
    private static final Comparator<String> PARTS = (a, b) ->
            a.matches("\\d+") && b.matches("\\d+") ? new BigInteger(a).compareTo(new BigInteger(b)) : a.compareTo(b);

    public MachineVersion(@Nullable String name) {
        this(name, true);
    }

    /** Java puts a mark on both, and Kotlin only on the field. */
    public static Field fieldOf(RecordComponent component) {
        try {
            return component.getDeclaringRecord().getDeclaredField(component.getName());
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("every component has a field", e);
        }
    }

    public boolean lacks(AnnotatedElement part) {
        AnnotatedElement marked = readsFields && part instanceof RecordComponent component ? fieldOf(component) : part;
        Since since = marked.getAnnotation(Since.class);
        return name != null && since != null && Arrays.compare(parts(name), parts(since.value()), PARTS) < 0;
    }

    /** The cases of a sealed type in this version, through all levels. Any other type is its own only case. */
    public Stream<Class<?>> casesOf(Class<?> type) {
        if (lacks(type)) {
            return Stream.of();
        }
        return type.isSealed() && !type.isEnum()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .flatMap(this::casesOf)
                        .distinct()
                : Stream.of(type);
    }

    private static String[] parts(String version) {
        return version.split(BETWEEN_DIGITS_AND_OTHERS, -1);
    }

    public boolean lacksComponent(Class<?> record, String component) {
        return Arrays.stream(record.getRecordComponents())
                .anyMatch(each -> each.getName().equals(component) && lacks(each));
    }

    public boolean lacksConstant(Enum<?> constant) {
        try {
            return lacks(constant.getDeclaringClass().getField(constant.name()));
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("every enum constant is a field", e);
        }
    }

    public boolean lacksPartOfEnum(Class<?> type) {
        return lacks(type) || Arrays.stream(type.getFields()).anyMatch(this::lacks);
    }
}
