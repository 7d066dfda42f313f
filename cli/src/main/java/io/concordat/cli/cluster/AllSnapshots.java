package io.concordat.cli.cluster;

import io.concordat.api.Outcome;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.remote.ClusterConnection;
import io.concordat.remote.Protocols;
import io.concordat.services.Services;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Lets every member of a group write a snapshot that holds all acknowledged commands. */
final class AllSnapshots {
    private static final long POLL_NANOS = 50_000_000;

    /** The state machine has rejected the query, or has thrown an exception. */
    private static final List<String> EXECUTED = List.of(ErrorCode.FAILED.name(), ErrorCode.INTERNAL.name());

    private AllSnapshots() {}

    /** Returns the index of each node's snapshot. */
    static Map<Integer, Long> save(ClusterConnection connection, Duration timeout) {
        ClusterClient client = connection.client();
        awaitRead(client, timeout);
        int matching = Protocols.named(connection.present().protocol())
                .replies()
                .matchingReplies(client.nodes().size());
        awaitLagging(client, matching, timeout);
        Map<Integer, CompletableFuture<Long>> asked = new TreeMap<>();
        client.nodes()
                .forEach(node -> asked.put(node, Administration.through(client).saveSnapshot(node, timeout)));
        Map<Integer, Long> saved = new TreeMap<>();
        asked.forEach((node, index) -> saved.put(node, ClientOptions.await(index, timeout)));
        return saved;
    }

    /** A member executes a query, even one that fails, only after all acknowledged commands. */
    private static void awaitRead(ClusterClient client, Duration timeout) {
        Outcome read = ClientOptions.awaitRead(client.query(Services.prefix("health"), timeout), timeout);
        String failure = "no leader has answered, so no snapshot was written: ";
        if (read instanceof Outcome.Refused refused && !EXECUTED.contains(refused.code())) {
            CommandFailed cause = CommandFailed.of(refused.code(), refused.message());
            throw cause.exit() == ErrorCode.WRONG_IDENTITY.exit()
                    ? cause
                    : CommandFailed.of(ErrorCode.NO_QUORUM.name(), failure + refused.message());
        }
        if (read instanceof Outcome.Unknown unknown) {
            throw CommandFailed.of(ErrorCode.NO_QUORUM.name(), failure + unknown.message());
        }
    }

    /** A query ends with the first {@code matching} answers. The others must reach the index of those. */
    private static void awaitLagging(ClusterClient client, int matching, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        ClusterStatus status = ClusterStatus.withoutHashes(client, timeout);
        long index = status.reachableNodes()
                .filter(node -> client.nodes().contains(node.getNode()))
                .map(StatusReply::getAppliedIndex)
                .sorted(Comparator.reverseOrder())
                .skip(matching - 1L)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        for (List<Integer> lagging = before(index, status, client);
                !lagging.isEmpty();
                lagging = before(index, status, client)) {
            if (System.nanoTime() - deadline >= 0) {
                throw CommandFailed.of(
                        ErrorCode.NO_QUORUM.name(),
                        "node " + lagging.get(0) + " has not caught up with the others, so no snapshot was written");
            }
            LockSupport.parkNanos(POLL_NANOS);
            status = ClusterStatus.withoutHashes(client, timeout);
        }
    }

    private static List<Integer> before(long index, ClusterStatus status, ClusterClient client) {
        return status.answers().entrySet().stream()
                .filter(node -> {
                    StatusReply reply = node.getValue().status();
                    return reply == null || reply.getAppliedIndex() < index;
                })
                .map(Map.Entry::getKey)
                .filter(client.nodes()::contains)
                .toList();
    }
}
