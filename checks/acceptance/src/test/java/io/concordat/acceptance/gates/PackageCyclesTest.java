package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No package depends on itself through others. It reads the sources, because bytecode does not show constants. */
class PackageCyclesTest {
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package (io\\.concordat[a-z0-9.]*);");
    private static final Pattern TYPE = Pattern.compile("(io\\.concordat(?:\\.[a-z][a-z0-9]*)*)\\.[A-Z]\\w*");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*.*?\\*/");

    /**
     * In these packages, the manual shows both value types or interfaces and the classes that are built on them. Hidden
     * code stands between the two, so their own internal packages may use them, and that use counts for no cycle.
     */
    private static final List<String> SHOWN_AT_BOTH_ENDS = Stream.of(
                    "api", "node", "records", "services", "services.limiter", "simulation")
            .map(name -> "io.concordat." + name)
            .toList();

    private final List<String> sources = SourceTree.files(SourceTree.root(), ".java").stream()
            .filter(PackageCyclesTest::isProductionCode)
            .map(SourceTree::read)
            .toList();

    private static boolean isProductionCode(Path file) {
        return file.toString().contains("/src/main/java/io/concordat/");
    }

    @Test
    void noPackageOfAnyModuleIsInACycle() {
        assertThat(sources).hasSizeGreaterThan(1_000);
        assertThat(usesInCycles(sources, SHOWN_AT_BOTH_ENDS)).isEmpty();
    }

    @Test
    void everyExceptionIsNeeded() {
        assertThat(usesInCycles(sources, List.of()))
                .map(use -> use.replaceFirst(".* uses (.*)\\..*", "$1"))
                .containsAll(SHOWN_AT_BOTH_ENDS);
    }

    @Test
    void aCycleOfThreePackagesIsFoundAndAPackageAboveItIsNot() {
        List<String> files = List.of(
                "package io.concordat.top; import io.concordat.a.A;",
                "package io.concordat.a; import io.concordat.b.B;",
                "package io.concordat.b; import static io.concordat.c.C.LIMIT;",
                "package io.concordat.c; class C extends io.concordat.a.A {}");
        assertThat(usesInCycles(files, List.of()))
                .containsExactly(
                        "io.concordat.a uses io.concordat.b.B",
                        "io.concordat.b uses io.concordat.c.C",
                        "io.concordat.c uses io.concordat.a.A");
    }

    private static Set<String> usesInCycles(List<String> files, List<String> exceptions) {
        Map<String, Map<String, String>> exampleByUserAndUsed = new TreeMap<>();
        for (String file : files) {
            Matcher declared = PACKAGE.matcher(file);
            if (declared.find()) {
                String user = declared.group(1);
                Map<String, String> used = exampleByUserAndUsed.computeIfAbsent(user, same -> new TreeMap<>());
                TYPE.matcher(COMMENT.matcher(file).replaceAll(""))
                        .results()
                        .filter(type ->
                                !exceptions.contains(type.group(1)) || !user.startsWith(type.group(1) + ".internal"))
                        .forEach(type -> used.put(type.group(1), type.group()));
            }
        }
        Set<String> found = new TreeSet<>();
        exampleByUserAndUsed.forEach((user, all) -> all.forEach((used, example) -> {
            if (!used.equals(user) && reachedFrom(used, exampleByUserAndUsed).contains(user)) {
                found.add(user + " uses " + example);
            }
        }));
        return found;
    }

    private static Set<String> reachedFrom(String start, Map<String, Map<String, String>> uses) {
        Set<String> reached = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            uses.getOrDefault(open.pop(), Map.of()).keySet().stream()
                    .filter(reached::add)
                    .forEach(open::add);
        }
        return reached;
    }
}
