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
 * The first attempt of a read at a learner, whose answer alone is the result. If the learner refuses or is silent, the
 * read is passed on to the voters, who also report all failures. Confined to the client's loop.
 */
public final class ReplicaReads {
    private final ClientContext context;
    private final NodeConnections connections;
    private final IdempotentRequests requests;
    private final Map<Long, CompletableFuture<Answer>> attempts = new TreeMap<>();

    /** The learners that were unreachable or silent, and when to try them again. */
    private final Map<Integer, Long> avoidedUntil = new TreeMap<>();

    public ReplicaReads(ClientContext context, NodeConnections connections, IdempotentRequests requests) {
        this.context = context;
        this.connections = connections;
        this.requests = requests;
    }

    /** Completes {@code result}, or runs {@code otherwise}. */
    public void ask(
            int learner, FrameFactory query, long deadline, CompletableFuture<Answer> result, Runnable otherwise) {
        if (context.isClosed() || requests.isFull() || isAvoided(learner)) {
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
                    avoid(learner);
                }
                otherwise.run();
            }
        });
        Futures.whenDone(result, () -> {
            if (result.isCancelled()) {
                context.loop.execute(() -> attempt.cancel(false));
            }
        });
        // Half of the caller's time is left for the voters.
        long now = context.now();
        requests.ask(new Request(learner, now + (deadline - now) / 2, query, true), attempt);
    }

    /** After a failure, reads do not wait for the next connection: the host may be gone. */
    private boolean isAvoided(int learner) {
        Long until = avoidedUntil.get(learner);
        if (until != null && until <= context.now()) {
            if (connections.to(learner) == null) {
                avoid(learner);
            } else {
                avoidedUntil.remove(learner);
            }
        }
        return avoidedUntil.containsKey(learner);
    }

    private void avoid(int learner) {
        avoidedUntil.put(learner, context.now() + context.setup.timeouts().busyBackoff());
    }

    /** The epoch has ended, and a learner may have become a voter, whose answer alone does not count. */
    public void passAllOn() {
        List.copyOf(attempts.values()).forEach(attempt -> attempt.cancel(false));
    }
}
