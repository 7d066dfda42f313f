package io.concordat.remote;

import io.concordat.bytes.Bytes;
import io.concordat.client.Administration;
import io.concordat.client.ClientException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What administrators do to a running cluster. Futures fail with {@link ClientException}; WRONG_IDENTITY means that the
 * client has not connected with {@code admin.toml}. Thread-safe; nothing here blocks.
 *
 * @deprecated {@link ConcordatAdmin} has these calls, and all others of an administrator
 */
@Deprecated
public final class ClusterAdmin {

    private final ConcordatClient client;
    private final GroupOperations operations;

    ClusterAdmin(ConcordatClient client, Duration timeout) {
        this.client = client;
        this.operations = new GroupOperations(client, timeout);
    }

    /** A durable snapshot of {@code group} on {@code node}, which holds all batches up to {@code index}. */
    public record Snapshot(String group, int node, long index) {}

    /** The same with another timeout for each call. */
    public ClusterAdmin within(Duration limit) {
        return new ClusterAdmin(client, limit);
    }

    /**
     * Makes every node write a snapshot of every group, with all commands that were answered before. Fails with
     * NO_QUORUM if a node does not answer or has no leader.
     */
    public CompletableFuture<List<Snapshot>> saveSnapshots() {
        return operations.saveSnapshots().thenApply(all -> all.stream()
                .map(saved -> new Snapshot(saved.group(), saved.node(), saved.index()))
                .toList());
    }

    /** As {@link Administration#transferLeadership}. */
    public CompletableFuture<Administration.Leadership> transferLeadership(String group, int node) {
        return operations.transferLeadership(group, node);
    }

    /**
     * Ends the session of {@code group} with this id (16 bytes), or all sessions of this client key (32 bytes). Their
     * locks are free at once. Completes with the number of ended sessions.
     */
    public CompletableFuture<Integer> endSessions(String group, Bytes sessionOrKey) {
        return operations.endSessions(group, sessionOrKey);
    }
}
