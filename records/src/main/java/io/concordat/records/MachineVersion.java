package io.concordat.records;

import java.lang.reflect.AnnotatedElement;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts that are marked with {@link Since} a codec has.
 *
 * @param name null for a codec that has all of them
 */
record MachineVersion(@Nullable String name) {
    static final MachineVersion NEWEST = new MachineVersion(null);

    private static final String BETWEEN_DIGITS_AND_OTHERS = "(?<=\\d)(?=\\D)|(?<=\\D)(?=\\d)";
    private static final Comparator<String> PARTS = (a, b) ->
            a.matches("\\d+") && b.matches("\\d+") ? new BigInteger(a).compareTo(new BigInteger(b)) : a.compareTo(b);

    boolean lacks(AnnotatedElement part) {
        Since since = part.getAnnotation(Since.class);
        return name != null && since != null && Arrays.compare(parts(name), parts(since.value()), PARTS) < 0;
    }

    private static String[] parts(String version) {
        return version.split(BETWEEN_DIGITS_AND_OTHERS, -1);
    }

    boolean lacksComponent(Class<?> record, String component) {
        return Arrays.stream(record.getRecordComponents())
                .anyMatch(each -> each.getName().equals(component) && lacks(each));
    }

    boolean lacksConstant(Enum<?> constant) {
        try {
            return lacks(constant.getDeclaringClass().getField(constant.name()));
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("every enum constant is a field", e);
        }
    }

    boolean lacksPartOfEnum(Class<?> type) {
        return lacks(type) || Arrays.stream(type.getFields()).anyMatch(this::lacks);
    }
}
