package io.concordat.client.internal.change;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.change.internal.SlowOpening;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry;
import io.concordat.change.internal.upgrade.PrepareRequest;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.ClientException;
import io.concordat.client.MemberProgress;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.approval.ApprovalRequests;
import io.concordat.client.internal.approval.HeldApprovals;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.client.internal.reads.IdempotentRequests.FrameFactory;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.LimitLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change, from the members' reports until it is in force. Each round begins with new reports, so a round after the
 * change of another administrator builds on that change. Confined to the client's loop.
 */
public final class RunningChange {
    /** How long a change is valid, in cluster time. Statements of an abandoned change are useless afterwards. */
    private static final long VALID_NANOS = 60_000_000_000L;
    /** The expiry is computed again after this time. */
    private static final long TIME_USABLE_NANOS = 20_000_000_000L;
    /** How long slower members are awaited once a quorum has answered. It doubles while they are needed. */
    private static final long FIRST_GRACE_NANOS = 250_000_000;

    private static final long PAUSE_NANOS = 100_000_000;
    private static final long SETTLING_PAUSE_NANOS = 20_000_000;

    /** What an administrator wants. It is asked again in each round. */
    public interface Edit {
        /** Null if nothing is to be changed. {@code next} is the present configuration with the next epoch. */
        @Nullable
        Configuration apply(Configuration next, Survey survey);

        /** Called when enough members are ready. If it returns false, another round begins and nothing is submitted. */
        default boolean confirm() {
            return true;
        }

        /** Whether others have approved the result, so that even its list of epochs must stay as it is. */
        default boolean isExact() {
            return false;
        }

        /** As {@link io.concordat.client.UpgradeOption#SKIP_UNCHANGED}. */
        default boolean skipsUnchanged() {
            return false;
        }
    }

    private final ClientCore client;
    private final ClientContext context;
    private final Edit edit;
    private final ChangeDeadline deadline;
    private final Consumer<MemberProgress> progress;
    private final CompletableFuture<Configuration> result;
    /** Each may still be decided, although its command has failed or has not been answered. */
    private final List<Configuration> submitted = new ArrayList<>();

    /** The learners that this change promotes or alters. No other learner can delay or refuse it. */
    private final Set<Integer> concerned = new TreeSet<>();

    private final UpgradeSteps upgrade;
    /** The proposal for which the groups are held, and which expires when they go on. */
    private @Nullable Proposal held;

    private long grace = FIRST_GRACE_NANOS;
    private long settling = SETTLING_PAUSE_NANOS;
    private long unreachableSince = Long.MAX_VALUE;
    private long tickedAt = Long.MIN_VALUE;
    private long comparedEpoch = -1;
    private @Nullable Configuration decided;
    /** The consequences of the last proposal. Evaluated only after the members have checked its settings. */
    private Supplier<Consequences> consequences = () -> Consequences.NONE;

    /** What this key has approved. Other administrators may complete that change. */
    private @Nullable Configuration approved;

    private ClientException lastObstacle = new ClientException(ErrorCode.NO_QUORUM, "no member has answered in time");

    public RunningChange(
            ClientCore client,
            Edit edit,
            ChangeDeadline deadline,
            Consumer<MemberProgress> progress,
            CompletableFuture<Configuration> result) {
        this.client = client;
        this.context = client.context;
        this.edit = edit;
        this.deadline = deadline;
        this.progress = progress;
        this.result = result;
        this.upgrade = new UpgradeSteps(client, edit.skipsUnchanged());
    }

    public void start() {
        watchDeadline();
        round();
    }

    private void watchDeadline() {
        long at = deadline.at();
        Runnable due = () -> {
            if (deadline.at() == at) {
                fail(lastObstacle);
            } else {
                watchDeadline();
            }
        };
        Futures.whenDone(result, context.loop.schedule(Math.max(0, at - context.now()), due)::cancel);
    }

    private void waitsFor(MemberProgress member) {
        if (SlowOpening.isReason(member.problem())) {
            deadline.machineOpens(context.now());
        }
        progress.accept(member);
    }

    /** Runs {@code step} with the result of {@code future}. Any failure ends the change. */
    private <T> void then(CompletableFuture<T> future, Consumer<T> step) {
        CompletableFuture<?> unused = future.thenAccept(value -> {
                    if (!result.isDone()) {
                        step.accept(value);
                    }
                })
                .exceptionally(failure -> {
                    fail(Futures.cause(failure));
                    return null;
                });
    }

