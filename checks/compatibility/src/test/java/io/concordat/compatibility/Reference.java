package io.concordat.compatibility;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;

/**
 * An entry of the constant pool of the class {@code user} (JVMS 4.4).
 *
 * @param member name and descriptor; empty for a reference to the class {@code owner} itself
 */
record Reference(String user, String owner, String member) {
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    static List<Reference> ofAllModules() throws IOException {
        List<Reference> all = new ArrayList<>();
        for (Path entry : ClassPath.entries()) {
            if (entry.getFileName().toString().matches("classes|concordat-.*\\.jar") && Files.exists(entry)) {
                try (FileSystem jar = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry);
                        Stream<Path> files = Files.walk(jar == null ? entry : jar.getPath("/"))) {
                    for (Path file : files.filter(Reference::isClass).toList()) {
                        read(new ClassReader(Files.readAllBytes(file)), all);
                    }
                }
            }
        }
        return all;
    }

    private static boolean isClass(Path file) {
        return file.toString().endsWith(".class") && !file.endsWith("module-info.class");
    }

    private static void read(ClassReader file, List<Reference> into) {
        String user = file.getClassName();
        char[] buffer = new char[file.getMaxStringLength()];
        for (int i = 1; i < file.getItemCount(); i++) {
            int at = file.getItem(i);
            int tag = at == 0 ? 0 : file.readByte(at - 1);
            if (tag == CLASS) {
                into.add(new Reference(user, file.readUTF8(at, buffer), ""));
            } else if (tag >= FIELD && tag <= INTERFACE_METHOD) {
                int name = file.getItem(file.readUnsignedShort(at + 2));
                String member = file.readUTF8(name, buffer) + file.readUTF8(name + 2, buffer);
                into.add(new Reference(user, file.readClass(at, buffer), member));
            }
        }
    }
}
