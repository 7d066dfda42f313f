package io.concordat.cli.change;

import io.concordat.bytes.Bytes;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.launch.NodeProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of init have no names, so they are known only by their files in the directory of the cluster. */
final class KeyFiles {
    private final Path top;
    private final NodeProcesses nodes;

    KeyFiles(Path directory) {
        this.top = directory.toAbsolutePath().normalize();
        this.nodes = new NodeProcesses(top);
    }

    /** The file of each public key, relative to the directory. */
    Map<Bytes, String> paths() {
        Map<Bytes, String> found = new HashMap<>();
        all().forEach(file ->
                key(file).ifPresent(key -> found.put(key, top.relativize(file).toString())));
        return found;
    }

    /** By the number of the node. A key that was copied to another of these files is not that of one node. */
    Map<Integer, Bytes> ofNodes() {
        List<Bytes> keys = all().stream().flatMap(file -> key(file).stream()).toList();
        Map<Integer, Bytes> found = new HashMap<>();
        for (int node : nodes.nodes()) {
            key(nodes.home(node).resolve(ClientFile.NAME))
                    .filter(key -> Collections.frequency(keys, key) == 1)
                    .ifPresent(key -> found.put(node, key));
        }
        return found;
    }

    private List<Path> all() {
        List<Path> files = new ArrayList<>(List.of(top.resolve(ClientFile.NAME), top.resolve(ClientFile.ADMIN)));
        nodes.nodes().forEach(node -> files.add(nodes.home(node).resolve(ClientFile.NAME)));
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
