package io.concordat.client;

import io.concordat.approval.internal.ApprovalRules;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.internal.ClientRights;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.PbftDefences;
import io.concordat.change.internal.Succession;
import io.concordat.change.internal.UpgradeRisks;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.UserCode;
import io.concordat.client.internal.approval.ApprovalRequests;
import io.concordat.client.internal.change.ApprovedEdit;
import io.concordat.client.internal.change.ChangeDeadline;
import io.concordat.client.internal.change.CommonVersions;
import io.concordat.client.internal.change.FirstMove;
import io.concordat.client.internal.change.GroupEdits;
import io.concordat.client.internal.change.RunningChange;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.survey.Poll;
import io.concordat.client.internal.survey.RepeatedQuestion;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.ErrorCode;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.runtime.internal.Logs;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes a running cluster. A change completes with its configuration when that is in force. A change that has been
 * made already succeeds and does nothing. If another administrator is faster, the change is applied to that result.
 *
 * <p>Futures fail with {@link ClientException}. After TIMEOUT the change may take effect; after any other code it does
 * not. Thread-safe; nothing here blocks.
 *
 * <p>While {@code admin.approvals} is above 1, each change is one approval, which replaces this key's earlier one. It
 * fails with {@link ApprovalsNeeded} until enough administrators have asked for the same configuration.
 */
public final class ClusterChanges {
    private static final long GRACE_NANOS = 250_000_000;

    private final ClientCore client;
    private final ClientContext context;
    private final Consumer<MemberProgress> progress;
    private final Map<Integer, Bytes> clientKeys;
    private final Duration forOpen;

    private ClusterChanges(
            ClientCore client, Consumer<MemberProgress> progress, Map<Integer, Bytes> clientKeys, Duration forOpen) {
        this.client = client;
        this.context = client.context;
        this.progress = progress;
        this.clientKeys = clientKeys;
        this.forOpen = forOpen;
    }

    /**
     * {@code client} is an administrator's client of group 0 that follows epochs. Its dialer must pass on the answers
     * of all groups.
     */
    public static ClusterChanges through(ClientCore client) {
        if (client.history().group() != client.context.setup.group()) {
            throw new IllegalArgumentException(
                    "changes of the cluster need a client of group 0, but this is a client of group "
                            + client.context.setup.group());
        }
        return new ClusterChanges(client, member -> {}, Map.of(), Duration.ZERO);
    }

    /** While a change waits for a member, {@code listener} is called several times a second, as callbacks are. */
    public ClusterChanges onProgress(Consumer<MemberProgress> listener) {
        return new ClusterChanges(
                client,
                member -> context.deliver(() -> UserCode.run("A listener for progress", () -> listener.accept(member))),
                clientKeys,
                forOpen);
    }

    /**
     * The cluster does not know which client key {@code concordat init} has written to the directory of which node. A
     * change through the result that removes or replaces one of these nodes also revokes its key.
     *
     * @param keys public keys, by the number of their node
     */
    public ClusterChanges withClientKeysOfNodes(Map<Integer, Bytes> keys) {
        return new ClusterChanges(client, progress, Map.copyOf(keys), forOpen);
    }

    /**
     * A change through the result may exceed its timeout by up to {@code extra}, but only because members are opening
     * their state machines. That takes longer as the state grows, and happens twice: in a trial, and in the new epoch.
     */
    public ClusterChanges allowingForOpen(Duration extra) {
        if (extra.isNegative()) {
            throw new IllegalArgumentException("the extra time must not be negative, but is " + extra);
        }
        return new ClusterChanges(client, progress, clientKeys, extra);
    }

    /**
     * Learns the newest epoch that a member can prove, and completes with its number. Any client may call it. It does
     * not fail for members that do not answer.
     */
    public CompletableFuture<Long> refresh(Duration timeout) {
        return within(timeout, this::refreshed);
    }

