package io.concordat.client.internal.reads;

import io.concordat.api.Condition;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.reads.IdempotentRequests.FrameFactory;
import io.concordat.client.internal.reads.IdempotentRequests.Request;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.WakeUp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads at a learner or a Raft follower that the caller has named, and whose answer alone is the result. If that node
 * refuses, or is silent for half of the remaining time, the read is passed on to the group.
 *
 * <p>A long query should not move to the voters, which its caller wanted to spare. So a node that reports that it is
 * ready does not count as silent, and a long query that a change has interrupted begins there again. Confined to the
 * client's loop.
 */
public final class ReplicaReads {
    /** A younger read is probably short, and the voters answer it sooner than a node that is changing. */
    private static final long LONG_NANOS = 200_000_000;

    private static final long RETRY_NANOS = 100_000_000;
    /** The longest pause between two requests for a node's status. A read with less time left stays at a ready node. */
    private static final long PROBE_NANOS = 1_000_000_000;

    private static final Set<String> HARMLESS_TO_READS = Set.of(Condition.MISSING_LINK, Condition.DISK_FULL);

    private final ClientContext context;
    private final NodeConnections connections;
    private final IdempotentRequests requests;
    private final IntPredicate answersAlone;
    private final WakeUp wakeUp;
    private final Set<Read> open = new LinkedHashSet<>();
    /** The nodes whose status is awaited. */
    private final Set<Integer> probed = new TreeSet<>();

    /** The nodes that were unreachable or silent, and when to try them again. */
    private final Map<Integer, Long> avoidedUntil = new TreeMap<>();

    /** {@code answersAlone} is false for a PBFT voter, and may change with each epoch. */
    public ReplicaReads(
            ClientContext context,
            NodeConnections connections,
            IdempotentRequests requests,
            IntPredicate answersAlone) {
        this.context = context;
        this.connections = connections;
        this.requests = requests;
        this.answersAlone = answersAlone;
        this.wakeUp =
                new WakeUp(context.loop, context.clock, () -> List.copyOf(open).forEach(Read::check));
    }

    /** Completes {@code result}, or runs {@code otherwise}. */
    public void ask(int node, FrameFactory query, long deadline, CompletableFuture<Answer> result, Runnable otherwise) {
        if (context.isClosed() || requests.isFull() || isAvoided(node)) {
            otherwise.run();
            return;
        }
        Read read = new Read(new Request(node, deadline, query, true), result, otherwise);
        open.add(read);
        Futures.whenDone(result, () -> {
            if (result.isCancelled()) {
                context.loop.execute(read::end);
            }
        });
        read.send();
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

    private void probe(int node) {
        if (!probed.add(node)) {
            return;
        }
        long askedAt = context.now();
        CompletableFuture<Answer> status = new CompletableFuture<>();
        CompletableFuture<?> unused = status.whenComplete((answer, failure) -> {
            probed.remove(node);
            if (answer instanceof Answer.StatusAnswer told
                    && HARMLESS_TO_READS.containsAll(
                            told.status().getConditionsMap().keySet())) {
                open.stream().filter(read -> read.runsSince(node, askedAt)).forEach(Read::stay);
            }
        });
        FrameFactory question = id -> Messages.whoLeads(context.setup.group(), id, false);
        requests.ask(new Request(node, askedAt + context.setup.timeouts().attempt(), question, true), status);
    }

    /** A long query may run in the new epoch already. If not, its answer will count as a refusal. */
    public void epochBegan() {
        for (Read read : List.copyOf(open)) {
            if (!answersAlone.test(read.request.node()) || !read.isLong()) {
                read.passOn();
            }
        }
    }

    public void passAllOn() {
        List.copyOf(open).forEach(Read::passOn);
        wakeUp.cancel();
    }

    private final class Read {
        private final Request request;
        private final CompletableFuture<Answer> result;
        private final Runnable otherwise;

        /** Null while it waits to be sent again. */
        private @Nullable CompletableFuture<Answer> attempt;

        private boolean interrupted;
        private long sentAt;
        private long checkAt;
        private long leaveAt;

        Read(Request request, CompletableFuture<Answer> result, Runnable otherwise) {
            this.request = request;
            this.result = result;
            this.otherwise = otherwise;
            this.leaveAt = request.deadline() - nanosLeft() / 2;
        }

        private long nanosLeft() {
            return request.deadline() - context.now();
        }

        void send() {
            if (!answersAlone.test(request.node())) {
                passOn();
                return;
            }
            CompletableFuture<Answer> next = new CompletableFuture<>();
            attempt = next;
            sentAt = context.now();
            CompletableFuture<?> unused = next.whenComplete((answer, failure) -> {
                if (answer instanceof Answer.QueryAnswer given) {
                    answered(given);
                } else if (!next.isCancelled()) {
                    unanswered();
                }
            });
            probeLater();
            requests.ask(request, next);
        }

        private void probeLater() {
            checkAt = staysToTheEnd() ? leaveAt : context.now() + Math.min(PROBE_NANOS, nanosLeft() / 4 + 1);
            wakeUp.by(Math.min(checkAt, leaveAt));
        }

        void check() {
            long now = context.now();
            if (now >= leaveAt) {
                unanswered();
            } else if (now < checkAt) {
                wakeUp.by(Math.min(checkAt, leaveAt));
            } else if (attempt == null) {
                send();
            } else {
                probe(request.node());
                probeLater();
            }
        }

        boolean runsSince(int node, long moment) {
            return request.node() == node && attempt != null && sentAt <= moment;
        }

        void stay() {
            leaveAt = request.deadline() - (nanosLeft() < PROBE_NANOS ? 0 : nanosLeft() / 2);
            probeLater();
        }

        private boolean staysToTheEnd() {
            return leaveAt == request.deadline();
        }

        private void answered(Answer.QueryAnswer answer) {
            Answer.Failure failure = answer.failure();
            if (failure.none()) {
                end();
                context.answeredAt(answer.position());
                requests.handover.deliver(result, () -> result.complete(answer), !open.isEmpty());
            } else if (isLong() && isFromChange(failure.error())) {
                interrupted = true;
                attempt = null;
                checkAt = context.now() + RETRY_NANOS;
                wakeUp.by(checkAt);
            } else if (!isLong() || !staysToTheEnd() || nanosLeft() >= RETRY_NANOS) {
                // Otherwise the node has given up a moment before this client will, and the voters would work in vain.
                passOn();
            }
        }

        private void unanswered() {
            if (staysToTheEnd() && nanosLeft() <= 0) {
                end();
                ClientException timeout = new ClientException(
                        ErrorCode.TIMEOUT,
                        "node " + request.node() + " did not answer in time; read less at once, or raise the timeout");
                context.deliver(result, () -> result.completeExceptionally(timeout));
            } else {
                avoid(request.node());
                passOn();
            }
        }

        boolean isLong() {
            return interrupted || context.now() - sentAt >= LONG_NANOS;
        }

        /** After a change, a node refuses until it is ready again. */
        private boolean isFromChange(ErrorCode code) {
            return code == ErrorCode.LEADERSHIP_LOST || (interrupted && code == ErrorCode.NOT_LEADER);
        }

        void passOn() {
            if (end() && !result.isDone()) {
                otherwise.run();
            }
        }

        /** Returns false if it had ended before. */
        boolean end() {
            if (attempt != null && !attempt.isDone()) {
                attempt.cancel(false);
            }
            return open.remove(this);
        }
    }
}
