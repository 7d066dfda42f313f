package io.concordat.cli.cluster;

import io.concordat.change.internal.EpochHistory;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.text.internal.Logs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the nodes while they start. The first connection of a JVM takes a third as long as the start of a node,
 * and a later handshake would wait behind all the entries that the node has missed.
 */
final class EarlyClient implements NodeProcesses.LaunchCustomizer, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long REDIAL_MILLIS = 150;

    private final Path directory;
    private @Nullable CompletableFuture<@Nullable LocalClient> opening;
    private volatile boolean taken;

    EarlyClient(Path directory) {
        this.directory = directory;
    }

    @Override
    public void prepare(int node, ProcessBuilder process) {
        if (opening == null && !taken) {
            opening = CompletableFuture.supplyAsync(this::open, task -> new Thread(task, "early-client").start());
        }
    }

    /** The early client if it is still unused and of the right epoch, or else a new one. The caller closes it. */
    LocalClient take(NodeProcesses processes, EpochHistory history) {
        LocalClient early = take();
        if (early != null && early.epoch() == history.epoch()) {
            return early;
        }
        if (early != null) {
            early.close();
        }
        return new LocalClient(processes, history);
    }

    private @Nullable LocalClient take() {
        taken = true;
        LocalClient early = opening == null ? null : opening.join();
        opening = null;
        return early;
    }

    private @Nullable LocalClient open() {
        try {
            NodeProcesses processes = new NodeProcesses(directory);
            LocalClient client = new LocalClient(processes, processes.history());
            client.firstGroup().nodes().forEach(node -> dial(client.firstGroup(), node));
            return client;
        } catch (RuntimeException e) {
            // The command opens another client, and reports the cause.
            Logs.of(EarlyClient.class).debug("the early client did not open", e);
            return null;
        }
    }

    private void dial(ClientCore client, int node) {
        if (!taken) {
            var unused = ServiceWait.askStatus(client, node, TIMEOUT).exceptionally(refused -> {
                CompletableFuture.delayedExecutor(REDIAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> dial(client, node));
                return null;
            });
        }
    }

    @Override
    public void close() {
        LocalClient unused = take();
        if (unused != null) {
            unused.close();
        }
    }
}