    private CompletableFuture<Long> refreshed(long deadline) {
        long began = context.now();
        EpochHistory history = client.history();
        return new Poll<StatusReply>(
                        context.loop, Survey.numbers(history.roster().members()))
                .awaiting(Survey.votersOf(history.roster()))
                .ask(
                        client.follower()::refresh,
                        seen -> client.history() != history || Survey.isQuorum(history.roster(), seen.keySet()),
                        GRACE_NANOS)
                .thenCompose(poll -> {
                    if (client.history() != history) {
                        return refreshed(deadline);
                    }
                    return poll.answers.isEmpty() && mayBeSlow(began, deadline)
                            ? paused().thenCompose(over -> refreshed(deadline))
                            : CompletableFuture.completedFuture(history.epoch());
                });
    }

    /**
     * What {@code node} says about itself.
     *
     * @deprecated unsupported: it is exported only for the other modules of Concordat
     */
    @Deprecated
    @SuppressWarnings("exports") // for the other modules of Concordat
    public CompletableFuture<NodeReport> report(int node, Duration timeout) {
        return askingOne(timeout, () -> Survey.report(client, node));
    }

    /** The newest configuration that a member can prove. In epoch 0 it is what the files of the nodes say. */
    public CompletableFuture<Configuration> configuration(Duration timeout) {
        return within(timeout, deadline -> answered(GRACE_NANOS, deadline).thenApply(Survey::configuration));
    }

    /** Voters and learners, also those that do not answer. Fails only if none does. */
    public CompletableFuture<List<MemberProgress>> members(Duration timeout) {
        long grace = Math.min(context.setup.timeouts().attempt(), Durations.nanos(timeout)) / 2;
        return within(timeout, deadline -> answered(grace, deadline, node -> true)
                .thenApply(survey ->
                        survey.roster().members().stream().map(survey::progress).toList()));
    }

    private CompletableFuture<Survey> answered(long graceNanos, long deadline) {
        return answered(graceNanos, deadline, node -> false);
    }

    private CompletableFuture<Survey> answered(long graceNanos, long deadline, IntPredicate learners) {
        long began = context.now();
        return Survey.take(client, graceNanos, learners).thenCompose(survey -> {
            if (survey.reports().size() < survey.roster().oneCorrect() && mayBeSlow(began, deadline)) {
                return paused().thenCompose(over -> answered(graceNanos, deadline, learners));
            }
            if (survey.roster().members().stream().map(survey::progress).noneMatch(MemberProgress::reachable)) {
                throw survey.tooFewReports();
            }
            return CompletableFuture.completedFuture(survey);
        });
    }

