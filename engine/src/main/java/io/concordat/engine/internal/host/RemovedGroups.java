package io.concordat.engine.internal.host;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.epoch.kept.NodeStorage;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The groups of a node from their removal until they are erased. A group stops as soon as the node has the certificate
 * of its removal. It is erased only when group 0 has entered an epoch without it: until then a restart would run it
 * again, and it must not have forgotten its votes. Thread-safe.
 */
final class RemovedGroups {
    private static final Logger LOG = Logs.of(RemovedGroups.class);

    private final NodeStorage node;
    private final GroupEraser eraser;

    // All under this.
    private final List<Leaving> leaving = new ArrayList<>();
    private final Map<String, CompletableFuture<Void>> onTrial = new TreeMap<>();
    private @Nullable Loop loop;
    private boolean closed;

    /** {@code due} is completed when group 0 has entered an epoch without it. */
    private record Leaving(int id, String name, CompletableFuture<Void> due, CompletableFuture<Void> erased) {}

    RemovedGroups(NodeStorage node) {
        this.node = node;
        this.eraser = new GroupEraser(node.setup, node.epochs);
    }

    /** {@code group} is part of {@code last}, and not of {@code epoch}. */
    synchronized void stop(GroupHost group, Configuration last, long epoch) {
        LOG.info("group {}: it was removed from the cluster, and this node deletes its data", group.name());
        add(
                group.id,
                last,
                group.remove(epoch),
                then -> group.loops.protocol.execute(() -> node.writer.erase(group.storage.log, then)));
    }

    /** For a group that this run has not started. {@code last}: see {@link GroupEraser#lastWith}. */
    synchronized void discard(int id, Configuration last, RecordLog log) {
        add(id, last, CompletableFuture.completedFuture(null), then -> node.writer.erase(log, then));
    }

    private void add(int id, Configuration last, CompletableFuture<Void> stopped, Consumer<Runnable> erasesLog) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        CompletableFuture<Void> erased =
                CompletableFuture.allOf(stopped, due).thenCompose(both -> erase(id, last, erasesLog));
        Leaving one = new Leaving(id, last.group(id).map(GroupDefinition::name).orElse(""), due, erased);
        leaving.add(one);
        CompletableFuture<Void> unused = erased.thenRun(() -> forget(one));
    }

    /** The program may close its stores after the node, so nothing begins then. */
    private synchronized CompletableFuture<Void> erase(int id, Configuration last, Consumer<Runnable> erasesLog) {
        return closed ? new CompletableFuture<>() : eraser.erase(id, last, loop(), erasesLog);
    }

    private Loop loop() {
        if (loop == null) {
            loop = node.setup.runtime().newPooledLoop("erase");
        }
        return loop;
    }

    private synchronized void forget(Leaving one) {
        leaving.remove(one);
    }

    /** Group 0 runs in {@code configuration}, and a restart would find it there. */
    synchronized void entered(Configuration configuration) {
        for (Leaving one : List.copyOf(leaving)) {
            if (configuration.hasRemoved(one.id)) {
                one.due.complete(null);
            }
        }
    }

    /** Keeps a new group from starting while a trial uses its store, until the result is run. One trial at a time. */
    synchronized Runnable lendStore(String name) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        onTrial.put(name, returned);
        return () -> {
            synchronized (this) {
                onTrial.remove(name);
            }
            returned.complete(null);
        };
    }

    /** Complete when neither a removed group nor a trial uses the store that a new group with this name would get. */
    synchronized CompletableFuture<Void> storeFree(String name) {
        CompletableFuture<Void> trial = onTrial.get(name);
        return trial == null ? erased(name) : CompletableFuture.allOf(trial, erased(name));
    }

    /** Complete unless a removed group with this name may still use the store that a new one would get. */
    synchronized CompletableFuture<Void> erased(String name) {
        return CompletableFuture.allOf(leaving.stream()
                .filter(one -> one.name.equals(name))
                .map(Leaving::erased)
                .toArray(CompletableFuture[]::new));
    }

    synchronized void close() {
        closed = true;
    }
}
