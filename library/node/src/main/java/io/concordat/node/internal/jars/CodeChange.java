package io.concordat.node.internal.jars;

import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;

/** Finds code that a deployment replaces. Added and removed classes, and the dates in a rebuilt jar, do not count. */
final class CodeChange {
    private CodeChange() {}

    /** Describes one replacement, for a message. Throws {@link ConfigRefused} if a jar cannot be read. */
    static Optional<String> between(NodeCode before, NodeCode after) {
        Set<String> hosted = before.machines().stream().map(NamedMachine::name).collect(Collectors.toSet());
        return after.machines().stream()
                .filter(machine ->
                        hosted.contains(machine.name()) && !before.machines().contains(machine))
                .map(machine -> "the machine " + machine.text() + " replaces another")
                .findFirst()
                .or(() -> changedClass(before, after).map(name -> name + " has changed"));
    }

    private static Optional<String> changedClass(NodeCode before, NodeCode after) {
        Map<String, Long> earlier = checksums(before);
        return checksums(after).entrySet().stream()
                .filter(entry -> !entry.getValue().equals(earlier.getOrDefault(entry.getKey(), entry.getValue())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** As in the JVM, the first jar that has a class provides it. */
    private static Map<String, Long> checksums(NodeCode code) {
        Map<String, Long> all = new LinkedHashMap<>();
        for (Path file : code.classPath()) {
            try (ZipFile jar = new ZipFile(file.toFile())) {
                jar.stream()
                        .filter(entry -> entry.getName().endsWith(".class"))
                        .filter(entry -> !entry.getName().endsWith("module-info.class"))
                        .forEach(entry -> all.putIfAbsent(entry.getName(), entry.getCrc()));
            } catch (IOException e) {
                throw ConfigRefused.usage("cannot read " + file + ": " + FileErrors.reason(e), "a readable jar");
            }
        }
        return all;
    }
}