    private void fail(Throwable cause) {
        if (cause instanceof ApprovalsNeeded) {
            // The pending change lists the limits itself.
            LimitLog.write(new Consequences(List.of(), consequences.get().warnings()));
        }
        Configuration certain = decided == null ? certified() : decided;
        if (certain != null) {
            result.completeExceptionally(new ClientException(
                    ErrorCode.TIMEOUT,
                    "epoch " + certain.epoch() + " is decided, but the members have not been seen to enter it."
                            + " Keep all members running: "
                            + RequestFailures.reason(RequestFailures.of(cause))));
        } else if (submitted.stream().anyMatch(each -> each.epoch() > client.epoch())) {
            result.completeExceptionally(new ClientException(
                    ErrorCode.TIMEOUT,
                    "the change may still take effect within a minute, and may be repeated: "
                            + RequestFailures.reason(RequestFailures.of(cause))));
        } else if (approved != null && approved.epoch() > client.epoch() && !(cause instanceof ApprovalsNeeded)) {
            result.completeExceptionally(new ClientException(
                    ErrorCode.TIMEOUT,
                    "the change may still take effect while `concordat change ls` lists it, and may be repeated: "
                            + RequestFailures.reason(RequestFailures.of(cause))));
        } else {
            result.completeExceptionally(
                    cause instanceof IllegalArgumentException
                            ? new ClientException(ErrorCode.USAGE, String.valueOf(cause.getMessage()))
                            : cause);
        }
    }

    private void round() {
        if (!result.isDone()) {
            // In epoch 0 a slow member may have other files, which must not be overlooked.
            long wait = client.epoch() == 0 ? Math.max(grace, 3 * FIRST_GRACE_NANOS) : grace;
            then(Survey.take(client, wait, concerned::contains), this::plan);
        }
    }

    private void again(ClientException obstacle) {
        lastObstacle = obstacle;
        context.loop.schedule(PAUSE_NANOS, this::round);
    }

    private void plan(Survey survey) {
        Configuration won = certified();
        if (won != null) {
            enter(won);
            return;
        }
        // The search for the leader must not wait for them a second time.
        survey.failures().keySet().forEach(node -> client.router.finder.unreachable(node, context.now()));
        Configuration present;
        try {
            present = survey.configuration();
        } catch (ClientException tooFew) {
            unreachable(tooFew, survey.failures());
            return;
        }
        if (!Survey.isQuorum(survey.roster(), survey.reports().keySet())) {
            unreachable(
                    new ClientException(
                            Survey.agreedRefusal(survey.failures(), survey.roster(), ErrorCode.NO_QUORUM),
                            "the present voters have no quorum for the change"
                                    + Survey.listed(survey.failures(), client.history())),
                    survey.failures());
            return;
        }
        Configuration next = edit.apply(present.next(), survey);
        if (next == null) {
            if (present.epoch() == 0) {
                result.complete(present);
            } else {
                awaitInForce(present);
            }
            return;
        }
        check(present, next, survey);
        if (concerned.addAll(alteredLearners(present.roster(), next.roster()))) {
            round();
            return;
        }
        consequences = () -> Consequences.ofChange(present, next, survey.memory());
        long expires = survey.reached(NodeReport::clusterNanos) + VALID_NANOS;
        Proposal proposal = new Proposal(
                edit.isExact() ? next : sparingGroups(present, next),
                expires,
                ChangeRules.needsAllVoters(present, next));
        if (!lacks(survey, proposal, survey.reports().keySet(), survey.failures())) {
            prepare(survey, present, proposal);
        }
    }

    /** The list of epochs must not make a change too large. Without it, every group hands over. */
    private Configuration sparingGroups(Configuration present, Configuration next) {
        Configuration listed = next.after(present);
        boolean fits = listed.encode().length() <= Configuration.MAX_BYTES
                && ChangeRules.bundleBytes(listed) <= context.setup.limits().bundleBytes();
        return fits ? listed : next;
    }

    private static List<Integer> alteredLearners(Roster present, Roster next) {
        return Survey.numbers(present.members().stream()
                .filter(was ->
                        !was.voter() && !next.member(was.node()).orElse(was).equals(was))
                .toList());
    }

