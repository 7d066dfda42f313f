package io.concordat.cli.command;

import io.concordat.cli.ClientOptions;
import io.concordat.files.ClientFile;
import io.concordat.node.NodeProcesses;
import io.concordat.remote.ClusterConnection;
import io.concordat.remote.ConnectionPool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The first connection of a JVM takes a third as long as the start of a node. So a command that waits for starting
 * nodes makes that connection meanwhile, to another member, and discards it.
 */
final class ClientWarmUp implements NodeProcesses.LaunchCustomizer, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Path directory;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> running;

    ClientWarmUp(Path directory) {
        this.directory = directory;
    }

    @Override
    public void prepare(int node, ProcessBuilder process) {
        if (running == null) {
            running = CompletableFuture.runAsync(() -> connect(node), task -> new Thread(task, "warm-up").start());
        }
    }

    private void connect(int starting) {
        try {
            NodeProcesses processes = new NodeProcesses(directory);
            Path files = processes.clientDirectory();
            ClientFile identity = ClientFile.read(ClientOptions.identity(files));
            try (ConnectionPool pool = new ConnectionPool(files, processes.cluster(), processes.history(), identity);
                    ClusterConnection connection =
                            pool.connect(processes.cluster().groups().get(0).name())) {
                connection.client().nodes().stream()
                        .filter(node -> node != starting)
                        .findFirst()
                        .map(node -> connection.client().status(node, Long.MAX_VALUE, Duration.ZERO, TIMEOUT))
                        .ifPresent(
                                answer -> CompletableFuture.anyOf(answer, over).join());
            }
        } catch (RuntimeException e) {
            // The command's own connection reports the cause.
            LoggerFactory.getLogger(ClientWarmUp.class).debug("the warm-up has failed", e);
        }
    }

    @Override
    public void close() {
        over.complete(true);
        if (running != null) {
            running.join();
        }
    }
}
