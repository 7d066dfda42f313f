package io.concordat.remote;

import io.concordat.bytes.Bytes;
import io.concordat.client.Administration;
import io.concordat.client.ClientException;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What administrators do to a running cluster. Futures fail with {@link ClientException}; WRONG_IDENTITY means that the
 * client has not connected with {@code admin.toml}. Thread-safe; nothing here blocks.
 */
public final class ClusterAdmin {
    private static final int ENDED_AT_ONCE = 1_000;

    private final ConcordatClient client;
    private final Duration timeout;

    ClusterAdmin(ConcordatClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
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
        long deadline = deadline();
        return client.status(timeout).thenCompose(status -> {
            for (MemberStatus member : status.members()) {
                if (member.leader() == 0) {
                    throw new ClientException(ErrorCode.NO_QUORUM, "no snapshot was written: " + member);
                }
            }
            return Futures.results(status.members().stream()
                    .map(member -> save(member, status, deadline))
                    .toList());
        });
    }

    private CompletableFuture<Snapshot> save(MemberStatus member, ClusterStatus status, long deadline) {
        long committed = status.members(member.group()).stream()
                .mapToLong(MemberStatus::commitIndex)
                .max()
                .orElseThrow();
        return of(member.group())
                .saveSnapshot(member.node(), committed, left(deadline))
                .thenApply(index -> new Snapshot(member.group(), member.node(), index));
    }

    /** As {@link Administration#transferLeadership}. */
    public CompletableFuture<Administration.Leadership> transferLeadership(String group, int node) {
        return of(group).transferLeadership(node, timeout);
    }

    /**
     * Ends the session of {@code group} with this id (16 bytes), or all sessions of this client key (32 bytes). Their
     * locks are free at once. Completes with the number of ended sessions.
     */
    public CompletableFuture<Integer> endSessions(String group, Bytes sessionOrKey) {
        return endSessions(of(group), sessionOrKey, deadline());
    }

    private static CompletableFuture<Integer> endSessions(Administration group, Bytes whose, long deadline) {
        CompletableFuture<Integer> some = group.endSessions(whose, left(deadline));
        return Futures.cancelling(
                some,
                some.thenCompose(ended -> ended < ENDED_AT_ONCE
                        ? some
                        : endSessions(group, whose, deadline).thenApply(more -> ended + more)));
    }

    private Administration of(String group) {
        return Administration.through(client.clientGroup(group).client());
    }

    private long deadline() {
        return System.nanoTime() + Durations.nanos(timeout);
    }

    private static Duration left(long deadline) {
        return Duration.ofNanos(deadline - System.nanoTime());
    }
}
