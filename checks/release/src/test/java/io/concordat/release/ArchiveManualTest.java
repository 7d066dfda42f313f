package io.concordat.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual as the archive has it. */
class ArchiveManualTest {
    private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]+)");

    @Test
    void everyLinkLeadsToAFileOfTheArchive(@TempDir Path copy) throws IOException {
        Files.writeString(copy.resolve("stale"), "of an earlier build");
        ArchiveManual.copy(Path.of("../..").toAbsolutePath().normalize(), copy);

        List<Path> pages = pages(copy);
        assertThat(pages).hasSizeGreaterThan(30);
        for (Path page : pages) {
            assertThat(LINK.matcher(Files.readString(page)).results().map(link -> link.group(1)))
                    .as("the links of %s", copy.relativize(page))
                    .allMatch(link -> Files.exists(page.resolveSibling(link)));
        }
        assertThat(copy.resolve("README.md"))
                .content()
                .contains("This archive", "(docs/README.md#read-first)")
                .doesNotContain("$ mvn install");
        assertThat(copy.resolve("docs/README.md")).content().doesNotContain("in the source tree)");
        assertThat(copy.resolve("docs/understand/jepsen.md")).content().contains("Machine.java` in the source tree)");
        assertThat(List.of("examples/ledger/pom.xml", "SECURITY.md", "raft/README.md", "pbft/trust.md"))
                .allMatch(file -> Files.exists(copy.resolve(file)));
        assertThat(List.of(copy.resolve("stale"), copy.resolve("examples/target")))
                .noneMatch(Files::exists);
    }

    /** {@code checks/acceptance/run archive-examples} runs these commands, which takes minutes. */
    @Test
    void theCommandsOfExamplesNeedOnlyWhatTheArchiveHas(@TempDir Path copy) throws IOException {
        ArchiveManual.copy(Path.of("../..").toAbsolutePath().normalize(), copy);

        List<Path> needed = new ArrayList<>();
        for (Path page : pages(copy.resolve("examples"))) {
            assertThat(page).content().as("no file of an example is executable").doesNotContainPattern("(?m)^\\./");
            named("(?m)^bash (\\S+)", page).map(page::resolveSibling).forEach(needed::add);
            named("\\bjava (\\w+\\.[A-Z]\\w+)", page)
                    .map(program -> page.resolveSibling("src/main/java/" + program.replace('.', '/') + ".java"))
                    .forEach(needed::add);
        }
        assertThat(needed).isNotEmpty().allMatch(Files::exists);
        for (Path page : pages(copy)) {
            assertThat(page).content().doesNotContainPattern("examples/run \\w++(?!` in the source tree)");
        }
    }

    private static Stream<String> named(String pattern, Path page) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(page))
                .results()
                .map(match -> match.group(1));
    }

    private static List<Path> pages(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
