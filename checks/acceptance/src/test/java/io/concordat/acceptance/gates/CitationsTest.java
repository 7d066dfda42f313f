package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A reader finds what the sources and documents refer to. */
class CitationsTest {
    private static final Pattern DOCUMENT = Pattern.compile("(?<![\\w/.-])[\\w/.-]+\\.md\\b|(design|anchors) §");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:\\s]+)(?:#[^)]*)?\\)");
    private static final Pattern SECTION = Pattern.compile("]\\(([\\w/.-]*)#([^)]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void F44_everyCitedDocumentExists() {
        Path root = SourceTree.root();
        List<String> missing = new ArrayList<>();
        for (Path file : SourceTree.files(root, ".java", ".proto", ".md", ".sh")) {
            if (file.endsWith("CitationsTest.java")) {
                continue;
            }
            Matcher cited = DOCUMENT.matcher(SourceTree.read(file));
            while (cited.find()) {
                String name = cited.group().replaceFirst("^(ROOT/|\\.\\./\\.\\./(?=docs/))", "");
                if (List.of(root, root.resolve("docs"), file.resolveSibling("")).stream()
                        .noneMatch(location -> Files.exists(location.resolve(name)))) {
                    missing.add(root.relativize(file) + " cites " + name);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyLinkLeadsToAFile() {
        List<String> dead = new ArrayList<>();
        for (Path page : SourceTree.files(SourceTree.root(), ".md")) {
            linkedFiles(page).filter(file -> !Files.exists(file)).forEach(file -> dead.add(page + " links to " + file));
        }
        assertThat(dead).isEmpty();
    }

    @Test
    void theReadmeLeadsToAnIndexOfEveryPageOfTheManual() {
        Path root = SourceTree.root();
        Path index = root.resolve("docs/README.md");
        List<Path> pages = new ArrayList<>(SourceTree.files(root.resolve("docs"), ".md"));
        pages.remove(index);

        assertThat(linkedFiles(root.resolve("README.md"))).contains(index);
        assertThat(linkedFiles(index)).containsAll(pages);
    }

    private static Stream<Path> linkedFiles(Path page) {
        return LINK.matcher(SourceTree.read(page)).results().map(link -> page.resolveSibling(link.group(1))
                .normalize());
    }

    @Test
    void everyLinkedHeadingExists() {
        List<String> missing = new ArrayList<>();
        for (Path page : SourceTree.files(SourceTree.root(), ".md")) {
            Matcher link = SECTION.matcher(SourceTree.read(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!anchors(target).contains(link.group(2))) {
                    missing.add(page + " links to " + link.group(1) + "#" + link.group(2));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    private static List<String> anchors(Path page) {
        return HEADING.matcher(SourceTree.read(page))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(words -> words.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    @Test
    void F44_everyPackageSaysWhatItIsFor() {
        TreeSet<Path> packages = new TreeSet<>();
        for (Path file : SourceTree.files(SourceTree.root(), ".java")) {
            if (file.toString().contains("/src/main/java/io/concordat/")) {
                packages.add(file.getParent());
            }
        }
        assertThat(packages).hasSizeGreaterThan(30).allSatisfy(directory -> assertThat(
                        directory.resolve("package-info.java"))
                .exists());
    }
}
