package io.concordat.client.internal.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.PrepareRequest;
import io.concordat.change.internal.upgrade.Prepared;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The steps that precede READY when a change gives stored data to a new version: all voters prepare, and then sign a
 * {@link Hold}. Every voter is needed, so one refusal ends the change. Confined to the client's loop.
 */
final class UpgradeSteps {
    private static final long LEAST_HOLD_NANOS = 2_000_000_000L;
    /** Each group has to order the votes of its members, and an idle one has to wake first. */
    private static final long HOLD_PER_GROUP_NANOS = 20_000_000;

    private static final int MOST_DOUBLINGS = 4;
    private static final int MOST_LINES = 1_000;

    private final ClientCore client;
    private final boolean skipsUnchanged;
    private final long attempt;
    private final Map<Integer, Long> executedByLaggards = new TreeMap<>();
    /** For each group, the index that was executed when this upgrade began. */
    private final Map<Integer, Long> executedAtStart = new TreeMap<>();

    private int holds;
    private boolean begun;

    /** A step that cannot be taken yet, with the answers of the voters that are not ready for it. */
    static final class Waiting extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient SortedMap<Integer, ClientException> failures;

        Waiting(SortedMap<Integer, ClientException> failures) {
            super(null, null, false, false);
            this.failures = failures;
        }
    }

    private interface Decoder<T> {
        T decode(ClusterMember voter, Bytes answer) throws MalformedException;
    }

    UpgradeSteps(ClientCore client, boolean skipsUnchanged) {
        this.client = client;
        this.skipsUnchanged = skipsUnchanged;
        this.attempt = client.context.random.nextLong();
    }

    /** Whether members have begun to prepare, which is worth waiting for one that restarts. */
    boolean hasBegun() {
        return begun;
    }

    /** Whether a voter that lags has executed more since the last call. Its replay is a part of the preparing. */
    boolean catchesUp(@Nullable NodeReport report, long lag) {
        if (!begun || report == null || lag <= 0) {
            return false;
        }
        long executed = report.groups().values().stream()
                .filter(group -> !group.waiting().isEmpty())
                .mapToLong(NodeReport.Progress::appliedIndex)
                .sum();
        Long before = executedByLaggards.put(report.node(), executed);
        return before != null && executed > before;
    }

    /** Completes with the hold to submit; empty if no group needs one. Fails with {@link Waiting} or a refusal. */
    CompletableFuture<Optional<Hold.Certificate>> prepare(Survey survey, Proposal proposal) {
        begun = true;
        for (GroupDefinition group : PrepareRequest.groups(survey.configuration(), proposal.next())) {
            executedAtStart.computeIfAbsent(group.id(), id -> survey.reached(report -> Survey.applied(report, id)));
        }
        Decoder<Prepared> prepared = (voter, answer) -> ByteReader.all(answer, Prepared::decode);
        return ask(survey, NodeOperations.PREPARE, request(proposal), prepared).thenCompose(answers -> {
            if (answers.values().stream().noneMatch(Prepared::needsHold)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            Hold hold = holdFor(survey, proposal, answers);
            return ask(survey, NodeOperations.HOLD, hold.encode(request(proposal)), (voter, answer) -> {
                        if (!hold.isSignedBy(
                                voter,
                                answer,
                                client.context.setup.cluster(),
                                client.known().verifier())) {
                            throw new MalformedException("its signature is wrong");
                        }
                        return answer.compact();
                    })
                    .thenApply(signatures -> Optional.of(new Hold.Certificate(hold, signatures)));
        });
    }

    /** Such a voter would check older data than the caller has seen, and might refuse it for a row that is gone. */
    private boolean lags(Survey survey, int node) {
        NodeReport report = survey.reports().get(node);
        return report != null
                && executedAtStart.entrySet().stream()
                        .anyMatch(group -> Survey.applied(report, group.getKey()) < group.getValue());
    }

    private ByteWriter request(Proposal proposal) {
        return new PrepareRequest(proposal, attempt, skipsUnchanged).encode(new ByteWriter(4_096));
    }

    /** The hold ends with the switch, so its length matters only if that fails. No liar may choose it. */
    private Hold holdFor(Survey survey, Proposal proposal, SortedMap<Integer, Prepared> answers) {
        List<GroupDefinition> groups = PrepareRequest.groups(survey.configuration(), proposal.next());
        long needed = answers.values().stream()
                .map(each -> Math.max(0, Math.min(Hold.LONGEST_NANOS, each.lastStepNanos())))
                .sorted(Comparator.reverseOrder())
                .skip(survey.roster().oneCorrect() - 1L)
                .findFirst()
                .orElse(0L);
        long nanos = LEAST_HOLD_NANOS + 3 * needed + groups.size() * HOLD_PER_GROUP_NANOS;
        return new Hold(
                proposal.next().digest(),
                proposal.next().epoch(),
                proposal.expiresNanos(),
                Math.min(Hold.LONGEST_NANOS, nanos << Math.min(MOST_DOUBLINGS, holds)),
                groups.get(0).id() == 0,
                answers.values().iterator().next().trusted());
    }

    /** A hold has begun. If it ends without the switch, the next one is longer. */
    void held() {
        holds++;
    }

    /** What preparing would read and build, by one voter's account. Fails as {@link #prepare}. */
    CompletableFuture<List<String>> plan(Survey survey, Proposal proposal) {
        Decoder<List<String>> lines = (voter, answer) -> answer.toUtf8()
                .lines()
                .limit(MOST_LINES)
                .map(RequestFailures::shortened)
                .toList();
        return ask(survey, NodeOperations.PLAN_PREPARING, request(proposal), lines)
                .thenApply(answers -> answers.values().iterator().next());
    }

    /** Completes with whether any voter was preparing. One that is reached is enough to stop the upgrade. */
    static CompletableFuture<Boolean> cancel(ClientCore client, Survey survey) {
        List<Integer> able = survey.reports().values().stream()
                .filter(report -> report.abilities().revision() >= Revisions.PREPARED_UPGRADES)
                .map(NodeReport::node)
                .toList();
        return new Poll<Boolean>(client.context.loop, able)
                .ask(
                        node -> client.operation(node, NodeOperations.CANCEL_PREPARING, Bytes.EMPTY)
                                .thenApply(answer -> {
                                    answer.failure().orThrow();
                                    return !answer.payload().isEmpty()
                                            && answer.payload().get(0) != 0;
                                }),
                        answers -> false,
                        0)
                .thenApply(poll -> {
                    if (poll.answers.isEmpty() && !poll.failures.isEmpty()) {
                        throw poll.failures.values().iterator().next();
                    }
                    return poll.answers.containsValue(true);
                });
    }

    private <T> CompletableFuture<SortedMap<Integer, T>> ask(
            Survey survey, int operation, ByteWriter request, Decoder<T> decoder) {
        Bytes question = request.toBytes();
        Roster roster = survey.roster();
        return new Poll<T>(client.context.loop, Survey.numbers(roster.voters()))
                .ask(
                        node -> lags(survey, node)
                                ? CompletableFuture.failedFuture(
                                        new ClientException(ErrorCode.NOT_READY, "it is catching up"))
                                : client.operation(node, operation, question)
                                        .thenApply(answer ->
                                                decode(roster.voter(node).orElseThrow(), answer, survey, decoder)),
                        answers -> false,
                        0)
                .thenApply(poll -> {
                    for (Map.Entry<Integer, ClientException> failure : poll.failures.entrySet()) {
                        if (RequestFailures.isFinal(failure.getValue())) {
                            throw new ClientException(
                                    failure.getValue().code(),
                                    "the change is refused"
                                            + Survey.listed(new TreeMap<>(Map.ofEntries(failure)), client.history()));
                        }
                    }
                    if (!poll.failures.isEmpty()) {
                        throw new Waiting(poll.failures);
                    }
                    return poll.answers;
                });
    }

    private static <T> T decode(ClusterMember voter, Answer.AdminAnswer answer, Survey survey, Decoder<T> decoder) {
        if (!answer.failure().none() && answer.epoch() != survey.history().epoch()) {
            throw new ClientException(ErrorCode.NOT_READY, "it is in epoch " + answer.epoch());
        }
        answer.failure().orThrow();
        try {
            return decoder.decode(voter, answer.payload());
        } catch (MalformedException e) {
            throw new ClientException(ErrorCode.MALFORMED, "its answer cannot be used: " + e.getMessage());
        }
    }
}
