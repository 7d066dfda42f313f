package io.concordat.cli;

import io.concordat.cli.internal.NodeOptions;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The run whose classes {@code libexec/share-classes} stores: common commands, and nodes of both protocols that
 * connect, serve and restart. They share one process, because Java's AOT cache records only one.
 */
final class Training {
    private static final List<String> COMMANDS =
            List.of("counter add x", "counter get x", "status -o json", "snapshot save");

    private Training() {}

    /** Takes an empty directory. */
    public static void main(String[] args) {
        try {
            train(Path.of(args[0], "raft"), "raft", 2);
            train(Path.of(args[0], "pbft"), "pbft", 4);
            run("node --help", List.of());
            System.exit(0);
        } catch (StartRefused | RuntimeException e) {
            System.err.println("the training run has failed: " + e);
            System.exit(1);
        }
    }

    private static void train(Path cluster, String protocol, int size) throws StartRefused {
        String init = "init --set jvm.heap=128MiB --set disk.reserve=0 --protocol " + protocol + " --nodes " + size;
        run(init + " --base-port " + PortAllocator.freeRun(10 * size), List.of(cluster.toString()));
        List<String> where = List.of("--cluster", cluster.toString());
        NodeOptions.main(new String[] {"node", home(cluster, 1).toString()});
        run("cluster ps", where);
        List<RunningNode> nodes = new ArrayList<>();
        for (int node = 1; node <= size; node++) {
            nodes.add(start(cluster, node));
        }
        COMMANDS.forEach(command -> run(command + " --timeout 60s", where));
        nodes.get(size - 1).crash();
        nodes.set(size - 1, start(cluster, size));
        run(COMMANDS.get(0) + " --timeout 60s", where);
        nodes.forEach(RunningNode::crash);
    }

    private static Path home(Path cluster, int node) {
        return cluster.resolve("node-" + node);
    }

    private static RunningNode start(Path cluster, int node) throws StartRefused {
        return RunningNode.start(home(cluster, node), System.err::println);
    }

    private static void run(String words, List<String> paths) {
        List<String> command = new ArrayList<>(List.of(words.split(" ", -1)));
        command.addAll(paths);
        int status = Main.run(command.toArray(String[]::new));
        if (status != 0) {
            throw new IllegalStateException("`concordat " + words + "` has ended with " + status);
        }
    }
}
