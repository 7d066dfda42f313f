package io.concordat.files;

import io.concordat.bytes.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** The keys of init have no names, so they are known only by their files in the directory of the cluster. */
public final class KeyFiles {
    private final Path top;
    private final List<Integer> nodes;
    private final IntFunction<Path> homes;

    public KeyFiles(Path directory, List<Integer> nodes, IntFunction<Path> homes) {
        this.top = directory.toAbsolutePath().normalize();
        this.nodes = nodes;
        this.homes = homes;
    }

    /** The file of each public key, relative to the directory. */
    public Map<Bytes, String> paths() {
        Map<Bytes, String> found = new HashMap<>();
        all().forEach(file ->
                key(file).ifPresent(key -> found.put(key, top.relativize(file).toString())));
        return found;
    }

    /** By the number of the node. A key that was copied to another of these files is not that of one node. */
    public Map<Integer, Bytes> ofNodes() {
        List<Bytes> keys = all().stream().flatMap(file -> key(file).stream()).toList();
        Map<Integer, Bytes> found = new HashMap<>();
        for (int node : nodes) {
            key(homes.apply(node).resolve(ClientFile.NAME))
                    .filter(key -> Collections.frequency(keys, key) == 1)
                    .ifPresent(key -> found.put(node, key));
        }
        return found;
    }

    private List<Path> all() {
        List<Path> files = new ArrayList<>(List.of(top.resolve(ClientFile.NAME), top.resolve(ClientFile.ADMIN)));
        nodes.forEach(node -> files.add(homes.apply(node).resolve(ClientFile.NAME)));
        return files.stream().distinct().toList();
    }

    private static Optional<Bytes> key(Path file) {
        try {
            return Optional.of(ClientFile.read(file).key().publicKey());
        } catch (ConfigRefused unreadable) {
            return Optional.empty();
        }
    }
}
