package io.concordat.client.internal.approval;

import io.concordat.approval.internal.Approvals;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.parts.Threshold;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** An administrator's questions to all members of {@code present} about approvals. Confined to the client's loop. */
public record ApprovalRequests(ClientCore client, Configuration present) {
    /** After a quorum has answered. A member that misses an approval may be needed hours later. */
    private static final long WRITING_GRACE_NANOS = 1_000_000_000;

    private static final long READING_GRACE_NANOS = 250_000_000;
    private static final Bytes WITH_SIGNED = Bytes.wrap(new byte[] {1});

    /** The count is a second question: of two administrators who approve at once, one then sees both approvals. */
    public CompletableFuture<HeldApprovals> approve(Configuration next) {
        List<CompletableFuture<Void>> confirmations = next.roster().members().stream()
                .filter(this::getsAnotherKey)
                .map(this::confirmKey)
                .toList();
        return Futures.all(confirmations)
                .thenCompose(confirmed -> tell(NodeOperations.APPROVE, next.encode()))
                .thenAccept(this::ofQuorum)
                .thenCompose(done -> held(any -> true));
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

    /**
     * Succeeds only if a quorum has not used the approval. Any quorum that signs shares a correct voter with that one.
     *
     * @param digest empty for whichever change this key has approved
     */
    public CompletableFuture<Void> withdraw(Bytes digest) {
        if (!Threshold.isJoint(present.settings())) {
            return CompletableFuture.completedFuture(null);
        }
        return tell(NodeOperations.WITHDRAW, digest).thenAccept(poll -> {
            SortedMap<Integer, ClientException> signers = new TreeMap<>(poll.failures);
            signers.keySet().retainAll(Survey.numbers(present.roster().voters()));
            signers.values().removeIf(failure -> failure.code() != ErrorCode.WRONG_CONFIGURATION);
            if (signers.size() >= present.roster().oneCorrect()) {
                throw new ClientException(
                        ErrorCode.TIMEOUT,
                        Advice.with(
                                "it is too late to withdraw, and the change may still take effect"
                                        + Survey.listed(signers, client.history()),
                                Approvals.HOW_TO_VOID));
            }
            ofQuorum(poll);
        });
    }

    public CompletableFuture<List<PendingChange>> pending() {
        if (!Threshold.isJoint(present.settings())) {
            return CompletableFuture.completedFuture(List.of());
        }
        return held(reports -> !reports.leavesDoubt()).thenCompose(held -> {
            List<PendingChange> found = new ArrayList<>();
            // One at a time, because a member may have few places for this key.
            CompletableFuture<Void> fetched = CompletableFuture.completedFuture(null);
            for (Hash digest : held.digests()) {
                fetched = fetched.thenCompose(earlier -> fetch(digest))
                        .thenAccept(next -> next.flatMap(held::listed).ifPresent(found::add));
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
                .thenApply(this::fetched);
    }

    /** Silent voters may hold the change, so only a quorum can show that none is waiting. */
    private Optional<Configuration> fetched(Poll<Configuration> poll) {
        SortedMap<Integer, ClientException> denials = new TreeMap<>(poll.failures);
        denials.values().removeIf(why -> why.code() == ErrorCode.TIMEOUT || why.code() == ErrorCode.CONNECTION_LOST);
        if (poll.answers.isEmpty() && !isQuorum(denials)) {
            throw new ClientException(
                    ErrorCode.NO_QUORUM,
                    "too few voters have answered" + Survey.listed(poll.failures, client.history()));
        }
        return poll.answers.values().stream().findFirst();
    }

    /** Slower members are awaited until the reports are {@code conclusive}. */
    private CompletableFuture<HeldApprovals> held(Predicate<HeldApprovals> conclusive) {
        return new Poll<Approvals>(
                        client.context.loop, Survey.numbers(present.roster().members()))
                .ask(
                        node -> ask(node, NodeOperations.APPROVALS, WITH_SIGNED, Approvals::decode),
                        answers -> isQuorum(answers) && conclusive.test(new HeldApprovals(present, answers)),
                        READING_GRACE_NANOS)
                .thenApply(poll -> new HeldApprovals(present, ofQuorum(poll)));
    }

    private CompletableFuture<Poll<Boolean>> tell(int operation, Bytes payload) {
        return new Poll<Boolean>(
                        client.context.loop, Survey.numbers(present.roster().members()))
                .ask(node -> ask(node, operation, payload, in -> true), this::isQuorum, WRITING_GRACE_NANOS);
    }

    private boolean isQuorum(SortedMap<Integer, ?> answers) {
        return Survey.isQuorum(present.roster(), answers.keySet());
    }

    /** The answers. Throws unless a quorum has given them. */
    private <T> SortedMap<Integer, T> ofQuorum(Poll<T> poll) {
        if (!isQuorum(poll.answers)) {
            throw new ClientException(
                    Survey.agreedRefusal(poll.failures, present.roster(), ErrorCode.NO_QUORUM),
                    "too few voters have accepted the request" + Survey.listed(poll.failures, client.history()));
        }
        return poll.answers;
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
