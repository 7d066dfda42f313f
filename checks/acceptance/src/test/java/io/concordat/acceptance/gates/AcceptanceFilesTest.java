package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The acceptance scripts run rarely, so the build checks what would break them unnoticed. */
class AcceptanceFilesTest {
    private static final Path ACCEPTANCE = SourceTree.root().resolve("checks/acceptance");
    private static final Pattern RUN =
            Pattern.compile("checks/acceptance/run +(?:--scale [0-9.]+ +)?([a-z][a-z0-9-]*)");
    private static final Pattern PATH = Pattern.compile("(?<!target/)acceptance/([a-z0-9/-]+[.](sh|js|txt|yml))");

    private final List<Path> scripts = SourceTree.files(ACCEPTANCE, ".sh").stream()
            .filter(file -> !file.startsWith(ACCEPTANCE.resolve("lib")))
            .toList();

    @Test
    void theRunnerFindsEveryScriptWithItsPurposeAndScale() {
        assertThat(scripts).isNotEmpty().allSatisfy(script -> {
            assertThat(script).isExecutable();
            assertThat(script.getParent()).hasParentRaw(ACCEPTANCE);
            List<String> lines = Files.readAllLines(script);
            assertThat(lines.get(1)).startsWith("# Shows: ");
            assertThat(lines.get(2)).matches("# Scale: (1|0[.][0-9]?[1-9])");
        });
        assertThat(names()).doesNotHaveDuplicates();
    }

    /** Without it, a script exits with 0 even after an expectation has failed. */
    @Test
    void everyScriptCallsFinish() {
        assertThat(scripts)
                .filteredOn(script -> SourceTree.read(script).lines().noneMatch(line -> line.startsWith("finish ")))
                .isEmpty();
    }

    @Test
    void everyCitedScriptExists() {
        List<String> texts = SourceTree.files(SourceTree.root(), ".md", ".sh", ".java").stream()
                .map(SourceTree::read)
                .toList();
        assertThat(cited(RUN, texts)).isNotEmpty().isSubsetOf(names());
        assertThat(cited(PATH, texts))
                .isNotEmpty()
                .filteredOn(path -> !Files.exists(ACCEPTANCE.resolve(path)))
                .isEmpty();
    }

    /** Everything that the runner accepts as an argument. */
    private List<String> names() {
        Stream<Path> folders = scripts.stream().map(Path::getParent).distinct();
        Stream<String> named = Stream.concat(folders, scripts.stream())
                .map(path -> path.getFileName().toString().replace(".sh", ""));
        return Stream.concat(Stream.of("all"), named).toList();
    }

    private static Stream<String> cited(Pattern citation, List<String> texts) {
        return texts.stream()
                .filter(text -> text.contains("acceptance/"))
                .flatMap(text -> citation.matcher(text).results())
                .map(found -> found.group(1))
                .distinct();
    }

    @Test
    void everyPathOfTheSimulatorNamesOneLine() {
        List<Path> sources = SourceTree.files(SourceTree.root(), ".java");
        assertThat(SourceTree.read(ACCEPTANCE.resolve("simulator/simulator-paths.txt"))
                        .lines())
                .filteredOn(row -> !row.isEmpty() && !row.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(row -> {
                    String[] fileAndText = row.replaceFirst("^~", "").split(" ", 2);
                    assertThat(sources.stream()
                                    .filter(file -> file.endsWith("main/java/io/concordat/" + fileAndText[0] + ".java"))
                                    .flatMap(file -> SourceTree.read(file).lines()))
                            .as(row)
                            .filteredOn(line -> line.contains(fileAndText[1]))
                            .hasSize(1);
                });
    }
}
