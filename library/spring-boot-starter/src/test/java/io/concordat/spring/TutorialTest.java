package io.concordat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The tutorial shows all of its project, and its commands print what it says. */
@Timeout(180)
@Tag("slow")
class TutorialTest {
    private static final Path PAGE = Path.of("../../docs/tutorial.md");
    private static final Path PROJECT = Path.of("../../examples/job-queue");
    private static final Pattern LISTING = Pattern.compile("(?ms)^\\[`([^`]+)`][^\n]*\n```\\w+\n(.*?)^```$");
    private static final Pattern CONSOLE = Pattern.compile("(?ms)^```console\n(.*?)^```$");
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$].*\n)*)");

    @Test
    void theListingsAddUpToTheProject() throws IOException {
        Map<Path, List<String>> shown = new TreeMap<>();
        for (MatchResult listing : matches(LISTING, Files.readString(PAGE))) {
            Path file = PROJECT.resolve(listing.group(1));
            assertThat(code(Files.readString(file))).containsSubsequence(code(listing.group(2)));
            shown.computeIfAbsent(file, first -> new ArrayList<>()).addAll(code(listing.group(2)));
        }

        assertThat(shown)
                .containsKey(PROJECT.resolve("pom.xml"))
                .hasSize(sources().size() + 1);
        for (Path file : shown.keySet()) {
            assertThat(shown.get(file)).containsExactlyInAnyOrderElementsOf(code(Files.readString(file)));
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theCommandsPrintWhatThePageShows(@TempDir Path home, CapturedOutput output) throws Exception {
        try (URLClassLoader project = compiled(Files.createDirectory(home.resolve("classes")));
                TutorialShell shell = new TutorialShell(project, home, output)) {
            List<MatchResult> commands = matches(CONSOLE, Files.readString(PAGE)).stream()
                    .flatMap(block -> matches(COMMAND, block.group(1)).stream())
                    .toList();
            int last = commands.size() - 1;
            for (MatchResult command : commands.subList(0, last)) {
                shell.run(command.group(1), command.group(2).lines().toList());
            }
            shell.assertJournalHasEachChangeOnce();
            shell.run(commands.get(last).group(1), List.of());
        }
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }

    private static List<String> code(String text) {
        return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    }

    private static List<Path> sources() throws IOException {
        try (Stream<Path> all = Files.walk(PROJECT.resolve("src"))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static URLClassLoader compiled(Path classes) throws IOException {
        List<Path> java = sources().stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
        List<String> options =
                List.of("-d", classes.toString(), "-proc:none", "-cp", System.getProperty("java.class.path"));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiles = compiler.getTask(
                            errors, files, null, options, null, files.getJavaFileObjectsFromPaths(java))
                    .call();
            assertThat(compiles).as(errors.toString()).isTrue();
        }
        return new URLClassLoader(new URL[] {classes.toUri().toURL()}, TutorialTest.class.getClassLoader());
    }
}
