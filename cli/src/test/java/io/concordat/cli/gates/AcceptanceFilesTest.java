package io.concordat.cli.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The acceptance scripts run rarely, so the build checks what would break them unnoticed. */
class AcceptanceFilesTest {
    private static final Path ACCEPTANCE = SourceTree.root().resolve("acceptance");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z0-9-]+)` \\| ([0-9.]+) \\|");
    private static final Pattern CITED = Pattern.compile("acceptance/(?:run +([a-z][a-z0-9-]*)|([a-z0-9-]+)\\.sh)");

    @Test
    void theIndexNamesEveryScript() {
        List<Path> indexed = ROW.matcher(SourceTree.read(ACCEPTANCE.resolve("README.md")))
                .results()
                .map(row -> ACCEPTANCE.resolve(row.group(1) + ".sh"))
                .toList();
        assertThat(SourceTree.files(ACCEPTANCE, ".sh"))
                .filteredOn(script -> SourceTree.read(script).startsWith("#!"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(indexed)
                .allMatch(Files::isExecutable);
    }

    @Test
    void everyScaleIsOneThatTheScriptsAccept() {
        assertThat(ROW.matcher(SourceTree.read(ACCEPTANCE.resolve("README.md"))).results())
                .isNotEmpty()
                .allSatisfy(row -> assertThat(Double.parseDouble(row.group(2)))
                        .as("the scale of %s", row.group(1))
                        .isBetween(0.01, 1.0));
    }

    @Test
    void everyCitedScriptExists() {
        List<String> cited = SourceTree.files(SourceTree.root(), ".md", ".sh", ".java").stream()
                .flatMap(file -> CITED.matcher(SourceTree.read(file)).results())
                .map(citation -> citation.group(citation.group(1) == null ? 2 : 1))
                .filter(name -> !name.equals("all"))
                .toList();
        assertThat(cited).isNotEmpty().allSatisfy(name -> assertThat(ACCEPTANCE.resolve(name + ".sh"))
                .exists());
    }

    /** A message that is reworded would otherwise make its script fail for ever. */
    @Test
    void theProgramStillPrintsWhatScriptsLookFor() {
        String sources = SourceTree.files(SourceTree.root(), ".java", ".js", ".html").stream()
                .filter(file -> file.toString().contains("/src/main/"))
                .map(SourceTree::read)
                .collect(Collectors.joining())
                .replaceAll("\"\\s*\\+ \"", "");
        Map<String, List<String>> phrases = Map.of(
                "byzantine-process", List.of(" Byzantine actions", " is cut off", " was dropped"),
                "durable-state", List.of("the durable store lacks the checkpoint", "fetching the durable store"),
                "kubernetes", List.of("' does not resolve"),
                "snapshots", List.of("fetching the snapshot"),
                "status-page", List.of("all members ready"),
                "verify-finds-changed-bytes", List.of(" from offset"),
                "wrong-answers-are-found", List.of("not linearizable"));
        phrases.forEach((script, ofScript) -> ofScript.forEach(phrase -> {
            assertThat(SourceTree.read(ACCEPTANCE.resolve(script + ".sh"))).contains(phrase.strip());
            assertThat(sources.contains(phrase))
                    .as("%s looks for '%s'", script, phrase)
                    .isTrue();
        }));
    }

    @Test
    void everyPathOfTheSimulatorNamesOneLine() {
        List<Path> sources = SourceTree.files(SourceTree.root(), ".java");
        assertThat(SourceTree.read(ACCEPTANCE.resolve("simulator-paths.txt")).lines())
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
