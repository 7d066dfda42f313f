package io.concordat.node.internal.directory;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the directories of nodes in a directory. Those of init are called {@code node-I}. A node that has joined may
 * have any name, and the directory may be that of one node. Thread-safe.
 */
public final class NodeHomes {
    private final Path directory;
    private final Path shared;
    private final ClusterFile first;
    /** The node of each directory that was read. */
    private final Map<Path, Integer> numbers = new ConcurrentHashMap<>();

    public NodeHomes(Path directory) {
        this.directory = directory;
        this.shared = shared(directory);
        this.first = ClusterFile.read(shared.resolve(ClusterFile.NAME));
    }

    /** {@code directory}, or a node that has joined in it if it has no cluster.toml of its own. */
    public static Path shared(Path directory) {
        return Files.notExists(directory.resolve(ClusterFile.NAME))
                ? withNodeFile(directory).stream()
                        .filter(home -> Files.exists(home.resolve(EpochsFile.NAME)))
                        .findFirst()
                        .orElse(directory)
                : directory;
    }

    public Path shared() {
        return shared;
    }

    public ClusterFile first() {
        return first;
    }

    public Path of(int node) {
        return all().getOrDefault(node, usual(node));
    }

    private Path usual(int node) {
        return directory.resolve("node-" + node);
    }

    public SortedMap<Integer, Path> all() {
        SortedMap<Integer, Path> found = new TreeMap<>();
        if (Files.exists(directory.resolve(NodeFile.NAME))) {
            found.put(
                    numbers.computeIfAbsent(
                            directory, home -> NodeFile.read(home).node()),
                    directory);
            return found;
        }
        List<Integer> founders =
                first.nodes().stream().map(ClusterFile.NodeEntry::node).toList();
        founders.stream().filter(node -> Files.isDirectory(usual(node))).forEach(node -> found.put(node, usual(node)));
        for (Path home : withNodeFile(directory)) {
            int node = numbers.computeIfAbsent(home, this::number);
            // Another directory with the number of a known node is a copy.
            if (node > 0 && !founders.contains(node) && (home.equals(usual(node)) || !found.containsKey(node))) {
                found.values().remove(home);
                found.put(node, home);
            }
        }
        return found;
    }

    /** 0 if it is no node of this cluster. The start of {@code node-I} says what is wrong with its files. */
    private int number(Path home) {
        try {
            return ClusterFile.read(home.resolve(ClusterFile.NAME)).id().equals(first.id())
                    ? NodeFile.read(home).node()
                    : 0;
        } catch (ConfigRefused e) {
            String name = String.valueOf(home.getFileName());
            return name.matches("node-\\d{1,9}") ? Integer.parseInt(name.substring("node-".length())) : 0;
        }
    }

    private static List<Path> withNodeFile(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.exists(entry.resolve(NodeFile.NAME)))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /** The newest that the directory or one of its nodes has stored. */
    public EpochHistory history() {
        List<Path> places = new ArrayList<>(List.of(shared));
        for (Path home : all().values()) {
            places.addAll(List.of(home, home.resolve(NodeFile.DATA)));
        }
        return EpochsFile.newest(places, first);
    }
}
