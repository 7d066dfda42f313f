package io.concordat.records;

import io.concordat.api.Codec;
import io.concordat.api.View;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state that a machine keeps in its fields, or in variables that its handlers capture. No snapshot contains
 * it, and a failed command opens a new machine, so all members lose it alike and no comparison shows that.
 *
 * <p>Only the JDK's known mutable kinds count. Static fields and the insides of other objects are not examined.
 */
final class MutableFields {
    private static final int DEEPEST = 8;
    private static final int MOST_ELEMENTS = 1_000;
    /** Kotlin's {@code listOf} returns that of {@code Arrays.asList}, which cannot grow. */
    private static final Pattern CONSTANT = Pattern.compile(
            "java\\.util\\.(ImmutableCollections\\$|Collections\\$(Unmodifiable|Empty|Singleton|Copies)|Arrays\\$).*");
    /** Kotlin captures a {@code var} in a {@code Ref}. */
    private static final Pattern CELL =
            Pattern.compile("java\\.util\\.concurrent\\.atomic\\..*|kotlin\\.jvm\\.internal\\.Ref\\$(?!Object).*");

    private final List<String> found = new ArrayList<>();
    /** The objects to skip: the values of transient fields, and objects that were examined already. */
    private final Set<Object> passed = Collections.newSetFromMap(new IdentityHashMap<>());

    private MutableFields() {}

    /** One text for all mistakes, or none. {@code code}: the machine's functions by a phrase that names each. */
    static List<String> of(RecordMachine<?> machine, Map<String, Object> code) {
        MutableFields search = new MutableFields();
        search.passed.add(machine);
        List<Field> fields = fieldsOf(machine.getClass()).toList();
        fields.stream()
                .filter(field -> Modifier.isTransient(field.getModifiers()))
                .forEach(cache -> search.passed.add(valueOf(cache, machine)));
        fields.forEach(field -> search.examine(field, machine, subject(field)));
        code.forEach(search::examineCaptured);
        if (search.found.isEmpty()) {
            return List.of();
        }
        return List.of(String.join(", and ", search.found.stream().limit(5).toList())
                + ", whose content a failed command or a restart would lose: keep that data in a StateMap."
                + " If it is a cache, declare it as a transient field, and if it is a constant, as a static one");
    }

    /**
     * Whether the machine or one of its {@code functions} can reach a declared cache, or anything mutable that is not
     * Concordat's. A reply can then change although nothing has that the handler reads of the state.
     */
    static boolean includeCache(RecordMachine<?> machine, Collection<Object> functions) {
        Set<String> packages = Stream.<Class<?>>iterate(
                        machine.getClass(), type -> type != RecordMachine.class, Class::getSuperclass)
                .map(Class::getPackageName)
                .collect(Collectors.toSet());
        MutableFields search = new MutableFields();
        return Stream.concat(Stream.of(machine), functions.stream())
                .anyMatch(each -> search.hasCache(each, packages, 0));
    }

    private boolean hasCache(@Nullable Object owner, Set<String> packages, int depth) {
        if (owner == null || owner instanceof Enum || !passed.add(owner)) {
            return false;
        }
        Class<?> type = owner.getClass();
        if (isKnown(type)) {
            return elementsOf(owner).stream().anyMatch(each -> hasCache(each, packages, depth + 1));
        }
        boolean isLibrarys = isOfJdk(type)
                || (type.getName().startsWith("io.concordat.") && !packages.contains(type.getPackageName()));
        if (isLibrarys && !isFunction(type)) {
            return false;
        }
        return depth > DEEPEST
                || fieldsOf(type)
                        .filter(field -> !field.getType().getName().endsWith(".Logger"))
                        .anyMatch(field -> {
                            examine(field, owner, "");
                            return Modifier.isTransient(field.getModifiers())
                                    || !found.isEmpty()
                                    || (!isOfJdk(field.getDeclaringClass()) && !field.trySetAccessible())
                                    || hasCache(valueOf(field, owner), packages, depth + 1);
                        });
    }

    private static String subject(Field field) {
        String owner = field.getDeclaringClass().getName();
        return field.isSynthetic()
                ? owner + " captures"
                : "the field " + owner.substring(owner.lastIndexOf('.') + 1) + "." + field.getName() + " is";
    }

    private static Stream<Field> fieldsOf(@Nullable Class<?> type) {
        if (type == null || type == RecordMachine.class) {
            return Stream.of();
        }
        Field[] declared;
        try {
            declared = type.getDeclaredFields();
        } catch (NoClassDefFoundError e) {
            // A field of an optional library's type does not keep the machine from running.
            declared = new Field[0];
        }
        return Stream.concat(
                fieldsOf(type.getSuperclass()),
                Arrays.stream(declared).filter(field -> !Modifier.isStatic(field.getModifiers())));
    }

