package io.concordat.remote;

import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientException;
import io.concordat.client.Leadership;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.change.Administration;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What administrators do to the groups of a cluster without changing its configuration. Nothing here blocks. */
final class GroupOperations {
    private static final int ENDED_AT_ONCE = 1_000;

    private final ConcordatClient client;
    private final Duration timeout;

    GroupOperations(ConcordatClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    CompletableFuture<List<SavedSnapshot>> saveSnapshots() {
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

    private CompletableFuture<SavedSnapshot> save(MemberStatus member, ClusterStatus status, long deadline) {
        long committed = status.members(member.group()).stream()
                .mapToLong(MemberStatus::commitIndex)
                .max()
                .orElseThrow();
        return of(member.group())
                .saveSnapshot(member.node(), committed, left(deadline))
                .thenApply(index -> new SavedSnapshot(member.group(), member.node(), index));
    }

    CompletableFuture<Leadership> transferLeadership(String group, int node) {
        return of(group).transferLeadership(node, timeout);
    }

    CompletableFuture<Integer> endSessions(String group, Bytes sessionOrKey) {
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

    CompletableFuture<Long> discardMessages(String group, OutboxRequest.Discard request) {
        return discardMessages(of(group), request, 0);
    }

    /** A large backlog takes many batches, so each has the whole timeout. */
    private CompletableFuture<Long> discardMessages(Administration group, OutboxRequest.Discard request, long before) {
        return group.discard(request, timeout)
                .thenCompose(some -> some == 0
                        ? CompletableFuture.completedFuture(before)
                        : discardMessages(group, request, before + some));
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
