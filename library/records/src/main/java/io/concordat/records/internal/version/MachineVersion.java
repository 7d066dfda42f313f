package io.concordat.records.internal.version;

import io.concordat.records.Since;
import java.lang.reflect.AnnotatedElement;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts that are marked with {@link Since} a codec has.
 *
 * @param name null for a codec that has all of them
 */
public record MachineVersion(@Nullable String name) {
    public static final MachineVersion NEWEST = new MachineVersion(null);

    private static final String BETWEEN_DIGITS_AND_OTHERS = "(?<=\\d)(?=\\D)|(?<=\\D)(?=\\d)";
    private static final Comparator<String> PARTS = (a, b) ->
            a.matches("\\d+") && b.matches("\\d+") ? new BigInteger(a).compareTo(new BigInteger(b)) : a.compareTo(b);

    public boolean lacks(AnnotatedElement part) {
        Since since = part.getAnnotation(Since.class);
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