    /** Null also if the field's module is closed. */
    private static @Nullable Object valueOf(Field field, Object owner) {
        try {
            return field.trySetAccessible() ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            return null;
        }
    }

    private void examineCaptured(String name, @Nullable Object function) {
        if (function == null || !isFunction(function.getClass()) || !passed.add(function)) {
            return;
        }
        fieldsOf(function.getClass()).forEach(field -> {
            examine(field, function, name + " captures");
            if (!Modifier.isTransient(field.getModifiers())) {
                examineCaptured(name, valueOf(field, function));
            }
        });
    }

    private static boolean isFunction(Class<?> type) {
        return type.isSynthetic()
                || type.isHidden()
                || (type.isAnonymousClass() && type.getSuperclass() == Object.class)
                || String.valueOf(type.getSuperclass()).endsWith(" kotlin.jvm.internal.Lambda");
    }

    private void examine(Field field, Object owner, String subject) {
        if (Modifier.isTransient(field.getModifiers())) {
            return;
        }
        Class<?> type = field.getType();
        Object value = valueOf(field, owner);
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        boolean isFinal = Modifier.isFinal(field.getModifiers());
        String kind = value == null || passed.contains(value) ? null : mutableKind(value, 0);
        if (kind != null) {
            passed.add(value);
        } else if (!isFinal && (isNumber(boxed) || isEmptyContainer(type, value))) {
            kind = "non-final " + type.getSimpleName();
        } else if (value == null && !field.trySetAccessible() && isMutable(type)) {
            kind = type.getSimpleName();
        }
        if (kind != null) {
            found.add(subject + ("AEIOU".indexOf(kind.charAt(0)) < 0 ? " a " : " an ") + kind);
        }
    }

    private static boolean isNumber(Class<?> type) {
        return Number.class.isAssignableFrom(type) || type == Boolean.class || type == Character.class;
    }

    /** A field that can be assigned, and has no content after {@code open}, can only be meant to get some later. */
    private static boolean isEmptyContainer(Class<?> type, @Nullable Object value) {
        boolean container = type.isArray() || (isCollection(type) && isOfJdk(type)) || isMutable(type);
        return container
                && (value == null
                        || (isKnown(value.getClass()) && elementsOf(value).isEmpty()));
    }

    private static boolean isKnown(Class<?> type) {
        return isMutable(type) || CONSTANT.matcher(type.getName()).matches();
    }

    /** Null if {@code value} is a constant, one of Concordat's parts, a container of those parts, or unknown. */
    private static @Nullable String mutableKind(Object value, int depth) {
        Class<?> type = value.getClass();
        if (depth > DEEPEST || !isKnown(type)) {
            return null;
        }
        List<@Nullable Object> elements = elementsOf(value);
        if (!isMutable(type)) {
            return elements.stream()
                    .flatMap(each -> Stream.ofNullable(each == null ? null : mutableKind(each, depth + 1)))
                    .findFirst()
                    .orElse(null);
        }
        boolean harmless =
                elements.isEmpty() ? type.isArray() : elements.stream().allMatch(MutableFields::isPart);
        return harmless ? null : type.isAnonymousClass() ? type.getSuperclass().getSimpleName() : type.getSimpleName();
    }

    private static boolean isMutable(@Nullable Class<?> type) {
        if (type == null
                || type.isInterface()
                || CONSTANT.matcher(type.getName()).matches()) {
            return false;
        }
        boolean concrete = isOfJdk(type) && (!Modifier.isAbstract(type.getModifiers()) || type == EnumSet.class);
        return type.isArray()
                || (concrete && isCollection(type))
                || CELL.matcher(type.getName()).matches()
                || List.of(StringBuilder.class, StringBuffer.class, BitSet.class)
                        .contains(type)
                || (!isOfJdk(type) && isMutable(type.getSuperclass()));
    }

    private static boolean isCollection(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private static boolean isPart(@Nullable Object value) {
        return value instanceof View
                || value instanceof Codec
                || (value != null
                        && !value.getClass().isRecord()
                        && value.getClass().getPackageName().equals(Codec.class.getPackageName()));
    }

    private static List<@Nullable Object> elementsOf(Object value) {
        Stream<?> all = value instanceof Map<?, ?> map
                ? map.values().stream()
                : value instanceof Collection<?> collection
                        ? collection.stream()
                        : IntStream.range(0, value.getClass().isArray() ? Array.getLength(value) : 0)
                                .mapToObj(at -> Array.get(value, at));
        List<@Nullable Object> elements = new ArrayList<>();
        try {
            all.limit(MOST_ELEMENTS).forEach(elements::add);
        } catch (RuntimeException e) {
            // Another thread has changed the collection, so the elements so far must do.
            return elements;
        }
        return elements;
    }
}
