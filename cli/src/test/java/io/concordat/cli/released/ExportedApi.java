package io.concordat.cli.released;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the API of a built checkout: its modules, their exported types, and the types that their signatures name. */
final class ExportedApi {
    private static final Pattern OWN_TYPE = Pattern.compile("~([\\w$]+(\\.[\\w$]+)*)");

    /** Each public type outside {@code internal} is exported. The Spring starter has a test of its own. */
    private static final List<String> AUTOMATIC_MODULES = List.of("jepsen", "etcd");

    private ExportedApi() {}

    /** Prints {@code api.txt} for the checkout {@code args[0]}, whose classes must be on the class path. */
    public static void main(String[] args) throws IOException, ClassNotFoundException {
        Path root = Path.of(args[0]);
        Map<String, Set<String>> api = modules(root);
        for (Path classes : outputs(root)) {
            boolean wholeModule = AUTOMATIC_MODULES.stream().anyMatch(name -> classes.startsWith(root.resolve(name)));
            for (String name : classNames(classes)) {
                String export = "exports " + name.substring(0, name.lastIndexOf('.'));
                if ((wholeModule && !name.contains(".internal."))
                        || api.values().stream().anyMatch(lines -> lines.contains(export))) {
                    add(name, api);
                }
            }
        }
        api.forEach((name, lines) -> System.out.println(name + "\n  " + String.join("\n  ", lines)));
    }

    /** What each module offers to every other module, under the key {@code module NAME}. */
    static Map<String, Set<String>> modules(Path root) throws IOException {
        Map<String, Set<String>> modules = new TreeMap<>();
        for (Path classes : outputs(root)) {
            Path file = classes.resolve("module-info.class");
            if (Files.exists(file)) {
                ModuleDescriptor module = ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(file)));
                Set<String> lines = new TreeSet<>(Set.of("is module"));
                module.exports().stream()
                        .filter(export -> !export.isQualified())
                        .forEach(export -> lines.add("exports " + export.source()));
                module.requires().stream()
                        .filter(other -> other.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
                        .forEach(other -> lines.add("requires transitive " + other.name()));
                modules.put("module " + module.name(), lines);
            }
        }
        return modules;
    }

    static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, ExportedApi.class.getClassLoader());
    }

    private static void add(String name, Map<String, Set<String>> api) throws ClassNotFoundException {
        if (api.containsKey(name) || name.contains(".internal.")) {
            return;
        }
        Class<?> type = load(name);
        for (Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            if (!Signatures.isVisible(outer.getModifiers())) {
                return;
            }
        }
        Set<String> lines = Signatures.of(type);
        api.put(name, lines);
        Matcher named = OWN_TYPE.matcher(String.join("\n", lines));
        while (named.find()) {
            add("io.concordat." + named.group(1), api);
        }
    }

    private static List<Path> outputs(Path root) throws IOException {
        try (Stream<Path> modules = Files.list(root)) {
            return modules.map(module -> module.resolve("target/classes"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    private static List<String> classNames(Path classes) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            files.map(file -> classes.relativize(file).toString().replaceAll("[/\\\\]", "."))
                    .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                    .forEach(name -> names.add(name.substring(0, name.length() - ".class".length())));
        }
        return names;
    }
}