    private void check(Configuration present, Configuration next, Survey survey) {
        String violation = ChangeRules.violation(present, next);
        if (violation != null) {
            throw new ClientException(ErrorCode.USAGE, violation);
        }
        boolean joint = Threshold.isJoint(present.settings());
        if (isAdmin(present) && !isAdmin(next) && !joint) {
            throw new ClientException(
                    ErrorCode.USAGE, "an administrator cannot revoke its own key; connect as another administrator");
        }
        if (present.epoch() > 0) {
            return;
        }
        for (int node : Survey.numbers(next.roster().members())) {
            // It takes two changes, and an approval is for one.
            if (joint && FirstMove.moves(present, next, node)) {
                throw new ClientException(
                        ErrorCode.USAGE,
                        Advice.with(
                                "the first change of a cluster cannot give a member another address",
                                "Approve any other change first, such as `concordat upgrade`."));
            }
        }
        List<ClientException> deviations = next.roster().members().stream()
                .flatMap(member -> Stream.ofNullable(deviation(member.node(), present, survey)))
                .toList();
        // Where no party rules alone, none may veto either: its member could keep its administrator in office.
        if (deviations.size() >= (joint ? present.roster().oneCorrect() : 1)) {
            throw deviations.get(0);
        }
    }

    /** How {@code node} differs from the others in epoch 0, by its own account; null if it does not. */
    private static @Nullable ClientException deviation(int node, Configuration present, Survey survey) {
        ClientException failure = survey.failures().get(node);
        if (failure != null && failure.code() == ErrorCode.WRONG_VERSION) {
            return new ClientException(
                    ErrorCode.WRONG_VERSION, "node " + node + ": " + RequestFailures.reason(failure));
        }
        NodeReport report = survey.reports().get(node);
        String difference = report == null ? null : Survey.difference(present, report.configuration());
        return difference == null
                ? null
                : new ClientException(
                        ErrorCode.WRONG_CONFIGURATION,
                        "node " + node + " has " + difference + " than the other nodes. Before the first change, all"
                                + " must run with the same cluster.toml and the same versions");
    }

    private boolean isAdmin(Configuration configuration) {
        return configuration.clients().stream()
                .anyMatch(each -> each.admin() && each.key().equals(context.setup.clientKey()));
    }

    private void prepare(Survey survey, Configuration present, Proposal proposal) {
        Roster next = proposal.next().roster();
        if (next.byzantine() && !present.roster().byzantine() && comparedEpoch != present.epoch()) {
            compareStates(present, Survey.numbers(next.voters()));
        } else if (tickedAt == Long.MIN_VALUE || context.now() - tickedAt > TIME_USABLE_NANOS) {
            tick(survey);
        } else if (Threshold.isJoint(present.settings()) && isAdmin(present)) {
            approve(survey, present, proposal);
        } else {
            collect(survey, proposal);
        }
    }

    private void approve(Survey survey, Configuration present, Proposal proposal) {
        approved = proposal.next();
        CompletableFuture<HeldApprovals> held = new ApprovalRequests(client, present).approve(proposal.next());
        then(held.handle((done, failure) -> failure), failure -> {
            if (failure == null) {
                held.join().requireEnough(proposal, !isAdmin(proposal.next()));
                collect(survey, proposal);
            } else if (RequestFailures.isFinal(RequestFailures.of(failure))) {
                refused(present, RequestFailures.of(failure));
            } else {
                again(RequestFailures.of(failure));
            }
        });
    }

    /** A change that is reported as refused must not take effect later, so its approval is withdrawn first. */
    private void refused(Configuration present, ClientException refusal) {
        if (approved == null) {
            throw refusal;
        }
        CompletableFuture<Void> withdrawal =
                new ApprovalRequests(client, present).withdraw(approved.digest().bytes());
        then(withdrawal.handle((done, failure) -> failure == null), withdrawn -> {
            approved = withdrawn ? null : approved;
            fail(refusal);
        });
    }

    private void compareStates(Configuration present, List<Integer> voters) {
        lastObstacle = new ClientException(ErrorCode.NOT_READY, "the states of the members were not compared in time");
        CompletableFuture<Void> equal = Futures.all(present.groups().stream()
                .map(group -> StateComparison.of(client, group, voters, deadline.at()))
                .toList());
        afterCheck(equal, () -> comparedEpoch = present.epoch());
    }

    /** Begins the next round, unless {@code check} refuses the change for good. */
    private void afterCheck(CompletableFuture<Void> check, Runnable passed) {
        then(check.handle((done, failure) -> failure), failure -> {
            if (failure == null) {
                passed.run();
                round();
            } else if (RequestFailures.isFinal(RequestFailures.of(failure))) {
                fail(RequestFailures.of(failure));
            } else {
                again(RequestFailures.of(failure));
            }
        });
    }

