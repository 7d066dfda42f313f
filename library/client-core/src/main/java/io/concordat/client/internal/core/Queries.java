package io.concordat.client.internal.core;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.client.internal.reads.OwnFollowerReads;
import io.concordat.client.internal.reads.ReplicaReads;
import io.concordat.client.internal.reads.UnorderedReads;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.CallFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Decides where a client asks a query: at the leader (under PBFT, all voters), at one replica, or at its own follower.
 * The methods that ask are thread-safe and do not block. The others run on the client's loop.
 */
public final class Queries {
    /** More than a frame adds to its query. */
    private static final int QUERY_OVERHEAD = 64;

    private final ClientCore client;
    private final ClientContext context;
    private final IdempotentRequests calls;
    private final UnorderedReads reads;
    private final ReplicaReads replicas;
    private final OwnFollowerReads ownFollower;

    /** The client has its context, connections and router by now. */
    Queries(ClientCore client, IdempotentRequests calls) {
        this.client = client;
        this.context = client.context;
        this.calls = calls;
        this.reads = new UnorderedReads(context, client.router, client.connections, calls);
        this.replicas = new ReplicaReads(context, client.connections, calls, this::answersAlone);
        this.ownFollower = new OwnFollowerReads(context, calls);
    }

    /** See {@link ClientCore#query(Bytes, int, Duration)}. */
    CompletableFuture<Outcome> query(Bytes query, int node, Duration timeout) {
        ObservedCalls observed = context.observed;
        return observed == null
                ? unobserved(query, node, timeout)
                : observed.query(() -> unobserved(query, node, timeout));
    }

    /** A {@code node} that is no learner, or cannot answer, leads to a linearizable read, which is never too old. */
    public CompletableFuture<Outcome> queryStale(Bytes query, long position, int node, Duration timeout) {
        long by = context.deadline(timeout);
        return client.isLearner(node)
                ? queryAtReplica(
                        query,
                        node,
                        by,
                        id -> Messages.stale(context.setup.group(), id, query, context.timeoutMillis(by), position))
                : unobserved(query, node, timeout);
    }

    private CompletableFuture<Outcome> queryAtReplica(
            Bytes query, int node, long by, IdempotentRequests.FrameFactory question) {
        CompletableFuture<Answer> answer = new CallFuture<>();
        CompletableFuture<Outcome> outcome = outcome(answer);
        Runnable atVoters = () -> reads.ask(query, read(query, by), answer);
        calls.handover.submit(() -> replicas.ask(node, question, by, answer, atVoters));
        return outcome;
    }

    /** Whether a reader that names {@code node} takes its answer: that of a learner, or of any Raft member. */
    private boolean answersAlone(int node) {
        ClientSetup setup = context.setup;
        return client.isLearner(node)
                || (!setup.replies().everyMember() && setup.nodes().contains(node));
    }

    private IdempotentRequests.Request read(Bytes query, long by) {
        return new IdempotentRequests.Request(
                0, by, id -> client.router.routing().query(id, query, context.timeoutMillis(by)), false);
    }

    private CompletableFuture<Outcome> unobserved(Bytes query, int node, Duration timeout) {
        if (node != 0 && !context.setup.replies().everyMember()) {
            client.mustKnow(node);
        }
        long by = context.deadline(timeout);
        if (!client.followsEpochs() || fitsLimits(query)) {
            return queryBy(query, node, by);
        }
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        client.refresh.before(true, () -> context.deliver(() -> refreshed.complete(null)));
        return refreshed.thenCompose(done -> queryBy(query, node, by));
    }

    private boolean fitsLimits(Bytes query) {
        int longest = context.setup.replies().everyMember()
                ? context.setup.limits().bundleBytes()
                : context.setup.limits().clientFrameBytes() - QUERY_OVERHEAD;
        return query.length() <= longest;
    }

    private IdempotentRequests.FrameFactory anywhere(Bytes query, long by) {
        return id -> Messages.query(context.setup.group(), id, query, context.timeoutMillis(by), true);
    }

    /** See {@link OwnFollowerReads}. */
    public CompletableFuture<Outcome> queryAtOwnFollower(Bytes query, int node, Duration timeout) {
        if (!fitsLimits(query)) {
            return unobserved(query, 0, timeout);
        }
        long by = context.deadline(timeout);
        CompletableFuture<Answer> answer = new CallFuture<>();
        CompletableFuture<Outcome> outcome = outcome(answer);
        calls.handover.submit(() -> {
            if (answersAlone(node)) {
                // Half of the caller's time is left for the leader.
                long half = by - (by - context.now()) / 2;
                ownFollower.ask(
                        new IdempotentRequests.Request(node, half, anywhere(query, by), true), read(query, by), answer);
            } else {
                reads.ask(query, read(query, by), answer);
            }
        });
        return outcome;
    }

    private CompletableFuture<Outcome> queryBy(Bytes query, int node, long by) {
        if (context.setup.replies().everyMember()
                && query.length() > context.setup.limits().bundleBytes()) {
            return CompletableFuture.completedFuture(new Outcome.Refused(
                    ErrorCode.MALFORMED.name(),
                    "a query of " + query.length() + " bytes is too long; limits.bundle-bytes is "
                            + context.setup.limits().bundleBytes()));
        }
        if (answersAlone(node)) {
            return queryAtReplica(query, node, by, anywhere(query, by));
        }
        CompletableFuture<Answer> answer = new CallFuture<>();
        CompletableFuture<Outcome> outcome = outcome(answer);
        calls.handover.submit(() -> reads.ask(query, read(query, by), answer));
        return outcome;
    }

    private static CompletableFuture<Outcome> outcome(CompletableFuture<Answer> answer) {
        CompletableFuture<Outcome> outcome = new CallFuture<>(answer);
        CompletableFuture<?> unused =
                answer.handle((given, failure) -> outcome.complete(Messages.outcome(given, failure)));
        return outcome;
    }

    /** See {@link UnorderedReads#answered}. */
    boolean answered(int node, Answer.QueryAnswer answer) {
        return reads.answered(node, answer);
    }

    void lost(int node) {
        reads.lost(node);
    }

    void epochBegan() {
        replicas.epochBegan();
        ownFollower.passAllOn();
        reads.orderAll();
    }

    /** Turns every waiting query into an ordinary request, which {@link IdempotentRequests#close} then ends. */
    void passAllOn() {
        replicas.passAllOn();
        ownFollower.passAllOn();
        reads.orderAll();
    }
}
