package io.concordat.client.internal.reads;

import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.reads.IdempotentRequests.FrameFactory;
import io.concordat.client.internal.reads.IdempotentRequests.Request;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The first attempt of a read at a learner or a Raft follower, whose answer alone is the result. If that node refuses
 * or is silent, the read is passed on to the group, which also reports all failures. Confined to the client's loop.
 */
public final class ReplicaReads {
    private final ClientContext context;
    private final NodeConnections connections;
    private final IdempotentRequests requests;
    private final Map<Long, CompletableFuture<Answer>> attempts = new TreeMap<>();

    /** The nodes that were unreachable or silent, and when to try them again. */
    private final Map<Integer, Long> avoidedUntil = new TreeMap<>();

    public ReplicaReads(ClientContext context, NodeConnections connections, IdempotentRequests requests) {
        this.context = context;
        this.connections = connections;
        this.requests = requests;
    }

    /** Completes {@code result}, or runs {@code otherwise}. */
    public void ask(int node, FrameFactory query, long deadline, CompletableFuture<Answer> result, Runnable otherwise) {
        if (context.isClosed() || requests.isFull() || isAvoided(node)) {
            otherwise.run();
            return;
        }
        CompletableFuture<Answer> attempt = new CompletableFuture<>();
        long number = requests.nextId();
        attempts.put(number, attempt);
        CompletableFuture<?> unused = attempt.whenComplete((answer, failure) -> {
            attempts.remove(number);
            if (answer instanceof Answer.QueryAnswer served && served.failure().none()) {
                context.answeredAt(served.position());
                context.deliver(result, () -> result.complete(served));
            } else if (!result.isDone()) {
                if (failure != null && !attempt.isCancelled()) {
                    avoid(node);
                }
                otherwise.run();
            }
        });
        Futures.whenDone(result, () -> {
            if (result.isCancelled()) {
                context.loop.execute(() -> attempt.cancel(false));
            }
        });
        // Half of the caller's time is left for the group.
        long now = context.now();
        requests.ask(new Request(node, now + (deadline - now) / 2, query, true), attempt);
    }

    /** After a failure, reads do not wait for the next connection: the host may be gone. */
    private boolean isAvoided(int node) {
        Long until = avoidedUntil.get(node);
        if (until != null && until <= context.now()) {
            if (connections.to(node) == null) {
                avoid(node);
            } else {
                avoidedUntil.remove(node);
            }
        }
        return avoidedUntil.containsKey(node);
    }

    private void avoid(int node) {
        avoidedUntil.put(node, context.now() + context.setup.timeouts().busyBackoff());
    }

    /** The epoch has ended, and a node may have become a PBFT voter, whose answer alone does not count. */
    public void passAllOn() {
        List.copyOf(attempts.values()).forEach(attempt -> attempt.cancel(false));
    }
}