    /** The time of an idle group stands still. Every release can execute the end of a session that does not exist. */
    private void tick(Survey survey) {
        // The only one that a node may end while it joins.
        Bytes session = Bytes.wrap(new byte[16]);
        long began = context.now();
        order(id -> Messages.end(context, id, 0, session, context.timeoutMillis(deadline.at())), (answer, failure) -> {
            if (failure == null) {
                tickedAt = began;
                // Members that were silent a moment ago are not awaited again.
                then(survey.again(client, grace, concerned::contains), this::plan);
            } else if (RequestFailures.isFinal(failure)) {
                fail(failure);
            } else {
                again(new ClientException(
                        ErrorCode.NO_QUORUM,
                        Advice.with(
                                "group 0 executes nothing: " + RequestFailures.reason(failure),
                                LocalOverrides.WAY_OUT)));
            }
        });
    }

    /** Has group 0 execute a bundle. */
    private void order(FrameFactory bundle, BiConsumer<Bytes, @Nullable ClientException> ended) {
        long wait = Math.max(3 * context.setup.timeouts().attempt(), context.patience.attempt());
        long by = Math.min(deadline.at(), context.now() + wait);
        CompletableFuture<Answer> asked = client.ask(new IdempotentRequests.Request(0, by, bundle, true));
        Futures.whenDone(result, () -> asked.cancel(false));
        lastObstacle = new ClientException(
                ErrorCode.NO_QUORUM, Advice.with("group 0 has not answered in time", LocalOverrides.WAY_OUT));
        CompletableFuture<Bytes> payload = asked.thenApply(answer -> {
            Answer.QueryAnswer result = (Answer.QueryAnswer) answer;
            result.failure().orThrow();
            return result.bytes();
        });
        then(
                payload.handle((done, failure) -> failure),
                failure -> ended.accept(
                        failure == null ? payload.join() : Bytes.EMPTY,
                        failure == null ? null : RequestFailures.of(failure)));
    }

    private void collect(Survey survey, Proposal proposal) {
        if (PrepareRequest.groups(survey.configuration(), proposal.next()).isEmpty()) {
            collectReady(survey, proposal);
        } else if (held != null
                && held.next().equals(proposal.next())
                && survey.reached(NodeReport::clusterNanos) <= held.expiresNanos()) {
            collectReady(survey, held);
        } else {
            prepareData(survey, proposal);
        }
    }

    private void prepareData(Survey survey, Proposal proposal) {
        CompletableFuture<Optional<Hold.Certificate>> steps = upgrade.prepare(survey, proposal);
        then(steps.handle((done, failure) -> failure), failure -> {
            if (failure == null) {
                steps.join()
                        .ifPresentOrElse(hold -> hold(survey, proposal, hold), () -> collectReady(survey, proposal));
            } else if (Futures.cause(failure) instanceof UpgradeSteps.Waiting waiting) {
                Set<Integer> ready =
                        new TreeSet<>(Survey.numbers(survey.roster().voters()));
                ready.removeAll(waiting.failures.keySet());
                if (!lacks(survey, proposal, ready, waiting.failures)) {
                    round();
                }
            } else {
                refused(survey.configuration(), RequestFailures.of(failure));
            }
        });
    }

    private void hold(Survey survey, Proposal proposal, Hold.Certificate certificate) {
        Bytes entry = new HoldEntry.Begin(certificate).encode();
        FrameFactory bundle = id -> Messages.change(context, id, entry, context.timeoutMillis(deadline.at()));
        order(bundle, (until, failure) -> {
            if (failure == null && until.length() == Long.BYTES) {
                upgrade.held();
                held = new Proposal(proposal.next(), until.u64(0), true);
                collectReady(survey, held);
            } else {
                tickedAt = Long.MIN_VALUE;
                again(failure == null ? lastObstacle : failure);
            }
        });
    }

