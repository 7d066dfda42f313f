package io.concordat.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        ArchiveManual.copy(Path.of("").toAbsolutePath().getParent(), copy);

        List<Path> pages;
        try (Stream<Path> all = Files.walk(copy)) {
            pages = all.filter(file -> file.toString().endsWith(".md")).toList();
        }
        assertThat(pages).hasSizeGreaterThan(30);
        for (Path page : pages) {
            assertThat(LINK.matcher(Files.readString(page)).results().map(link -> link.group(1)))
                    .as("the links of %s", copy.relativize(page))
                    .allMatch(link -> Files.exists(page.resolveSibling(link)));
        }
        assertThat(copy.resolve("README.md")).content().contains("This archive").doesNotContain("$ mvn install");
        assertThat(copy.resolve("docs/understand/jepsen.md")).content().contains("Machine.java` in the source tree)");
        assertThat(List.of("examples/ledger/pom.xml", "SECURITY.md", "raft/README.md", "pbft/trust.md"))
                .allMatch(file -> Files.exists(copy.resolve(file)));
        assertThat(List.of(copy.resolve("stale"), copy.resolve("examples/target")))
                .noneMatch(Files::exists);
    }
}
