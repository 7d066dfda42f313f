package io.concordat.cli.process;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.cli.gates.SourceTree;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/**
 * The classes of the processes that tests start. Loading and verifying classes is most of the cost of such a process,
 * so a Maven build prepares them once, as the launcher does in a clone. Elsewhere the test's own class path is used.
 *
 * @param archive for class data sharing; null if there is none
 */
public record SharedClasses(String classPath, @Nullable Path archive) {
    /** System property: where the prepared classes are kept. */
    private static final String DIRECTORY = "concordat.shared-classes";

    private static final String ARCHIVE = "concordat.archive";

    /** The processes of tests end before the optimizing compiler pays off. */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    private static @Nullable SharedClasses known;

    public static synchronized SharedClasses get() {
        if (known == null) {
            String own = System.getProperty("java.class.path");
            String directory = System.getProperty(DIRECTORY, "");
            try {
                // The launcher splits its options at spaces.
                known = directory.matches("\\S+") ? prepared(Path.of(directory), own) : new SharedClasses(own, null);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return known;
    }

    /** The command line of the program without its launcher. */
    public List<String> program() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(QUICK_COMPILER, "-XX:+UseSerialGC"));
        if (archive != null) {
            command.add("-XX:SharedArchiveFile=" + archive);
        }
        command.addAll(List.of("-cp", classPath, "io.concordat.cli.Main"));
        return command;
    }

    /** What {@code bin/concordat} needs in CONCORDAT_JAVA_OPTIONS. */
    String javaOptions() {
        String sharing = archive == null ? "" : " -XX:SharedArchiveFile=" + archive + " -D" + ARCHIVE + "=" + archive;
        return QUICK_COMPILER + sharing;
    }

    /** Runs a command in this process; the nodes that it starts get these classes. */
    <T> T during(Supplier<T> command) {
        String own = System.setProperty("java.class.path", classPath);
        if (archive != null) {
            System.setProperty(ARCHIVE, archive.toString());
        }
        try {
            return command.get();
        } finally {
            System.setProperty("java.class.path", own);
            System.clearProperty(ARCHIVE);
        }
    }

    /** The first of the build's test processes does the work, and the others wait for it. */
    private static SharedClasses prepared(Path directory, String own) throws IOException {
        Path done = Files.createDirectories(directory).resolve("classpath");
        Path archive = directory.resolve("concordat.jsa");
        String stamp = stampOf(own);
        try (FileChannel lock =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(done) || !Files.readAllLines(done).contains(stamp)) {
                String jars = asUnsignedJars(own, directory);
                share(jars, archive);
                Files.write(done, List.of(jars, stamp));
            }
            return new SharedClasses(Files.readAllLines(done).get(0), Files.exists(archive) ? archive : null);
        }
    }

    /** Changes with every file on the class path. */
    private static String stampOf(String classPath) throws IOException {
        StringBuilder files = new StringBuilder();
        for (Path entry : entries(classPath)) {
            for (Path file : filesBelow(entry)) {
                files.append(file).append(Files.size(file)).append(Files.getLastModifiedTime(file));
            }
        }
        return Hash.of(Bytes.utf8(files.toString())).bytes().toHex();
    }

    /** The JVM shares no class from a directory or a signed jar. */
    private static String asUnsignedJars(String classPath, Path directory) throws IOException {
        List<String> jars = new ArrayList<>();
        for (Path entry : entries(classPath)) {
            Path jar = directory.resolve(jars.size() + ".jar");
            if (Files.isDirectory(entry)) {
                pack(entry, jar);
            } else if (entry.getFileName().toString().startsWith("bcprov")) {
                try (FileSystem signed = FileSystems.newFileSystem(entry)) {
                    pack(signed.getPath("/"), jar);
                }
            } else {
                jar = entry;
            }
            jars.add(jar.toString());
        }
        return String.join(File.pathSeparator, jars);
    }

    private static void pack(Path root, Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MULTI_RELEASE, "true");
        try (JarOutputStream out =
                new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)), manifest)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : filesBelow(root)) {
                String name = root.relativize(file).toString();
                if (!name.matches("META-INF/[^/]+\\.(MF|SF|DSA|RSA)")) {
                    out.putNextEntry(new ZipEntry(name));
                    Files.copy(file, out);
                }
            }
        }
    }

    /** If the script fails, the tests only take longer; its output says why. */
    private static void share(String classPath, Path archive) throws IOException {
        ProcessBuilder script = new ProcessBuilder(
                        "/bin/sh",
                        SourceTree.root()
                                .resolve("cli/src/archive/libexec/share-classes")
                                .toString(),
                        Shell.PROGRAM.toString(),
                        archive.toString())
                .redirectErrorStream(true)
                .redirectOutput(archive.resolveSibling("share-classes.log").toFile());
        Shell.setOwnEnvironment(script, classPath);
        script.start().onExit().join();
    }

    private static List<Path> entries(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of)
                .filter(Files::exists)
                .toList();
    }

    private static List<Path> filesBelow(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