    private void collectReady(Survey survey, Proposal proposal) {
        Bytes question = proposal.encode(new ByteWriter(4_096)).toBytes();
        List<Integer> needed = survey.reports().keySet().stream()
                .filter(node ->
                        concerned.contains(node) || survey.roster().voter(node).isPresent())
                .toList();
        CompletableFuture<Poll<Ready>> asked = new Poll<Ready>(context.loop, needed)
                .ask(
                        node -> client.operation(node, NodeOperations.READY, question)
                                .thenApply(answer -> ready(node, answer, survey, proposal)),
                        ready -> ChangeRules.lacking(survey.roster(), proposal, ready.keySet()) == null,
                        grace);
        then(asked, poll -> {
            if (client.epoch() != survey.history().epoch()) {
                round();
                return;
            }
            SortedMap<Integer, ClientException> failures = new TreeMap<>(poll.failures);
            // A member that stays would stop in a configuration that it refuses.
            SortedMap<Integer, ClientException> refusals = new TreeMap<>(failures);
            refusals.entrySet()
                    .removeIf(each -> !RequestFailures.isFinal(each.getValue())
                            || proposal.next().roster().member(each.getKey()).isEmpty());
            // Only a member itself can try its new address.
            boolean ofMoved = refusals.keySet().stream()
                    .anyMatch(node -> FirstMove.moves(survey.configuration(), proposal.next(), node));
            // An upgrade needs every voter.
            int enough = upgrade.hasBegun() ? 1 : survey.roster().oneCorrect();
            if (ofMoved || refusals.size() >= enough) {
                refused(
                        survey.configuration(),
                        new ClientException(
                                refusals.values().iterator().next().code(),
                                "the change is refused" + Survey.listed(refusals, client.history())));
                return;
            }
            failures.putAll(survey.failures());
            if (lacks(survey, proposal, poll.answers.keySet(), failures)) {
                return;
            }
            if (edit.confirm()) {
                submit(new Change.Decision(proposal, List.copyOf(poll.answers.values())));
            } else {
                round();
            }
        });
    }

    private Ready ready(int node, Answer.AdminAnswer answer, Survey survey, Proposal proposal) {
        if (!answer.failure().none() && answer.epoch() != survey.history().epoch()) {
            throw new ClientException(ErrorCode.NOT_READY, "it is in epoch " + answer.epoch());
        }
        answer.failure().orThrow();
        try {
            Ready ready = Ready.decode(new ByteReader(answer.payload()));
            // One false statement would make the whole command invalid.
            if (ready.node() != node
                    || !proposal.signedIn(
                            ready,
                            context.setup.cluster(),
                            survey.roster(),
                            client.known().verifier())) {
                throw new ClientException(
                        ErrorCode.BAD_SIGNATURE, "its statement that it is ready has a wrong signature");
            }
            return ready;
        } catch (MalformedException e) {
            throw new ClientException(
                    ErrorCode.MALFORMED, "its statement that it is ready cannot be read: " + e.getMessage());
        }
    }

    /** Whether the members in {@code ready} are too few. If so, the change waits for the others or is refused. */
    private boolean lacks(
            Survey survey, Proposal proposal, Set<Integer> ready, SortedMap<Integer, ClientException> failures) {
        Roster present = survey.roster();
        String lacking = ChangeRules.lacking(present, proposal, ready);
        if (lacking == null) {
            return false;
        }
        // A learner that is to vote may not have been started yet.
        Set<Integer> expected = new TreeSet<>(ready);
        failures.forEach((node, failure) -> {
            boolean promoted = present.voter(node).isEmpty()
                    && proposal.next().roster().voter(node).isPresent();
            if (failure.code() == ErrorCode.NOT_READY || (promoted && !RequestFailures.isFinal(failure))) {
                expected.add(node);
                MemberProgress seen = survey.progress(present.member(node).orElseThrow());
                waitsFor(new MemberProgress(seen.member(), seen.epoch(), seen.lag(), RequestFailures.reason(failure)));
                if (upgrade.catchesUp(survey.reports().get(node), seen.lag())) {
                    deadline.machineOpens(context.now());
                }
            }
            if (failure.code() == ErrorCode.TIMEOUT) {
                grace = Math.min(2 * grace, context.patience.attempt());
            }
        });
        String message = lacking + Survey.listed(failures, client.history());
        if (ChangeRules.lacking(present, proposal, expected) == null) {
            unreachableSince = Long.MAX_VALUE;
            again(new ClientException(ErrorCode.NOT_READY, message));
        } else {
            unreachable(new ClientException(ErrorCode.NO_QUORUM, message), failures);
        }
        return true;
    }

    /**
     * Members that are needed do not answer. If they refuse connections for a while, they are down. A silent one may be
     * slow, and has time until the deadline.
     */
    private void unreachable(ClientException why, Map<Integer, ClientException> failures) {
        boolean silent = context.errors.someDialHangs()
                || failures.values().stream().anyMatch(failure -> failure.code() == ErrorCode.TIMEOUT);
        unreachableSince = silent ? Long.MAX_VALUE : Math.min(unreachableSince, context.now());
        boolean lasting = !silent
                && context.now() - unreachableSince >= context.setup.timeouts().attempt();
        if (RequestFailures.isFinal(why) || (lasting && submitted.isEmpty() && !upgrade.hasBegun())) {
            fail(why);
        } else {
            again(why);
        }
    }

