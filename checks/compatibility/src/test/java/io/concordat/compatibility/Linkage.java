package io.concordat.compatibility;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.asm.Type;

/** Resolves references against the class path, as the JVM does only when it executes them (JVMS 5.4.3). */
final class Linkage {
    private final Map<Class<?>, Set<String>> members = new HashMap<>();

    boolean links(Reference reference) {
        // Our own classes are resolved too: they inherit members from libraries.
        if (reference.owner().startsWith("java/") || reference.owner().startsWith("[")) {
            return true;
        }
        try {
            Class<?> type = Class.forName(reference.owner().replace('/', '.'), false, Linkage.class.getClassLoader());
            return reference.member().isEmpty() || has(type, reference.member());
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    private boolean has(Class<?> type, String member) {
        return members.computeIfAbsent(type, Linkage::declared).contains(member)
                || (!member.startsWith("<init>")
                        && Stream.concat(
                                        Stream.ofNullable(type.isInterface() ? Object.class : type.getSuperclass()),
                                        Stream.of(type.getInterfaces()))
                                .anyMatch(parent -> has(parent, member)));
    }

    private static Set<String> declared(Class<?> type) {
        Set<String> all = new HashSet<>();
        Stream.of(type.getDeclaredFields()).forEach(f -> all.add(f.getName() + Type.getDescriptor(f.getType())));
        Stream.of(type.getDeclaredMethods()).forEach(m -> all.add(m.getName() + Type.getMethodDescriptor(m)));
        Stream.of(type.getDeclaredConstructors()).forEach(c -> all.add("<init>" + Type.getConstructorDescriptor(c)));
        return all;
    }
}
