package io.concordat.cli.live;

import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Nodes in this process, on disk and on loopback, driven through the program. */
final class TestCluster implements AutoCloseable {
    private final Path directory;
    private final TreeMap<Integer, RunningNode> running = new TreeMap<>();

    /** Makes and starts it. */
    TestCluster(Path directory, int nodes, String... options) throws StartRefused {
        this.directory = directory;
        List<String> arguments = new ArrayList<>(List.of("init", directory.toString(), "--nodes", "" + nodes));
        arguments.addAll(List.of("--base-port", "" + PortAllocator.freeRun(10 * nodes)));
        arguments.addAll(List.of(options));
        Ran.concordat(arguments.toArray(String[]::new)).exits(0);
        for (int node = 1; node <= nodes; node++) {
            start(node);
        }
    }

    Path directory() {
        return directory;
    }

    Path home(int node) {
        return directory.resolve("node-" + node);
    }

    ClusterFile facts() {
        return ClusterFile.read(directory.resolve(ClusterFile.NAME));
    }

    void start(int node) throws StartRefused {
        running.put(node, RunningNode.start(home(node), reason -> {}));
    }

    void stop(int node) {
        RunningNode one = running.remove(node);
        if (one != null) {
            one.close();
        }
    }

    /** Closes the connections first, so that the node hands nothing over. */
    void crash(int node) {
        RunningNode one = running.remove(node);
        if (one != null) {
            one.crash();
        }
    }

    /** A command of this cluster, with {@code -o json}. */
    Ran json(String command) {
        return Ran.json(arguments(command));
    }

    Ran text(String command) {
        return Ran.concordat(arguments(command));
    }

    private String[] arguments(String command) {
        // The default timeout of these commands is too short for a slow machine.
        boolean hasty = command.matches("(counter|limit|session|snapshot|lock) .*") && !command.contains("--timeout");
        return (command + (hasty ? " --timeout 30s" : "") + " --cluster " + directory).split(" ");
    }

    @Override
    public void close() {
        running.values().forEach(RunningNode::close);
        running.clear();
    }
}