    private void submit(Change.Decision decision) {
        Configuration next = decision.next();
        Bytes encoded = decision.encode();
        if (encoded.length() > context.setup.limits().bundleBytes()) {
            throw new ClientException(
                    ErrorCode.USAGE,
                    "the change has " + encoded.length() + " bytes; limits.bundle-bytes is "
                            + context.setup.limits().bundleBytes());
        }
        boolean first = submitted.isEmpty();
        if (!submitted.contains(next)) {
            submitted.add(next);
        }
        order(id -> Messages.change(context, id, encoded, context.timeoutMillis(deadline.at())), (answer, failure) -> {
            if (failure == null) {
                enter(next);
            } else if (first && failure.code() == ErrorCode.MALFORMED) {
                submitted.clear();
                fail(failure);
            } else {
                // The certificates tell whether this change or another one has ended the epoch.
                tickedAt = Long.MIN_VALUE;
                again(failure);
            }
        });
    }

    /** The submitted or approved configuration that has begun an epoch, if one has. */
    private @Nullable Configuration certified() {
        EpochHistory history = client.history();
        for (Configuration next :
                Stream.concat(submitted.stream(), Stream.ofNullable(approved)).toList()) {
            if (next.epoch() <= history.epoch()
                    && history.into(next.epoch()).handover().configuration().equals(next.digest())) {
                return next;
            }
        }
        return null;
    }

    private void enter(Configuration won) {
        decided = won;
        LimitLog.write(consequences.get());
        awaitInForce(won);
    }

    /** Members of the old epoch are needed until a quorum of the new voters has committed an entry in every group. */
    private void awaitInForce(Configuration configuration) {
        if (result.isDone()) {
            return;
        }
        EpochHistory history = client.history();
        Roster roster = history.roster();
        boolean proved = history.epoch() >= configuration.epoch();
        // The quorum that answers first need not be the one that has settled.
        long wait = settling;
        settling = Math.min(
                settling + SETTLING_PAUSE_NANOS, context.setup.timeouts().attempt());
        CompletableFuture<Poll<NodeReport>> asked = new Poll<NodeReport>(context.loop, Survey.numbers(roster.members()))
                .awaiting(Survey.votersOf(roster).or(concerned::contains))
                .ask(
                        node -> Survey.report(client, node),
                        reports -> client.history() != history || Survey.isQuorum(roster, reports.keySet()),
                        wait);
        then(asked, poll -> {
            List<Integer> settled = poll.answers.values().stream()
                    .filter(report -> report.settledIn(configuration.epoch())
                            && configuration.groups().stream()
                                    .allMatch(group -> report.groups().containsKey(group.id())
                                            || report.configuration().hasRemoved(group.id())))
                    .map(NodeReport::node)
                    .toList();
            if (proved && Survey.isQuorum(roster, settled)) {
                result.complete(configuration);
                return;
            }
            List<NodeReport> opening = poll.answers.values().stream()
                    .filter(report ->
                            report.groups().values().stream().anyMatch(group -> SlowOpening.isReason(group.waiting())))
                    .toList();
            for (NodeReport report : opening) {
                poll.failures.put(report.node(), new ClientException(ErrorCode.NOT_READY, SlowOpening.IN_HANDOVER));
                // Every handover opens machines, and most take no time that is worth a report.
                if (wait > FIRST_GRACE_NANOS) {
                    waitsFor(new MemberProgress(
                            roster.member(report.node()).orElseThrow(),
                            report.configuration().epoch(),
                            0,
                            SlowOpening.IN_HANDOVER));
                }
            }
            String reason = (settled.isEmpty() ? "no node runs" : "only the nodes " + settled + " run") + " in epoch "
                    + configuration.epoch() + Survey.listed(poll.failures, client.history());
            boolean enoughRun = opening.isEmpty() && Survey.isQuorum(roster, poll.answers.keySet());
            lastObstacle = new ClientException(
                    ErrorCode.NOT_READY, Advice.with(reason, enoughRun ? LocalOverrides.WAY_OUT : ""));
            context.loop.schedule(SETTLING_PAUSE_NANOS, () -> awaitInForce(configuration));
        });
    }
}
