package io.concordat.client.internal.change;

import io.concordat.change.GroupDefinition;
import io.concordat.client.ClientException;
import io.concordat.client.internal.StatePoint;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the states of one group at several nodes. Raft runs on when replicas differ, and PBFT stops. Confined to the
 * client's loop.
 */
final class StateComparison {
    /** How long nodes wait for the common index if the log stops growing. */
    private static final int WAIT_MILLIS = 500;
    /** How far ahead of a growing log the first common index is. It doubles whenever a node has passed it. */
    private static final long FIRST_LEAD_NANOS = 50_000_000;

    private static final long LONGEST_LEAD_NANOS = 400_000_000;
    private static final long PAUSE_NANOS = 10_000_000;

    private final ClientCore client;
    private final ClientContext context;
    private final GroupDefinition group;
    private final List<Integer> nodes;
    private final long deadline;
    private final CompletableFuture<Void> equal = new CompletableFuture<>();
    private long lead = FIRST_LEAD_NANOS;
    private long highest = -1;
    private long seenAt;

    private StateComparison(ClientCore client, GroupDefinition group, List<Integer> nodes, long deadline) {
        this.client = client;
        this.context = client.context;
        this.group = group;
        this.nodes = nodes;
        this.deadline = deadline;
    }

    /** Fails with VERIFICATION_FAILED if the states differ, and with NOT_READY if no common index was found in time. */
    static CompletableFuture<Void> of(ClientCore client, GroupDefinition group, List<Integer> nodes, long deadline) {
        StateComparison comparison = new StateComparison(client, group, nodes, deadline);
        comparison.ask(0);
        return comparison.equal;
    }

    private void ask(long index) {
        long by = Math.max(deadline, context.now() + context.setup.timeouts().attempt());
        IdempotentRequests.FrameFactory question = id -> Messages.status(group.id(), id, index, WAIT_MILLIS);
        CompletableFuture<?> unused = new Poll<StatusReply>(context.loop, nodes)
                .ask(
                        node -> client.ask(new IdempotentRequests.Request(node, by, question, true))
                                .thenApply(answer -> ((Answer.StatusAnswer) answer).status()),
                        answers -> false,
                        0)
                .thenAccept(this::compare);
    }

    private void compare(Poll<StatusReply> poll) {
        Collection<StatusReply> all = poll.answers.values();
        if (!poll.failures.isEmpty()) {
            fail(ErrorCode.NOT_READY, "cannot be compared" + Survey.listed(poll.failures, client.history()));
        } else if (all.stream().noneMatch(status -> status.getStateHash().isEmpty())
                && all.stream().map(StatePoint::of).distinct().count() == 1) {
            decide(poll.answers, all.iterator().next().getStateIndex());
        } else if (context.now() >= deadline) {
            fail(ErrorCode.NOT_READY, "were not compared in time: the nodes did not reach a common index");
        } else {
            long index = nextIndex(
                    all.stream().mapToLong(StatusReply::getAppliedIndex).max().orElse(0));
            context.loop.schedule(PAUSE_NANOS, () -> ask(index));
        }
    }

    private long nextIndex(long applied) {
        long now = context.now();
        long ahead = 0;
        if (highest >= 0 && applied > highest) {
            ahead = 1 + (long) ((double) (applied - highest) * lead / Math.max(1, now - seenAt));
            lead = Math.min(LONGEST_LEAD_NANOS, 2 * lead);
        }
        highest = applied;
        seenAt = now;
        return applied + ahead;
    }

    private void decide(Map<Integer, StatusReply> answers, long index) {
        Map<Object, List<Integer>> byHash = new LinkedHashMap<>();
        answers.forEach((node, status) -> byHash.computeIfAbsent(status.getStateHash(), hash -> new ArrayList<>())
                .add(node));
        if (byHash.size() == 1) {
            equal.complete(null);
        } else {
            fail(
                    ErrorCode.VERIFICATION_FAILED,
                    "differ at index " + index + " between the nodes " + byHash.values() + ", and pbft would stop."
                            + " Make the state machine deterministic, and replace the members that differ");
        }
    }

    private void fail(ErrorCode code, String what) {
        equal.completeExceptionally(new ClientException(code, "the states of group '" + group.name() + "' " + what));
    }
}
