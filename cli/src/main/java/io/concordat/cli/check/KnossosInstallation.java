package io.concordat.cli.check;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.error.ErrorCode;
import io.concordat.files.FileErrors;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Resolves Knossos at its first use and keeps its jars. The resolver is Clojure's tools.deps, which runs in a process
 * of its own: that can be ended at a deadline, and its libraries stay off the class path of all other commands.
 */
final class KnossosInstallation {
    private static final String VERSION = "0.3.15";
    private static final String COORDINATE = "knossos:knossos:" + VERSION;
    private static final String RESOLVER = "/META-INF/knossos-resolver/";
    private static final int LIMIT_MINUTES = 5;

    private final Path home;
    private final Path directory;

    /** @param home where Maven's settings and local repository are, in .m2 */
    KnossosInstallation(Path home, Path cache) {
        this.home = home;
        this.directory = cache.toAbsolutePath().resolve("concordat").resolve("knossos-" + VERSION);
    }

    static KnossosInstallation ofUser() {
        Path home = Path.of(System.getProperty("user.home"));
        return new KnossosInstallation(
                home, variable("XDG_CACHE_HOME", variable("HOME", home).resolve(".cache")));
    }

    private static Path variable(String name, Path otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : Path.of(value);
    }

    Path directory() {
        return directory;
    }

    boolean exists() {
        // Cleaners of caches delete files and leave their directory.
        String[] files = directory.toFile().list();
        return files != null && files.length > 0;
    }

    /** @param repositories URLs or directories; empty for those that tools.deps knows */
    String classPath(List<String> repositories) throws InterruptedException {
        if (!exists()) {
            try {
                install(repositories);
            } catch (IOException e) {
                throw failure(FileErrors.describe(e), "Set XDG_CACHE_HOME to a directory that can be written.");
            }
        }
        return directory + File.separator + "*";
    }

    private void install(List<String> repositories) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(Files.createDirectories(directory.resolveSibling("")), "resolving-");
        try {
            Path jars = Files.createDirectory(work.resolve("jars"));
            resolve(work, jars, repositories);
            // The directory appears complete or not at all.
            Files.move(jars, directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            // Another command may have installed it meanwhile.
            if (!exists()) {
                throw e;
            }
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    private void resolve(Path work, Path jars, List<String> repositories) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dfile.encoding=UTF-8",
                "-Duser.home=" + home,
                "-Dmaven.repo.local.tail=" + home.resolve(".m2").resolve("repository"),
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Daether.connector.requestTimeout=30000",
                "-Daether.connector.http.useSystemProperties=true",
                "-cp",
                unpackResolver(work),
                "clojure.main",
                "@io/concordat/cli/check/resolve.clj",
                COORDINATE,
                jars.toString()));
        for (String repository : repositories) {
            command.add(
                    repository.matches("[a-z]{2,}:.*")
                            ? repository
                            : Path.of(repository).toUri().toString());
        }
        // Not as arguments, where every user could see the password of a trust store.
        Path properties = work.resolve("properties");
        try (OutputStream out = Files.newOutputStream(properties)) {
            DownloadProperties.of(System.getProperties(), System.getenv()).store(out, null);
        }
        Path log = work.resolve("log");
        Process resolver = new ProcessBuilder(command)
                .redirectInput(properties.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!resolver.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
                throw unresolved("no result within " + LIMIT_MINUTES + " minutes");
            }
            if (resolver.exitValue() != 0) {
                throw unresolved(new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank() && !line.startsWith("Downloading:"))
                        .reduce("exit status " + resolver.exitValue(), (earlier, later) -> later));
            }
        } finally {
            resolver.destroyForcibly().waitFor();
        }
    }

    /** Returns its class path. Ours comes last, for the script and for the libraries that both use. */
    private static String unpackResolver(Path work) throws IOException {
        List<String> path = new ArrayList<>();
        try (InputStream index = KnossosInstallation.class.getResourceAsStream(RESOLVER + "index")) {
            // An IDE does not pack the jars. It has them on the class path.
            if (index != null) {
                for (String entry : new String(index.readAllBytes(), StandardCharsets.UTF_8)
                        .strip()
                        .split(":", -1)) {
                    String name = entry.substring(entry.lastIndexOf('/') + 1);
                    try (InputStream jar = KnossosInstallation.class.getResourceAsStream(RESOLVER + name)) {
                        Files.copy(Objects.requireNonNull(jar, name), work.resolve(name));
                    }
                    path.add(work.resolve(name).toString());
                }
            }
        }
        path.add(System.getProperty("java.class.path"));
        return String.join(File.pathSeparator, path);
    }

    private CommandFailed unresolved(String cause) {
        return failure(
                cause,
                "The first use needs a network. Connect and try again, or name a mirror with --knossos-repository."
                        + " Without a network, copy " + directory
                        + " from a machine that has it, or set CONCORDAT_KNOSSOS to a"
                        + " class path with Knossos, or use --checker native.");
    }

    private static CommandFailed failure(String cause, String next) {
        return new CommandFailed(
                ErrorCode.USAGE.name(),
                "cannot get " + COORDINATE + ": " + SafeText.escaped(cause),
                "",
                next,
                ErrorCode.USAGE.exit());
    }
}
