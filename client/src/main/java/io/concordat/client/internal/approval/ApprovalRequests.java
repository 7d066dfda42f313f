package io.concordat.client.internal.approval;

import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.Threshold;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.NodeOperations;
import io.concordat.client.ClientException;
import io.concordat.client.PendingChange;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** An administrator's questions to all members of {@code present} about approvals. Confined to the client's loop. */
public record ApprovalRequests(ClientCore client, Configuration present) {
    /** After a quorum has answered. A member that misses an approval may be needed hours later. */
    private static final long WRITING_GRACE_NANOS = 1_000_000_000;

    private static final long READING_GRACE_NANOS = 250_000_000;

    /** The count is a second question: of two administrators who approve at once, one then sees both approvals. */
    public CompletableFuture<HeldApprovals> approve(Configuration next) {
        List<CompletableFuture<Void>> confirmations = next.roster().members().stream()
                .filter(this::getsAnotherKey)
                .map(this::confirmKey)
                .toList();
        return Futures.all(confirmations)
                .thenCompose(confirmed -> tell(NodeOperations.APPROVE, next.encode()))
                .thenCompose(done -> held());
    }

    private boolean getsAnotherKey(ClusterMember next) {
        return !present.roster().member(next.node()).orElse(next).key().equals(next.key());
    }

    /**
     * Whoever holds the new key gets the seat, and no approver can tell from a key whose it is. So the member itself is
     * asked, before there is an approval that the proposer could use. It names the same key until that is enrolled.
     */
    private CompletableFuture<Void> confirmKey(ClusterMember next) {
        return ask(next.node(), NodeOperations.NEW_KEY, Bytes.EMPTY, in -> in.raw(in.remaining()))
                .exceptionally(failure -> {
                    throw new ClientException(
                            ErrorCode.NOT_READY,
                            "node " + next.node() + " must confirm its new key: "
                                    + RequestFailures.reason(RequestFailures.of(failure)));
                })
                .thenAccept(generated -> {
                    if (!generated.equals(next.key())) {
                        throw new ClientException(
                                ErrorCode.USAGE,
                                Advice.with(
                                        "node " + next.node() + " has not generated the key that this change gives it",
                                        "Use `concordat member rotate-key`, or `member replace` for another machine."));
                    }
                });
    }

    /** {@code digest}: empty for whichever change this key has approved. */
    public CompletableFuture<Void> withdraw(Bytes digest) {
        return Threshold.isJoint(present.settings())
                ? tell(NodeOperations.WITHDRAW, digest)
                : CompletableFuture.completedFuture(null);
    }

    public CompletableFuture<List<PendingChange>> pending() {
        if (!Threshold.isJoint(present.settings())) {
            return CompletableFuture.completedFuture(List.of());
        }
        return held().thenCompose(held -> {
            List<PendingChange> found = new ArrayList<>();
            // One at a time, because a member may have few places for this key.
            CompletableFuture<Void> fetched = CompletableFuture.completedFuture(null);
            for (Hash digest : held.digests()) {
                fetched = fetched.thenCompose(earlier -> fetch(digest))
                        .thenAccept(next -> next.map(held::pending).ifPresent(found::add));
            }
            return fetched.thenApply(all -> List.copyOf(found));
        });
    }

    /** The successor of the present configuration with this digest, if any member has it. The digest proves it. */
    public CompletableFuture<Optional<Configuration>> fetch(Hash digest) {
        if (!Threshold.isJoint(present.settings())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ByteReader.Decoder<Configuration> proved = in -> {
            Configuration next = Configuration.decode(in.raw(in.remaining()));
            if (!next.digest().equals(digest) || next.epoch() != present.epoch() + 1) {
                throw new MalformedException("another configuration than the requested one");
            }
            return next;
        };
        return new Poll<Configuration>(
                        client.context.loop, Survey.numbers(present.roster().voters()))
                .ask(
                        node -> ask(node, NodeOperations.APPROVED, digest.bytes(), proved),
                        answers -> !answers.isEmpty(),
                        READING_GRACE_NANOS)
                .thenApply(poll -> poll.answers.values().stream().findFirst());
    }

    private CompletableFuture<HeldApprovals> held() {
        return ofQuorum(
                        node -> ask(node, NodeOperations.APPROVALS, Bytes.EMPTY, Approvals::decode),
                        READING_GRACE_NANOS)
                .thenApply(answers -> new HeldApprovals(present, answers));
    }

    private CompletableFuture<Void> tell(int operation, Bytes payload) {
        return ofQuorum(node -> ask(node, operation, payload, in -> true), WRITING_GRACE_NANOS)
                .thenAccept(answers -> {});
    }

    private <T> CompletableFuture<SortedMap<Integer, T>> ofQuorum(
            IntFunction<CompletableFuture<T>> question, long graceNanos) {
        Roster roster = present.roster();
        return new Poll<T>(client.context.loop, Survey.numbers(roster.members()))
                .ask(question, answers -> Survey.isQuorum(roster, answers.keySet()), graceNanos)
                .thenApply(poll -> {
                    if (Survey.isQuorum(roster, poll.answers.keySet())) {
                        return poll.answers;
                    }
                    throw new ClientException(
                            Survey.agreedRefusal(poll.failures, roster, ErrorCode.NO_QUORUM),
                            "too few voters have accepted the request"
                                    + Survey.listed(poll.failures, client.history()));
                });
    }

    private <T> CompletableFuture<T> ask(int node, int operation, Bytes payload, ByteReader.Decoder<T> decoder) {
        return client.operation(node, operation, payload).thenApply(answer -> {
            if (answer.epoch() != present.epoch()) {
                throw new ClientException(ErrorCode.NOT_READY, "it is in epoch " + answer.epoch());
            }
            answer.failure().orThrow();
            try {
                return ByteReader.all(answer.payload(), decoder);
            } catch (MalformedException e) {
                throw new ClientException(ErrorCode.MALFORMED, "its answer cannot be read: " + e.getMessage());
            }
        });
    }
}
