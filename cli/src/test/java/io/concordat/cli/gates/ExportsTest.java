package io.concordat.cli.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is exported must keep working, so a type is exported only if the manual shows it, or a shown type needs it. */
class ExportsTest {
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\n]*`");
    private static final Pattern NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern OUR_TYPE = Pattern.compile("io\\.concordat[a-z.]*\\.[A-Z]\\w*");

    private static final List<String> EXCEPTIONS = List.of(
            // Service loaders or a launcher name them.
            "NodeProvider",
            "etcd.EtcdProvider",
            "jepsen.nemesis.ByzantineNode",
            // The Javadoc of DurableStore recommends them.
            "api.StoreDigest",
            "node.RocksDbLibrary",
            // Other packages need them, and they need what their own package hides.
            "jepsen.check.Knossos",
            "jepsen.check.SearchAlgorithm",
            "jepsen.history.EdnReader",
            "jepsen.history.HistoryBuilder",
            "jepsen.history.HistoryWriter",
            "jepsen.run.RunDirectory",
            "jepsen.run.TestRun",
            "jepsen.workload.ClusterWorkloads",
            // The simulator inspects and forges the protocols' messages.
            "pbft.Certificates",
            "pbft.PbftMessage",
            "pbft.UnguardedSigner",
            "raft.RaftMessage");

    @Test
    void everyExportedTypeIsShownOrNeededByAShownOne() throws Exception {
        Set<String> shown = namesInTheManual();
        SortedSet<String> unexplained = Exports.types();
        Deque<String> needed = new ArrayDeque<>(unexplained);
        needed.removeIf(type -> !shown.contains(type.substring(type.lastIndexOf('.') + 1)));
        while (!needed.isEmpty()) {
            String type = needed.pop();
            // The starter is not on this class path, and nothing else needs its types.
            if (unexplained.remove(type) && !type.startsWith("io.concordat.spring.")) {
                Class<?> loaded = Class.forName(type, false, getClass().getClassLoader());
                needed.addAll(all(OUR_TYPE, String.join(" ", signatures(loaded))));
            }
        }

        assertThat(unexplained)
                .map(type -> type.substring("io.concordat.".length()))
                .isSubsetOf(EXCEPTIONS);
    }

    private static Set<String> namesInTheManual() throws IOException {
        Path root = SourceTree.root();
        Set<String> names = new HashSet<>();
        for (String part : List.of("README.md", "docs", "examples")) {
            try (Stream<Path> files = Files.walk(root.resolve(part))) {
                for (Path file : files.toList()) {
                    if (file.toString().endsWith(".md") && !file.endsWith("docs/operate/older-releases.md")) {
                        names.addAll(all(NAME, String.join(" ", all(CODE, SourceTree.read(file)))));
                    } else if (file.toString().matches(".*src.main.*\\.java")) {
                        names.addAll(all(NAME, SourceTree.read(file)));
                    }
                }
            }
        }
        return names;
    }

    private static List<String> signatures(Class<?> type) {
        List<String> found = new ArrayList<>();
        Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .map(Type::getTypeName)
                .forEach(found::add);
        Stream.<Executable>concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                .filter(member -> isVisible(member.getModifiers()))
                .forEach(member -> found.add(member.toGenericString()));
        Stream.of(type.getFields()).forEach(field -> found.add(field.toGenericString()));
        Stream.of(type.getDeclaredClasses())
                .filter(nested -> isVisible(nested.getModifiers()))
                .forEach(nested -> found.addAll(signatures(nested)));
        return found;
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
}
