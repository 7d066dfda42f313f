package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.JsonText;
import io.concordat.cli.Ran;
import io.concordat.cli.gates.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Runs command lines as a user at a keyboard would, with this build's classes behind bin/concordat. */
final class Shell {
    static final Path PROGRAM = SourceTree.root().resolve("bin/concordat");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private int calls;

    Shell(Path directory) {
        this.directory = directory;
    }

    /** How a command line ended. */
    record Ended(String line, int exit, String out, String err) {
        Ended exits(int expected) {
            assertThat(exit)
                    .as("exit status of `%s`; stdout: %s; stderr: %s", line, out, err)
                    .isEqualTo(expected);
            return this;
        }

        Map<String, Object> object() {
            return JsonText.object(out.strip());
        }

        List<Map<String, Object>> objects() {
            return out.lines().map(JsonText::object).toList();
        }
    }

    /** {@code concordat} is the program. */
    Ended concordat(String arguments) throws IOException, InterruptedException {
        return run("'" + PROGRAM + "' " + arguments);
    }

    /** Saves the start of a JVM where the launcher is not the subject. Words that begin with "./" are paths. */
    Ran inProcess(String arguments) {
        return inProcess(Arrays.stream(arguments.split(" "))
                .map(word -> word.startsWith("./")
                        ? directory.resolve(word).normalize().toString()
                        : word)
                .toList());
    }

    static Ran inProcess(List<String> words) {
        return SharedClasses.get().during(() -> Ran.concordat(words.toArray(String[]::new)));
    }

    Ended run(String line) throws IOException, InterruptedException {
        calls++;
        Path out = directory.resolve(".out-" + calls);
        Path err = directory.resolve(".err-" + calls);
        Process process = builder(line)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError(
                    "`" + line + "` does not end; so far: " + Files.readString(out) + Files.readString(err));
        }
        Ended ended = new Ended(line, process.exitValue(), Files.readString(out), Files.readString(err));
        Files.delete(out);
        Files.delete(err);
        return ended;
    }

    /** A process that keeps running; its output is the caller's to read. */
    Process begin(String line) throws IOException {
        return builder(line).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    }

    private ProcessBuilder builder(String line) {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "umask 022; " + line).directory(directory.toFile());
        setOwnEnvironment(builder, SharedClasses.get().classPath());
        builder.environment().put("CONCORDAT_JAVA_OPTIONS", SharedClasses.get().javaOptions());
        return builder.redirectInput(Path.of("/dev/null").toFile());
    }

    /** Keeps only what the build sets, and what is needed to find programs and caches. */
    static void setOwnEnvironment(ProcessBuilder process, String classPath) {
        Map<String, String> variables = process.environment();
        variables
                .keySet()
                .retainAll(List.of(
                        "PATH", "HOME", "TMPDIR", "XDG_CACHE_HOME", "XDG_STATE_HOME", "CONCORDAT_NODE_OPTIONS"));
        String javaHome = System.getProperty("java.home");
        // A directory that cannot be searched turns "not found" (127) into "cannot be executed" (126).
        variables.put(
                "PATH",
                Arrays.stream((javaHome + "/bin:" + variables.getOrDefault("PATH", "/usr/bin:/bin")).split(":"))
                        .map(File::new)
                        .filter(entry -> entry.isAbsolute() && entry.isDirectory() && entry.canExecute())
                        .map(File::getPath)
                        .collect(Collectors.joining(":")));
        variables.put("LANG", "C.UTF-8");
        variables.put("JAVA_HOME", javaHome);
        variables.put("CONCORDAT_CLASSPATH", classPath);
    }
}
