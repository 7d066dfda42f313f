package io.concordat.files;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the keys without names by their files in the directory of the cluster. */
public final class KeyFiles {
    private final Path top;
    private final List<KeyFile> files = new ArrayList<>();

    /** {@code node} is 0 outside the directory of a node. */
    private record KeyFile(Path path, int node, Bytes key) {}

    /** Directories of another cluster do not count: after a restore, their keys may still be enrolled. */
    public KeyFiles(Path directory, Bytes clusterId) {
        this.top = directory.toAbsolutePath().normalize();
        add(top.resolve(ClientFile.ADMIN), 0);
        add(top.resolve(ClientFile.NAME), nodeIn(top, clusterId));
        for (Path home : homes()) {
            int node = nodeIn(home, clusterId);
            if (node != 0) {
                add(home.resolve(ClientFile.NAME), node);
            }
        }
    }

    /** The file of each public key, relative to the directory. */
    public Map<Bytes, String> paths() {
        Map<Bytes, String> found = new HashMap<>();
        files.forEach(
                file -> found.putIfAbsent(file.key, top.relativize(file.path).toString()));
        return found;
    }

    /** By the number of the node. A key that was copied to the file of another owner is not that of one node. */
    public Map<Integer, Bytes> ofNodes() {
        Map<Integer, Bytes> found = new HashMap<>();
        for (KeyFile file : files) {
            if (file.node != 0
                    && files.stream().allMatch(other -> (other.node == file.node) == other.key.equals(file.key))) {
                found.put(file.node, file.key);
            }
        }
        return found;
    }

    private List<Path> homes() {
        try (Stream<Path> entries = Files.list(top)) {
            return entries.sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    private static int nodeIn(Path home, Bytes clusterId) {
        boolean ofCluster = Files.exists(home.resolve(NodeFile.NAME))
                && ifReadable(() ->
                                ClusterFile.read(home.resolve(ClusterFile.NAME)).id())
                        .equals(Optional.of(clusterId));
        return ofCluster ? ifReadable(() -> NodeFile.read(home).node()).orElse(0) : 0;
    }

    private void add(Path file, int node) {
        ifReadable(() -> ClientFile.read(file).key().publicKey())
                .ifPresent(key -> files.add(new KeyFile(file, node, key)));
    }

    private static <T> Optional<T> ifReadable(Supplier<T> reading) {
        try {
            return Optional.of(reading.get());
        } catch (ConfigRefused unreadable) {
            return Optional.empty();
        }
    }
}
