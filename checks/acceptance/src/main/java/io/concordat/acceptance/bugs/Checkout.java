package io.concordat.acceptance.bugs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the bugs of all modules, and the sources and tests that they name. */
final class Checkout {
    private static final String BUGS = "src/test/bugs";
    private static final Pattern SUPERCLASS = Pattern.compile("(?m)^(?:\\w+ )*class \\w+ extends (\\w+)");

    private final Path root;
    private final List<Path> sources;
    private final List<Path> tests;

    Checkout(Path root) throws IOException {
        this.root = root.toAbsolutePath().normalize();
        sources = filesUnder("src/main/java");
        tests = filesUnder("src/test/java");
    }

    Path directory(String module) {
        return root.resolve(module);
    }

    List<Bug> bugs() throws IOException {
        return filesUnder(BUGS).stream().flatMap(file -> bugsIn(file).stream()).toList();
    }

    /** The bugs that one of these files declares, is patched by, or tests. The paths begin at the root. */
    List<Bug> bugsConcerning(List<String> paths) throws IOException {
        Set<Path> files = paths.stream().map(root::resolve).collect(Collectors.toSet());
        return filesUnder(BUGS).stream()
                .flatMap(file -> bugsIn(file).stream()
                        .filter(bug -> files.contains(file) || filesNamedBy(bug).anyMatch(files::contains)))
                .toList();
    }

    private List<Bug> bugsIn(Path file) {
        try {
            return BugFile.parse(moduleOf(file), read(file));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(root.relativize(file) + ": " + e.getMessage(), e);
        }
    }

    private Stream<Path> filesNamedBy(Bug bug) {
        return Stream.concat(
                bug.patches().stream().map(patch -> source(bug.module(), patch.file())),
                bug.tests().stream().map(this::test).map(this::fileOf));
    }

    private Path fileOf(NamedTest test) {
        return directory(test.module()).resolve("src/test/java/" + test.type().replace('.', '/') + ".java");
    }

    /** The production file whose path ends with the name. A file of the given module is preferred. */
    Path source(String module, String name) {
        List<Path> all = named(sources, name).toList();
        List<Path> own =
                all.stream().filter(file -> moduleOf(file).equals(module)).toList();
        return only(own.isEmpty() ? all : own, "source file " + name);
    }

    /** The test with a name of the form "Class.method", in any module. */
    NamedTest test(String name) {
        int dot = name.indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException("expected 'Class.method' instead of " + name);
        }
        String method = name.substring(dot + 1);
        Path file = only(classesWith(name.substring(0, dot), method), "test " + name);
        String module = moduleOf(file);
        String path =
                directory(module).resolve("src/test/java").relativize(file).toString();
        return new NamedTest(module, path.replaceFirst("\\.java$", "").replace(File.separatorChar, '.'), method);
    }

    /** The class path of a module's tests. The script that starts the runner lets Maven write the dependencies. */
    String classPath(String module) {
        Path target = directory(module).resolve("target");
        return String.join(
                File.pathSeparator,
                target.resolve("test-classes").toString(),
                target.resolve("classes").toString(),
                read(target.resolve("tests-classpath")).strip());
    }

    String moduleOf(Path file) {
        Path path = root.relativize(file);
        return path.subpath(0, path.getName(1).endsWith("src") ? 1 : 2).toString();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> classesWith(String type, String method) {
        return named(tests, type + ".java")
                .filter(file -> declaresOrInherits(read(file), method))
                .toList();
    }

    private boolean declaresOrInherits(String source, String method) {
        Matcher parent = SUPERCLASS.matcher(source);
        return source.contains(" " + method + "(")
                || (parent.find() && !classesWith(parent.group(1), method).isEmpty());
    }

    private Stream<Path> named(List<Path> files, String name) {
        Path ending = Path.of(name);
        return files.stream().filter(file -> file.endsWith(ending));
    }

    private static Path only(List<Path> found, String what) {
        if (found.size() != 1) {
            throw new IllegalArgumentException(
                    found.isEmpty() ? "there is no " + what : "the " + what + " is ambiguous: " + found);
        }
        return found.get(0);
    }

    private List<Path> filesUnder(String directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(root, 2)) {
            for (Path top : modules.filter(
                            module -> module.startsWith(root.resolve("examples")) == module.endsWith("examples"))
                    .map(module -> module.resolve(directory))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(top)) {
                    files.filter(Files::isRegularFile).forEach(found::add);
                }
            }
        }
        found.sort(null);
        return found;
    }
}
