package io.concordat.acceptance.bugs;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.platform.launcher.core.LauncherFactory;

/** The project with a few source files replaced. Only those are compiled, and they come first on the class path. */
final class Variant {
    /** The exit status that stands for a process that did not end in time. */
    static final int TIMED_OUT = -1;

    private final Checkout checkout;
    private final Path directory;
    private final Path classes;

    /** The directory must be new, so that no class of an earlier run takes part. */
    Variant(Checkout checkout, Path directory, Map<Path, String> sources) throws IOException {
        this.checkout = checkout;
        this.directory = Files.createDirectory(directory.toAbsolutePath());
        classes = Files.createDirectory(this.directory.resolve("classes"));
        if (!sources.isEmpty()) {
            compile(sources);
        }
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Runs a JVM as Maven runs the module's tests, and returns its exit status. */
    int java(String module, List<String> arguments, Path log, Duration limit) throws IOException, InterruptedException {
        String classPath = String.join(
                File.pathSeparator,
                classes.toString(),
                checkout.classPath(module),
                locationOf(TestProcess.class),
                locationOf(LauncherFactory.class));
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-cp",
                classPath);
        command.command().addAll(arguments);
        Process process = command.directory(checkout.directory(module).toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            return process.waitFor(limit.toSeconds(), TimeUnit.SECONDS) ? process.exitValue() : TIMED_OUT;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private void compile(Map<Path, String> sources) throws IOException {
        List<Path> copies = new ArrayList<>();
        Set<String> classPaths = new TreeSet<>();
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            Path copy = file("sources").resolve(checkout.directory("").relativize(source.getKey()));
            Files.createDirectories(copy.getParent());
            copies.add(Files.writeString(copy, source.getValue()));
            classPaths.add(checkout.classPath(checkout.moduleOf(source.getKey())));
        }
        List<String> options = List.of(
                "-nowarn",
                "-proc:none",
                "-parameters",
                "-encoding",
                "UTF-8",
                "-d",
                classes.toString(),
                "-cp",
                String.join(File.pathSeparator, classPaths));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            if (!compiler.getTask(errors, files, null, options, null, files.getJavaFileObjectsFromPaths(copies))
                    .call()) {
                throw new IllegalArgumentException(
                        "does not compile: " + errors.toString().strip().replaceAll("\\s+", " "));
            }
        }
    }

    private static String locationOf(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
