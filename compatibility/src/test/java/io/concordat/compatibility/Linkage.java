package io.concordat.compatibility;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.Type;

/** Finds the references of class files that the libraries on the class path cannot satisfy (JVMS 4.4, 5.4.3). */
final class Linkage {
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    private final Map<Class<?>, Set<String>> members = new HashMap<>();
    final Set<String> used = new TreeSet<>();
    final Set<String> missing = new TreeSet<>();

    void check(Path jarOrDirectory) throws IOException {
        try (FileSystem jar = Files.isDirectory(jarOrDirectory) ? null : FileSystems.newFileSystem(jarOrDirectory);
                Stream<Path> files = Files.walk(jar == null ? jarOrDirectory : jar.getPath("/"))) {
            for (Path file : files.filter(
                            path -> path.toString().endsWith(".class") && !path.endsWith("module-info.class"))
                    .toList()) {
                check(new ClassReader(Files.readAllBytes(file)));
            }
        }
    }

    void check(ClassReader file) {
        char[] buffer = new char[file.getMaxStringLength()];
        for (int i = 1; i < file.getItemCount(); i++) {
            int at = file.getItem(i);
            int tag = at == 0 ? 0 : file.readByte(at - 1);
            if (tag == CLASS) {
                resolve(file.getClassName(), file.readUTF8(at, buffer), "");
            } else if (tag >= FIELD && tag <= INTERFACE_METHOD) {
                int member = file.getItem(file.readUnsignedShort(at + 2));
                resolve(
                        file.getClassName(),
                        file.readClass(at, buffer),
                        file.readUTF8(member, buffer) + file.readUTF8(member + 2, buffer));
            }
        }
    }

    private void resolve(String user, String owner, String member) {
        // Our own classes are resolved too: they inherit members from libraries.
        if (owner.startsWith("java/") || owner.startsWith("[") || !used.add(owner + " " + member)) {
            return;
        }
        try {
            Class<?> type = Class.forName(owner.replace('/', '.'), false, Linkage.class.getClassLoader());
            if (!member.isEmpty() && !has(type, member)) {
                missing.add(user + " uses " + owner + " " + member);
            }
        } catch (ClassNotFoundException | LinkageError e) {
            missing.add(user + " uses " + owner + ": " + e);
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
