package io.concordat.cli.gates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The public types of the packages that programs may use. */
final class Exports {
    private static final List<String> WITHOUT_DESCRIPTOR =
            List.of("jepsen", "library/etcd", "library/spring-boot-starter");
    private static final Pattern PUBLIC = Pattern.compile("(?m)^public ");

    private Exports() {}

    static SortedSet<String> types() throws IOException {
        Path root = SourceTree.root();
        TreeSet<String> types = new TreeSet<>();
        try (Stream<Path> top = Files.list(root);
                Stream<Path> libraries = Files.list(root.resolve("library"))) {
            for (Path module : Stream.concat(top, libraries).toList()) {
                Path sources = module.resolve("src/main/java");
                Path descriptor = sources.resolve("module-info.java");
                if (Files.exists(descriptor)) {
                    String declared = SourceTree.read(descriptor);
                    publicTypes(sources).stream()
                            .filter(type -> declared.contains("exports " + type.replaceAll("\\.\\w+$", ";")))
                            .forEach(types::add);
                }
            }
        }
        for (String module : WITHOUT_DESCRIPTOR) {
            publicTypes(root.resolve(module + "/src/main/java")).stream()
                    .filter(type -> !type.contains(".internal."))
                    .forEach(types::add);
        }
        return types;
    }

    private static List<String> publicTypes(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java")
                            && PUBLIC.matcher(SourceTree.read(file)).find())
                    .map(file -> sources.relativize(file).toString())
                    .map(name -> name.replaceAll("\\.java$", "").replaceAll("[/\\\\]", "."))
                    .toList();
        }
    }
}
