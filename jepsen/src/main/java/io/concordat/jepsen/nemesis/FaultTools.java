package io.concordat.jepsen.nemesis;

import io.concordat.files.NodeFile;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.cluster.TestedCluster.Addresses;
import io.concordat.node.internal.launch.NodeMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What faults need beside the cluster, prepared before it starts. */
public final class FaultTools implements AutoCloseable {
    private final @Nullable Interposer interposer;
    private final @Nullable PowerCutDisks disks;
    private final @Nullable Namespaces namespaces;
    private final Map<Integer, String> byzantine = new TreeMap<>();

    /** One tool. */
    public enum Tool {
        /** Every node preloads the library that changes clocks and fails file operations. */
        INTERPOSER,
        /** Every node's data is on a file system of its own. */
        OWN_DISKS,
        /** Every node runs in a network namespace of its own. */
        NAMESPACES;

        /** Why this machine does not have it; empty when it does. */
        Optional<String> missing(HostCapabilities machine) {
            return switch (this) {
                case INTERPOSER -> Interposer.missing(machine);
                case OWN_DISKS -> PowerCutDisks.missing(machine);
                case NAMESPACES -> Namespaces.missing(machine);
            };
        }
    }

    /** @param port the first of the run's own */
    public FaultTools(Path directory, Set<Tool> needed, int nodes, int port) throws IOException {
        interposer = needed.contains(Tool.INTERPOSER) ? Interposer.make(directory.resolve("interposer")) : null;
        disks = needed.contains(Tool.OWN_DISKS) ? new PowerCutDisks() : null;
        namespaces = needed.contains(Tool.NAMESPACES) ? Namespaces.make(nodes, port) : null;
    }

    /** The addresses of the nodes. */
    public Addresses addresses() {
        return namespaces == null ? Addresses.LOOPBACK : namespaces;
    }

    /** Changes how a node's process is started. */
    public void prepare(int node, ProcessBuilder process) {
        if (interposer != null) {
            interposer.prepare(node, process);
        }
        if (namespaces != null) {
            process.command().addAll(0, namespaces.inside(node));
        }
        String kinds = byzantine.get(node);
        if (kinds != null) {
            process.command()
                    .replaceAll(word -> word.equals(NodeMain.class.getName()) ? ByzantineNode.class.getName() : word);
            process.command().add(kinds);
        }
    }

    /** From its next start on the node behaves in these ways; correctly when {@code kinds} is empty. */
    void setByzantine(int node, String kinds) {
        if (kinds.isEmpty()) {
            byzantine.remove(node);
        } else {
            byzantine.put(node, kinds);
        }
    }

    /** Call it when the nodes' directories exist and no node runs. */
    public void mount(TestedCluster cluster) throws IOException {
        if (disks != null) {
            for (int node : cluster.nodes()) {
                disks.mount(cluster.processes().home(node).resolve(NodeFile.DATA));
            }
        }
    }

    Interposer interposer() {
        return Objects.requireNonNull(interposer, "no nemesis needs the interposer");
    }

    PowerCutDisks disks() {
        return Objects.requireNonNull(disks, "no nemesis needs disks");
    }

    Namespaces namespaces() {
        return Objects.requireNonNull(namespaces, "no nemesis needs namespaces");
    }

    /** The kernel drops no packets any more. */
    void restorePackets() throws IOException {
        if (namespaces != null) {
            namespaces.restore();
        }
    }

    /** After the last process has ended. */
    @Override
    public void close() throws IOException {
        try (Namespaces last = namespaces) {
            if (disks != null) {
                disks.close();
            }
        }
    }
}
