package io.concordat.cli.released;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What a program can rely on in one type, as lines of text. */
final class Signatures {
    private static final String ABSTRACT = "abstract ";

    private Signatures() {}

    /** The changes of a type that break a program written against its released lines. */
    static List<String> breaks(Collection<String> released, Class<?> type) {
        Set<String> now = of(type);
        List<String> found = new ArrayList<>();
        for (String line : released) {
            if (!now.contains(line) && !now.contains(line.replace(ABSTRACT, ""))) {
                found.add("removed or changed: " + line);
            }
        }
        for (String line : now) {
            if (line.startsWith(ABSTRACT) && !released.contains(line)) {
                found.add("existing implementations lack: " + line);
            }
        }
        return found;
    }

    /** Inherited members count as the type's own, so a member may move to a supertype. */
    static Set<String> of(Class<?> type) {
        Set<String> lines = new TreeSet<>();
        if (!isVisible(type.getModifiers())) {
            return lines;
        }
        if (isGenerated(type)) {
            // The rest depends on the version of protoc. Messages may gain fields.
            members(type)
                    .map(member -> line(member, type))
                    .filter(Signatures::isAccessor)
                    .forEach(lines::add);
            return lines;
        }
        lines.add("is " + (type.isInterface() ? "interface" : "class") + variables(type.getTypeParameters()));
        if (isExtensible(type)) {
            lines.add("is extensible");
        }
        if (!Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
            lines.add("is instantiable");
        }
        // One line each: a new case breaks switches, and a new component breaks record patterns.
        if (type.isEnum()) {
            lines.add(Arrays.stream(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .collect(joining(", ", "constants ", "")));
        } else if (type.isSealed()) {
            lines.add(Arrays.stream(type.getPermittedSubclasses())
                    .map(Signatures::name)
                    .sorted()
                    .collect(joining(", ", "permits ", "")));
        } else if (type.isRecord()) {
            lines.add(Arrays.stream(type.getRecordComponents())
                    .map(component -> component.getName())
                    .collect(joining(", ", "components (", ")")));
        }
        for (Class<?> parent : hierarchy(type)) {
            if (parent != type && isVisible(parent.getModifiers()) && !isImplicit(parent, type)) {
                lines.add("extends " + name(parent));
            }
        }
        members(type).forEach(member -> lines.add(line(member, type)));
        return lines;
    }

    private static boolean isImplicit(Class<?> parent, Class<?> type) {
        return parent.isAssignableFrom(type.isEnum() ? Enum.class : Record.class);
    }

    private static Stream<Member> members(Class<?> type) {
        List<Member> all = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        all.addAll(List.of(type.getMethods()));
        for (Class<?> parent : hierarchy(type)) {
            all.addAll(List.of(parent.getDeclaredFields()));
            Arrays.stream(parent.getDeclaredMethods())
                    .filter(method -> Modifier.isProtected(method.getModifiers()))
                    .forEach(all::add);
        }
        return all.stream()
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> member.getDeclaringClass().getName().startsWith("io.concordat.")
                        || (Modifier.isAbstract(member.getModifiers()) && isExtensible(type)))
                .filter(member -> !member.toString().matches(".*\\.(toString\\(|hashCode\\(|equals\\([^,]*Object)\\)"));
    }

    private static String line(Member member, Class<?> type) {
        int shown = Modifier.PROTECTED | Modifier.STATIC;
        if (member instanceof Field || isExtensible(type)) {
            shown |= Modifier.FINAL;
        }
        String head = (Modifier.toString(member.getModifiers() & shown) + " ").stripLeading();
        if (member instanceof Field field) {
            return head + name(field.getGenericType()) + " " + field.getName();
        }
        Executable call = (Executable) member;
        return (Modifier.isAbstract(call.getModifiers()) && isExtensible(type) ? ABSTRACT : "")
                + head
                + (call instanceof Method method ? name(method.getGenericReturnType()) + " " + call.getName() : "new")
                + variables(call.getTypeParameters())
                + "(" + names(call.getGenericParameterTypes()) + (call.isVarArgs() ? "...)" : ")")
                + (call.getExceptionTypes().length == 0 ? "" : " throws " + names(call.getGenericExceptionTypes()));
    }

    private static boolean isGenerated(Class<?> type) {
        return type.getPackageName().endsWith(".wire");
    }

    private static boolean isAccessor(String line) {
        return line.matches(".* ((get|has|set|add|put|contains)[A-Z]\\w*\\(.*|(newBuilder|build)\\(\\)|[A-Z_]+)")
                && !line.replace("com.google.protobuf.ByteString", "").contains("com.google.protobuf")
                && !line.matches(".*(OrBuilder|ForType|SerializedSize|getMutable|_FIELD_NUMBER|Bytes\\(com).*");
    }

    private static boolean isExtensible(Class<?> type) {
        return !isGenerated(type)
                && !type.isSealed()
                && !Modifier.isFinal(type.getModifiers())
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors()).anyMatch(c -> isVisible(c.getModifiers())));
    }

    static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Set<Class<?>> hierarchy(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .forEach(parent -> all.addAll(hierarchy(parent)));
        return all;
    }

    private static String variables(TypeVariable<?>[] variables) {
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + " extends " + names(variable.getBounds()))
                        .collect(joining(", ", "<", ">"));
    }

    private static String names(Type[] types) {
        return Arrays.stream(types).map(Signatures::name).collect(joining(", "));
    }

    /** {@code ~} stands for {@code io.concordat.}. */
    private static String name(Type type) {
        return type.getTypeName().replace("io.concordat.", "~").replace("java.lang.", "");
    }
}