    /** Members that refuse at once must not be asked in a tight loop. */
    private CompletableFuture<Boolean> paused() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        context.loop.schedule(context.setup.timeouts().longestBackoff(), () -> over.complete(true));
        return over;
    }

    /** Whether an attempt has timed out, and there is time for another. Dead members refuse a connection. */
    private boolean mayBeSlow(long began, long deadline) {
        long attempt = context.setup.timeouts().attempt();
        return (context.now() - began >= attempt || context.errors.someDialHangs())
                && deadline - context.now() > context.patience.attempt();
    }

    /**
     * Any change. {@code edit} gets the present configuration, already with the number of the next epoch. It may be
     * called several times, on the client's loop, and must not block. Settings are checked only by the nodes. A
     * client that it adds needs {@linkplain Configuration#withRights rights}.
     */
    public CompletableFuture<Configuration> change(UnaryOperator<Configuration> edit, Duration timeout) {
        return change(edit, client -> false, timeout);
    }

    /** A change that may add clients with all rights: those that {@code unrestricted} accepts. */
    public CompletableFuture<Configuration> change(
            UnaryOperator<Configuration> edit, Predicate<EnrolledClient> unrestricted, Duration timeout) {
        return change((next, survey) -> withNamedRights(next, edit.apply(next), unrestricted), timeout);
    }

    private static Configuration withNamedRights(
            Configuration before, Configuration edited, Predicate<EnrolledClient> unrestricted) {
        for (EnrolledClient client : ClientRights.newlyUnrestricted(before, edited)) {
            if (!unrestricted.test(client)) {
                throw new IllegalArgumentException("no right is named for the new client '" + client.name()
                        + "'; pass its rights, or call addUnrestrictedClient to let it read and write everything");
            }
        }
        return edited;
    }

    private CompletableFuture<Configuration> change(
            BiFunction<Configuration, Survey, Configuration> edit, Duration timeout) {
        long deadline = context.deadline(timeout);
        Set<Integer> warned = new TreeSet<>();
        FirstMove steps = new FirstMove((next, survey) -> {
            Configuration edited = completed(next, edit.apply(next, survey), survey);
            if (warned.addAll(MemberKeys.untraced(next, edited, clientKeys))) {
                Logs.of(ClusterChanges.class)
                        .warn(
                                "The client keys of the nodes {} are unknown, so they are not revoked, and no successor"
                                        + " inherits their rights. Check the keys with `concordat client ls`.",
                                warned);
            }
            return edited;
        });
        CompletableFuture<Configuration> first = run(timeout, steps);
        CompletableFuture<Configuration> result = new CompletableFuture<>();
        Futures.whenDone(result, () -> first.cancel(false));
        Futures.whenDone(first, () -> {
            CompletableFuture<Configuration> last = steps.isDeferred() && !first.isCompletedExceptionally()
                    ? change(edit, Duration.ofNanos(Math.max(1, deadline - context.now())))
                    : first;
            Futures.whenDone(result, () -> last.cancel(false));
            pass(last, result, Runnable::run);
        });
        return result;
    }

    /** Adds what follows from other members, groups, thresholds or protocols, whichever call has made the edit. */
    private Configuration completed(Configuration before, Configuration edited, Survey survey) {
        Configuration floored = GroupEdits.withFloors(
                PbftDefences.following(before.roster(), edited), survey, context.clock.wallMillis());
        Configuration ended =
                Succession.ended(before.roster(), ApprovalRules.withoutBearerKeys(before, floored), survey.history());
        return Invitation.tidied(
                MemberKeys.withoutThoseOfRemoved(before, MemberKeys.attributed(before, ended, clientKeys)));
    }

    /**
     * The changes that wait for further administrators, and those that members have signed but that are not made. Empty
     * unless {@code admin.approvals} is above 1.
     */
    public CompletableFuture<List<PendingChange>> pendingChanges(Duration timeout) {
        return aboutApprovals(ApprovalRequests::pending, timeout);
    }

    /**
     * Approves exactly the pending change with this digest, and completes it if the approvals suffice. Otherwise it
     * fails with {@link ApprovalsNeeded}, or with WRONG_CONFIGURATION if the change is neither pending nor made.
     */
    public CompletableFuture<Configuration> approve(Hash digest, Duration timeout) {
        long deadline = context.deadline(timeout);
        CompletableFuture<Optional<Configuration>> fetched = aboutApprovals(members -> members.fetch(digest), timeout);
        CompletableFuture<Configuration> approved = Futures.cancelling(
                fetched,
                fetched.thenCompose(next -> run(
                        Duration.ofNanos(Math.max(1, deadline - context.now())),
                        new ApprovedEdit(digest, next.orElse(null)))));
        return patiently(timeout, approved);
    }

    /**
     * Withdraws this key's approval, if any. Fails with TIMEOUT if it is too late, because members have signed a change
     * with that approval. Such a change stays pending, and may take effect until any other one is made. It never blocks
     * another change.
     *
     * <p>Success means that a quorum has dropped the approval without having used it. After NO_QUORUM, too few voters
     * have confirmed that, so the change may still take effect.
     */
    public CompletableFuture<Void> withdrawApproval(Duration timeout) {
        return aboutApprovals(members -> members.withdraw(Bytes.EMPTY), timeout);
    }

    private <T> CompletableFuture<T> aboutApprovals(
            Function<ApprovalRequests, CompletableFuture<T>> question, Duration timeout) {
        return within(timeout, deadline -> answered(GRACE_NANOS, deadline)
                .thenCompose(survey -> question.apply(new ApprovalRequests(client, survey.configuration()))));
    }

    /** Begins a new epoch with the same configuration. A member that has lost its disk may vote again in it. */
    public CompletableFuture<Configuration> renew(Duration timeout) {
        return run(timeout, (next, survey) -> next);
    }

    /**
     * Adds a node that follows the log and does not vote. It need not run yet. Completes with its new number.
     *
     * @param key its public key
     * @param name its name in a list of peers, or empty
     */
    public CompletableFuture<ClusterMember> addLearner(Bytes key, MemberAddress at, String name, Duration timeout) {
        UnaryOperator<Configuration> add = next -> {
            ClusterMember known = withKey(next, key).orElse(null);
            if (known == null) {
                return next.withMember(new ClusterMember(
                        next.lastNode() + 1, key, false, at.host(), at.peerPort(), at.clientPort(), name));
            }
            if (!known.equals(known.at(at.host(), at.peerPort(), at.clientPort()))) {
                throw new IllegalArgumentException(
                        "node " + known.node() + " is already a member with this key, but it has another address");
            }
            return next;
        };
        return Futures.map(change(add, timeout), done -> withKey(done, key).orElseThrow());
    }

    private static Optional<ClusterMember> withKey(Configuration configuration, Bytes key) {
        return configuration.roster().members().stream()
                .filter(member -> member.key().equals(key))
                .findFirst();
    }

    /** Makes a learner a voter when it has caught up. The successor of a lost voter takes its place. */
    public CompletableFuture<Configuration> promote(int node, Duration timeout) {
        return change(next -> Succession.promoted(next, member(next, node)), timeout);
    }

    /** The node may be stopped when this has completed. It may be the leader, and it may be dead. */
    public CompletableFuture<Configuration> remove(int node, Duration timeout) {
        return change(next -> without(next, node), timeout);
    }

    /** Promotes the learner {@code with} and removes {@code node} in one step. The name passes to the learner. */
    public CompletableFuture<Configuration> replace(int node, int with, Duration timeout) {
        UnaryOperator<Configuration> replace = next -> {
            if (node == with) {
                throw new IllegalArgumentException("node " + node + " cannot replace itself");
            }
            ClusterMember successor = member(next, with);
            if (successor.voter() && next.roster().member(node).isPresent()) {
                throw new IllegalArgumentException(
                        "node " + with + " is already a voter; only a learner can replace a member");
            }
            int meant = Succession.predecessor(next.roster(), with)
                    .map(ClusterMember::node)
                    .orElse(node);
            if (meant != node) {
                throw new IllegalArgumentException("node " + with + " is the successor of node " + meant);
            }
            return next.roster()
                    .member(node)
                    .map(old -> Succession.replaced(MemberKeys.attributed(next, node, clientKeys), old, successor))
                    .orElseGet(() -> without(next.withMember(successor.asVoter(true)), node));
        };
        return change(replace, timeout);
    }

    /**
     * Gives a member another address. It is refused with NO_QUORUM if the member cannot listen there and the other
     * voters are no quorum without it, and with USAGE if its new ports are taken.
     */
    public CompletableFuture<Configuration> move(int node, MemberAddress to, Duration timeout) {
        return change(
                next -> next.withMember(member(next, node).at(to.host(), to.peerPort(), to.clientPort())), timeout);
    }

    /** The node draws a new key and changes to it. The private key does not leave the node. */
    public CompletableFuture<Configuration> rotateKey(int node, Duration timeout) {
        long deadline = context.deadline(timeout);
        CompletableFuture<Bytes> drawn = askingOne(timeout, () -> answered(GRACE_NANOS, deadline)
                .thenCompose(survey -> {
                    member(survey.configuration(), node);
                    // The node may be slower than the quorum, or of a release that closes the connection.
                    return Survey.report(client, node);
                })
                .thenCompose(report -> client.operation(node, NodeOperations.NEW_KEY, Bytes.EMPTY))
                .handle((answer, failure) -> newKey(node, answer, failure)));
        return Futures.cancelling(
                drawn,
                drawn.thenCompose(key -> change(
                        next -> next.withMember(member(next, node).withKey(key)),
                        Duration.ofNanos(deadline - context.now()))));
    }

    private static Bytes newKey(int node, Messages.Answer.@Nullable AdminAnswer answer, @Nullable Throwable failure) {
        if (answer != null && answer.failure().none()) {
            return answer.payload().compact();
        }
        ClientException why = answer == null
                ? RequestFailures.of(Objects.requireNonNull(failure))
                : new ClientException(answer.failure().error(), answer.failure().text());
        throw new ClientException(
                RequestFailures.isFinal(why) ? why.code() : ErrorCode.NOT_READY,
                "node " + node + " could not generate a key: " + RequestFailures.reason(why));
    }

    private static ClusterMember member(Configuration configuration, int node) {
        return configuration.roster().member(node).orElseThrow(() -> noSuchNode(configuration, node));
    }

    private static Configuration without(Configuration configuration, int node) {
        if (node < 1 || node > configuration.lastNode()) {
            throw noSuchNode(configuration, node);
        }
        return configuration.withoutMember(node);
    }

    private static ClientException noSuchNode(Configuration configuration, int node) {
        return new ClientException(
                ErrorCode.NO_SUCH_NODE,
                "node " + node + " is not among the members "
                        + configuration.roster().members().stream()
                                .map(MemberNames::shown)
                                .toList());
    }

    /** Enrols an administrator, or gives an enrolled key this name and role. A new client needs rights. */
    public CompletableFuture<Configuration> addClient(EnrolledClient added, Duration timeout) {
        return change(next -> enrolled(next, added), timeout);
    }

    /** Enrols a key that has only {@code rights} from its first moment. */
    public CompletableFuture<Configuration> addClient(EnrolledClient added, List<Right> rights, Duration timeout) {
        return change(next -> enrolled(next, added).withRights(added.key(), rights), timeout);
    }

    /** Enrols a key that may read and write everything. */
    public CompletableFuture<Configuration> addUnrestrictedClient(EnrolledClient added, Duration timeout) {
        return change(next -> enrolled(next, added).withoutRestriction(added.key()), added::equals, timeout);
    }

    private static Configuration enrolled(Configuration next, EnrolledClient added) {
        return next.withClients(
                Stream.concat(others(next, added.key()), Stream.of(added)).toList());
    }

    /** Nodes refuse the key from now on. Its sessions expire as usual, because their holders rely on their leases. */
    public CompletableFuture<Configuration> revokeClient(Bytes key, Duration timeout) {
        return change(next -> next.withClients(others(next, key).toList()), timeout);
    }

    private static Stream<EnrolledClient> others(Configuration configuration, Bytes key) {
        return configuration.clients().stream().filter(each -> !each.key().equals(key));
    }

    /**
     * "raft" or "pbft". The switch to PBFT is refused with VERIFICATION_FAILED if the replicas' states differ. It
     * revokes the key {@link EnrolledClient#SECRET}, so another administrator must make it. It turns on {@code
     * pbft.rotation-interval} and {@code log.unexecuted-commands}, unless they have a value.
     */
    public CompletableFuture<Configuration> setProtocol(String protocol, Duration timeout) {
        String name = protocol.strip().toLowerCase(Locale.ROOT);
        return change(next -> withoutSecretUnderPbft(next.withProtocol(name)), timeout);
    }

    private Configuration withoutSecretUnderPbft(Configuration next) {
        EnrolledClient secret = next.clients().stream()
                .filter(EnrolledClient::isOfSecret)
                .findAny()
                .orElse(null);
        if (secret == null || !next.roster().byzantine()) {
            return next;
        }
        if (secret.key().equals(context.setup.clientKey())) {
            throw new IllegalArgumentException(
                    "the switch to pbft revokes the secret, because every member has it. Add an"
                            + " administrator (`concordat client add --role admin --out DIR`), keep a copy of DIR on"
                            + " another machine, and switch with that key");
        }
        return next.withClients(others(next, secret.key()).toList());
    }

    /**
     * Adds a group that mounts {@code services}. Without services, it runs the state machine that the nodes' program
     * has registered under {@code name}. If the heap of the nodes has no room for one more state, the groups divide
     * that heap: {@code limits.state-bytes} is lowered in the same change. Beyond eight groups it is halved, so that
     * the next additions need not lower it, unless a group, key or etcd store would reach 80 % of its limit. The log
     * names each limit that changes, and whoever is left that full.
     */
    public CompletableFuture<Configuration> addGroup(String name, List<String> services, Duration timeout) {
        return adding((next, survey) -> GroupEdits.added(next, name, services, new CommonVersions(survey)), timeout);
    }

    /** Adds all groups in one step, each as {@link #addGroup} without services. */
    public CompletableFuture<Configuration> addGroups(List<String> names, Duration timeout) {
        BiFunction<Configuration, Survey, Configuration> add = (next, survey) -> {
            Configuration edited = next;
            for (String name : names) {
                edited = GroupEdits.added(edited, name, List.of(), new CommonVersions(survey));
            }
            return edited;
        };
        return adding(add, timeout);
    }

    /**
     * Creates groups of a type that the members {@linkplain io.concordat.NodeBuilder#hostType host}, all in one step.
     * The first call for a type registers it, also without names, and needs all voters. Later calls need only a quorum.
     * The heap is divided as for {@link #addGroup}.
     */
    public CompletableFuture<Configuration> createGroups(String type, List<String> names, Duration timeout) {
        List<String> wanted = List.copyOf(names);
        return adding((next, survey) -> GroupEdits.created(next, type, wanted, new CommonVersions(survey)), timeout);
    }

    /**
     * Removes groups in one step, and all members delete their data. It needs only a quorum. A name that no group has
     * is ignored. The first group, {@code main}, cannot be removed.
     */
    public CompletableFuture<Configuration> removeGroups(List<String> names, Duration timeout) {
        return change(GroupEdits.removal(List.copyOf(names)), timeout);
    }

    private CompletableFuture<Configuration> adding(
            BiFunction<Configuration, Survey, Configuration> add, Duration timeout) {
        return change(
                (next, survey) -> {
                    Configuration added = add.apply(next, survey);
                    return added.withSettings(
                            MemoryPlan.ofCreation(next, added, survey.memory()).settings());
                },
                timeout);
    }

    /** Mounts those of {@code services} that {@code group} does not have yet. */
    public CompletableFuture<Configuration> addServices(String group, List<String> services, Duration timeout) {
        BiFunction<Configuration, Survey, Configuration> add = (next, survey) -> {
            GroupDefinition known = next.group(group)
                    .filter(each -> !each.services().isEmpty())
                    .orElseThrow(() -> new IllegalArgumentException("there is no group '" + group + "' with services"));
            List<String> names = new ArrayList<>(known.services());
            List<String> versions = new ArrayList<>(known.versions());
            for (String service : services) {
                if (!names.contains(service)) {
                    names.add(service);
                    versions.add(new CommonVersions(survey).ofService(service, null));
                }
            }
            return next.withGroup(known.with(names, versions));
        };
        return change(add, timeout);
    }

    /**
     * Activates the newest engine revision and the newest versions of services and state machines that all voters have.
     * A cluster in epoch 0 leaves it also if there is nothing newer, so releases that cannot change no longer start.
     * It fails with WRONG_VERSION if anything is {@linkplain UpgradePlan#heldBack held back}, unless an option permits
     * that.
     */
    public CompletableFuture<Configuration> upgrade(Duration timeout, UpgradeOption... options) {
        List<UpgradeOption> chosen = List.of(options);
        Set<String> warned = new TreeSet<>();
        return run(timeout, (next, survey) -> {
            UpgradePlan plan = new CommonVersions(survey).plan(next, chosen.contains(UpgradeOption.FORCE));
            if (!chosen.contains(UpgradeOption.PARTIAL)) {
                plan.requireComplete();
            }
            Configuration upgraded = plan.upgraded();
            UpgradeRisks.between(next, upgraded).stream()
                    .filter(warned::add)
                    .forEach(Logs.of(ClusterChanges.class)::warn);
            return upgraded.equals(next) && next.epoch() > 1 ? null : upgraded;
        });
    }

    /**
     * What {@link #upgrade} would activate now, and what is held back. It changes nothing, and any client may call it.
     * It needs all voters, as an upgrade does: it fails with NO_QUORUM if one does not answer, and with WRONG_VERSION
     * if one cannot change.
     */
    public CompletableFuture<UpgradePlan> planUpgrade(Duration timeout, UpgradeOption... options) {
        boolean force = List.of(options).contains(UpgradeOption.FORCE);
        // One survey must end before the timeout, so that the failure can name the silent voters.
        return within(timeout, deadline -> answered(Durations.nanos(timeout) / 2, deadline)
                .thenApply(survey -> CommonVersions.plan(survey, force)));
    }

    /** The release of {@code node}, and the code that it runs and could run. Any client may call it. */
    public CompletableFuture<NodeVersions> versions(int node, Duration timeout) {
        return askingOne(timeout, () -> client.follower().refresh(node).thenCompose(status -> {
            String release = RequestFailures.shortened(status.getRelease());
            return status.getChanges()
                    ? Survey.report(client, node).thenApply(report -> NodeVersions.of(release, report))
                    : CompletableFuture.completedFuture(NodeVersions.unchanging(node, release));
        }));
    }

    /** Names each revision or version that {@link #upgrade} cannot activate, and why, by the voters that answer. */
    public CompletableFuture<List<String>> heldBack(Duration timeout) {
        return within(
                timeout, deadline -> answered(GRACE_NANOS, deadline).thenApply(survey -> new CommonVersions(survey)
                        .plan(survey.configuration(), false)
                        .heldBack()));
    }

    private CompletableFuture<Configuration> run(Duration timeout, RunningChange.Edit edit) {
        ChangeDeadline deadline =
                new ChangeDeadline(context.now(), context.deadline(timeout), Durations.nanos(forOpen));
        return patiently(
                timeout, onLoop(ErrorCode.TIMEOUT, result -> new RunningChange(client, edit, deadline, progress, result)
                        .start()));
    }

    private <T> CompletableFuture<T> within(Duration timeout, LongFunction<CompletableFuture<T>> byDeadline) {
        long deadline = context.deadline(timeout);
        return asking(timeout, RepeatedQuestion.TO_ALL, () -> byDeadline.apply(deadline));
    }

    private <T> CompletableFuture<T> askingOne(Duration timeout, Supplier<CompletableFuture<T>> question) {
        return asking(timeout, RepeatedQuestion.TO_ONE, question);
    }

    private <T> CompletableFuture<T> asking(
            Duration timeout, Set<ErrorCode> unanswered, Supplier<CompletableFuture<T>> question) {
        RepeatedQuestion<T> repeated = new RepeatedQuestion<>(context, Durations.nanos(timeout), unanswered, question);
        return patiently(timeout, onLoop(ErrorCode.NO_QUORUM, repeated::start));
    }

    private <T> CompletableFuture<T> patiently(Duration timeout, CompletableFuture<T> call) {
        return context.patience.during(Durations.nanos(timeout), call);
    }

    /** Runs {@code work} on the loop, and hands its result to the callbacks executor. */
    private <T> CompletableFuture<T> onLoop(ErrorCode ifClosed, Consumer<CompletableFuture<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<T> delivered = new CompletableFuture<>();
        pass(result, delivered, context::deliver);
        // Timers end with the client.
        client.services.add(
                () -> {
                    context.deliver(() ->
                            delivered.completeExceptionally(new ClientException(ifClosed, "the client was closed")));
                    return CompletableFuture.completedFuture(null);
                },
                delivered);
        Futures.whenDone(delivered, () -> {
            if (!result.isDone()) {
                context.loop.execute(() -> result.cancel(false));
            }
        });
        context.loop.execute(() -> work.accept(result));
        return delivered;
    }

    private static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to, Executor executor) {
        CompletableFuture<?> unused = from.whenComplete((value, failure) -> executor.execute(() -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(Futures.cause(failure));
            }
        }));
    }
}
