package io.concordat.client.internal.core;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.client.ClientException;
import io.concordat.client.internal.CloseHooks;
import io.concordat.client.internal.DialerByName;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnection;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.link.Rejection;
import io.concordat.client.internal.link.Setups;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.client.internal.routing.EpochFollower;
import io.concordat.client.internal.routing.RollCall;
import io.concordat.client.internal.routing.Router;
import io.concordat.client.internal.routing.Routing;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.LimitsRefresh;
import io.concordat.client.internal.session.SessionCore;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.client.internal.session.SessionTable;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group. It connects its parts, passes each answer to the part that awaits it, and takes all parts into
 * each new epoch. It accepts results only from the voters of the newest epoch that it has verified.
 *
 * <p>Thread-safe; nothing here blocks. All state is confined to one loop. The callbacks executor completes the futures.
 */
public final class ClientCore implements AutoCloseable {
    private static final int NONCE_BYTES = 16;

    public final ClientContext context;
    public final NodeConnections connections;
    public final Router router;
    public final LimitsRefresh refresh;
    public final SessionTable sessions;
    public final Queries queries;
    public final CloseHooks services = new CloseHooks();

    /** The index before the first batch of the group. */
    public volatile long floor;

    private final SortedMap<Integer, Rejection> rejections = new TreeMap<>();
    private final IdempotentRequests calls;
    private final @Nullable KnownEpochs known;
    private final @Nullable EpochFollower follower;
    private final Runnable stopListening;

    /** What {@link #known} had when this client last followed it. */
    private long clusterEpoch;
    /** The epoch of the cluster that each node has named, until the group has answered. */
    private final Map<Integer, Long> namedEpochs = new TreeMap<>();

    /** In which the group runs. Only its answers count. */
    private long epoch;

    private boolean answered;
    /** An epoch that the group has certainly reached. It may be one behind group 0. */
    private volatile long reachedEpoch;

    private final WakeUp wakeUp;

    /** A client that stays in epoch 0. */
    public ClientCore(ClientSetup setup) {
        this(setup, null);
    }

    /**
     * Starts the loop. Nodes are dialled at the first request. {@code first} describes epoch 0. Its dialer must reach
     * the members of each epoch that {@code known} learns.
     */
    public ClientCore(ClientSetup first, @Nullable KnownEpochs known) {
        this.known = known;
        ClientSetup setup = first;
        if (known != null) {
            EpochHistory history = known.history();
            setup = setupIn(first, known, history);
            this.clusterEpoch = history.epoch();
            this.epoch = epochOf(first.group(), history);
            this.reachedEpoch = Math.max(0, epoch - 1);
        }
        this.context = new ClientContext(setup, known);
        this.wakeUp = new WakeUp(context.loop, context.clock, this::pump);
        this.connections = new NodeConnections(context, new ConnectionEvents());
        Backoff pauses = new Backoff(setup.timeouts().firstBackoff(), context.random);
        this.follower = known == null ? null : new EpochFollower(known, new AskedNodes(), context.loop, pauses);
        this.router = new Router(context, connections, new Outstanding(), wakeUp, this::follow);
        this.refresh = new LimitsRefresh(context, follower);
        this.sessions = new SessionTable(context, router, refresh);
        this.calls = new IdempotentRequests(context, router, connections);
        this.queries = new Queries(this, calls);
        this.stopListening =
                known == null ? () -> {} : known.listen(longer -> context.loop.execute(this::enterNewestEpoch));
        this.floor = floorOf(first.group());
        if (known != null && known.hasRemoved(first.group())) {
            context.loop.execute(this::enterNewestEpoch);
        }
    }

    /** Until the configuration has arrived, any of the new epochs may concern the group. */
    private static long epochOf(int group, EpochHistory history) {
        Configuration configuration = history.configuration();
        return configuration == null ? history.epoch() : configuration.epochOf(group);
    }

    private long floorOf(int group) {
        Configuration newest = known == null ? null : known.newestConfiguration();
        return newest == null ? 0 : newest.group(group).map(newest::floorOf).orElse(0L);
    }

    private static ClientSetup setupIn(ClientSetup earlier, KnownEpochs known, EpochHistory history) {
        Configuration configuration = history.configuration();
        return history.epoch() == 0
                ? earlier
                : Setups.in(
                        earlier,
                        history.roster(),
                        configuration == null ? earlier.limits() : known.limits(configuration));
    }

    /** The number of its group. */
    public int group() {
        return context.setup.group();
    }

    /** The newest epoch that this client has verified. */
    public long epoch() {
        return known == null ? 0 : known.history().epoch();
    }

    /** Throws {@link IllegalStateException} if this client does not follow the epochs. */
    public EpochHistory history() {
        return known().history();
    }

    /** As {@link #openSession(Duration, Duration, SessionListener)}, for a session without events. */
    public CompletableFuture<ClientSession> openSession(Duration timeToLive, Duration timeout) {
        return openSession(timeToLive, timeout, SessionListener.NONE);
    }

    /**
     * Registers a session, which renews itself. It ends when it is closed, or when the cluster has not received
     * anything from it for {@code timeToLive} of cluster time, at most {@code limits.session-life-seconds}. Fails with
     * {@link ClientException}.
     */
    public CompletableFuture<ClientSession> openSession(
            Duration timeToLive, Duration timeout, SessionListener listener) {
        return open(null, timeToLive, timeout, listener);
    }

    /**
     * Takes over the session that was opened with {@link ClientSession#nonce}, and opens it if it does not exist yet.
     * Use it only to renew or end that session: its commands would be numbered from 1 again, and be taken for repeats.
     */
    public CompletableFuture<ClientSession> openSession(Bytes nonce, Duration timeToLive, Duration timeout) {
        if (nonce.length() != NONCE_BYTES) {
            throw new IllegalArgumentException("a nonce has 16 bytes, not " + nonce.length());
        }
        return open(nonce, timeToLive, timeout, SessionListener.NONE);
    }

    private CompletableFuture<ClientSession> open(
            @Nullable Bytes nonce, Duration timeToLive, Duration timeout, SessionListener listener) {
        SessionCore session = sessions.start(nonce, timeToLive, timeout, listener.receiver(), SessionCore.Use.EXPLICIT);
        return session.whenOpen(new ClientSession(session, context));
    }

    public boolean followsEpochs() {
        return known != null;
    }

    public KnownEpochs known() {
        if (known == null) {
            throw new IllegalStateException("this client was made without the epochs of its cluster");
        }
        return known;
    }

    public EpochFollower follower() {
        return Objects.requireNonNull(follower);
    }

    /** Whether {@code node} is a member without a vote in the newest known epoch. */
    public boolean isLearner(int node) {
        return node != 0
                && epoch() > 0
                && history()
                        .roster()
                        .member(node)
                        .filter(member -> !member.voter())
                        .isPresent();
    }

    /**
     * Reads linearizably, at the leader or under PBFT at all voters. The query is repeated until it is answered,
     * because it changes nothing.
     */
    public CompletableFuture<Outcome> query(Bytes query, Duration timeout) {
        return query(query, 0, timeout);
    }

    /**
     * Reads linearizably at {@code node}. A follower asks the leader for the commit index and answers from its own
     * state. So does a learner, under both protocols: see {@link io.concordat.api.Group#readingAt}. With {@code node}
     * 0, a voter of PBFT or a removed node, this is {@link #query(Bytes, Duration)}.
     */
    public CompletableFuture<Outcome> query(Bytes query, int node, Duration timeout) {
        return queries.query(query, node, timeout);
    }

    /** A member may be removed at any time, so only a number that never was one is a mistake of the caller. */
    void mustKnow(int node) {
        if (!allMembers().contains(node)
                && !anyEpochSince(0, roster -> roster.member(node).isPresent())) {
            throw new IllegalArgumentException("node " + node + " is not among the members " + allMembers());
        }
    }

    private boolean anyEpochSince(long first, Predicate<Roster> test) {
        if (known == null) {
            return false;
        }
        EpochHistory history = known.history();
        return LongStream.rangeClosed(first, history.epoch())
                .mapToObj(history::roster)
                .anyMatch(test);
    }

    /** As {@link #status(int, long, Duration, Duration)}, with {@code wait} equal to {@code timeout}. */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration timeout) {
        return status(node, atIndex, timeout, timeout);
    }

    /**
     * The status of {@code node}. With {@code atIndex} other than 0 the node waits up to {@code wait} to report its
     * state hash at exactly that index. Fails with {@link ClientException} as soon as the node is found unreachable.
     */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration wait, Duration timeout) {
        mustKnow(node);
        int waitMillis = (int) Math.min(Integer.MAX_VALUE, Durations.nanos(wait) / 1_000_000);
        return ask(
                        node,
                        context.deadline(timeout),
                        id -> Messages.status(context.setup.group(), id, atIndex, waitMillis))
                .thenApply(answer -> ((Answer.StatusAnswer) answer).status());
    }

    /**
     * The longest time to live of a new session: {@code limits.session-life-seconds} in the newest known epoch. It can
     * change, so count on {@link ClientSession#timeToLive} only.
     */
    public Duration longestSession() {
        return Duration.ofNanos(context.setup.limits().sessionLifeNanos());
    }

    /** The clock and threads of this client, for services built on it. */
    public HostRuntime runtime() {
        return context.setup.runtime();
    }

    /** By how much a deadline in cluster time may come early, besides the drift between clocks: {@link ReplyRule}. */
    public long surplusNanos() {
        return context.setup.replies().surplusNanos();
    }

    public LongSupplier surplusFromNow() {
        long first = reachedEpoch;
        return () -> anyEpochSince(first, Roster::byzantine) ? ReplyRule.MATCHING.surplusNanos() : surplusNanos();
    }

    /** The voters of the newest known epoch. */
    public List<Integer> nodes() {
        return epoch() == 0
                ? context.setup.nodes()
                : history().roster().voters().stream().map(ClusterMember::node).toList();
    }

    /** The voters and the learners of the newest known epoch. */
    public List<Integer> allMembers() {
        return epoch() == 0
                ? context.setup.nodes()
                : history().roster().members().stream().map(ClusterMember::node).toList();
    }

    /**
     * Closes all sessions and connections, and the dialer, without waiting. Commands that were never sent are refused,
     * the others are unknown; the cluster ends the sessions when they expire. {@code ClientShutdown} ends them at once.
     */
    @Override
    public void close() {
        CompletableFuture<Void> unused = services.run();
        context.loop.execute(this::closeNow);
    }

    public void closeNow() {
        closeNow(ErrorCode.NO_QUORUM, "the client was closed");
    }

    /** Closes for good if the group was removed. Its number is never used again, so no call reaches a later group. */
    private boolean closesAsRemoved() {
        if (!known().hasRemoved(context.setup.group())) {
            return false;
        }
        context.markRemoved();
        closeNow(RemovedGroup.CODE, RemovedGroup.message(context.groupName));
        context.deliver(() ->
                Futures.whenDone(services.run(), () -> context.setup.runtime().release(context.loop)));
        return true;
    }

    private void closeNow(ErrorCode code, String why) {
        if (!context.isClosed()) {
            context.markClosed();
            stopListening.run();
            calls.handover.close();
            endAll(code, why);
            connections.all().forEach(connection -> connection.drop("CONNECTION_LOST", "closed"));
            wakeUp.cancel();
            router.rollCall.stop();
            context.setup.dialer().close();
        }
    }

    private void endAll(ErrorCode code, String why) {
        sessions.all().forEach(session -> session.end(new Outcome.Refused(code.name(), why)));
        queries.passAllOn();
        calls.close(code, why);
    }

    public CompletableFuture<Answer> ask(int node, long deadline, IdempotentRequests.FrameFactory question) {
        return ask(new IdempotentRequests.Request(node, deadline, question, false));
    }

    public CompletableFuture<Answer> ask(IdempotentRequests.Request request) {
        CompletableFuture<Answer> result = new CompletableFuture<>();
        context.loop.execute(() -> calls.ask(request, result));
        return result;
    }

    /** One attempt at one node, for the client itself. It completes on the loop. */
    CompletableFuture<Answer> askOnce(int node, IdempotentRequests.FrameFactory question) {
        return ask(new IdempotentRequests.Request(node, context.now() + context.patience.attempt(), question, true));
    }

    /** One of {@link NodeOperations}, as {@link #askOnce}. */
    public CompletableFuture<Answer.AdminAnswer> operation(int node, int operation, Bytes question) {
        return Futures.map(
                askOnce(node, id -> Messages.operation(context.setup.group(), id, operation, question)),
                Answer.AdminAnswer.class::cast);
    }

    private CompletableFuture<StatusReply> statusWithoutHash(int node) {
        // This index is never reached, so the node does not hash its state.
        return askOnce(node, id -> Messages.status(context.setup.group(), id, Long.MAX_VALUE, 0))
                .thenApply(answer -> ((Answer.StatusAnswer) answer).status());
    }

    private final class AskedNodes implements EpochFollower.Nodes {
        @Override
        public CompletableFuture<StatusReply> status(int node) {
            return statusWithoutHash(node);
        }

        @Override
        public CompletableFuture<Bytes> epochsAfter(int node, long last) {
            Bytes question = new ByteWriter(8).u64(last).toBytes();
            return operation(node, NodeOperations.EPOCHS, question).thenApply(answer -> {
                answer.failure().orThrow();
                return answer.payload();
            });
        }

        @Override
        public void unproved(int node, String why) {
            context.errors.failed(node, ErrorCode.WRONG_CONFIGURATION, why);
        }
    }

    // The rest runs on the loop.

    private final class Outstanding implements RollCall.Client {
        @Override
        public List<Integer> members() {
            return allMembers();
        }

        @Override
        public boolean awaitsAnswer() {
            return calls.awaitsAnswer() || sessions.all().stream().anyMatch(SessionCore::awaitsAnswer);
        }

        @Override
        public boolean awaitsEvent() {
            return sessions.all().stream().anyMatch(SessionCore::awaitsEvent);
        }

        @Override
        public CompletableFuture<StatusReply> whoLeads(int node, boolean wakes) {
            return askOnce(node, id -> Messages.whoLeads(context.setup.group(), id, wakes))
                    .thenApply(answer -> ((Answer.StatusAnswer) answer).status());
        }
    }

    private void follow(int leader) {
        sessions.all().forEach(session -> session.follow(leader));
        calls.follow(leader);
        pump();
    }

    private void pump() {
        if (!context.isClosed()) {
            sessions.all().forEach(SessionCore::pump);
            calls.pump();
            if (!sessions.isEmpty()) {
                router.routing().keepConnected();
            }
        }
    }

    private final class ConnectionEvents implements NodeConnection.Events {
        @Override
        public void opened(NodeConnection connection) {
            rejections.remove(connection.node());
            context.errors.opened(connection.node());
            if (router.routing().opened(connection.node())) {
                sessions.all().forEach(session -> session.voterConnected(connection));
            }
            pump();
        }

        @Override
        public void answered(NodeConnection connection, Messages.Received received) {
            Answer answer = received.answer();
            long named = received.epoch() - received.skipped();
            if (follower == null) {
                // In a later epoch these voters may be no quorum.
                boolean foreign = named != epoch && router.routing().isUnordered(answer);
                count(connection, foreign ? Objects.requireNonNull(answer.outdated()) : answer);
                return;
            }
            if (named > epoch && epoch() > clusterEpoch) {
                enterNewestEpoch();
            }
            if (context.isClosed()) {
                return;
            }
            if (!answered) {
                namedEpochs.put(connection.node(), received.epoch());
            }
            follower.named(connection.node(), received.epoch());
            if (answer instanceof Answer.OwnStatement) {
                accepted(connection, answer);
            } else if (named > epoch) {
                // All else is sent again when the epoch is verified.
                connection.missedEvents |= answer instanceof Answer.SessionEvents;
                if (answer.outdated() instanceof Answer.QueryAnswer again) {
                    // A long read at a named node outlasts the change, and would wait for this answer.
                    calls.answeredByLearner(connection, again);
                }
            } else if (context.setup.nodes().contains(connection.node())) {
                answeredByVoter(connection, answer, named == epoch);
            } else if ((named == epoch ? answer : answer.outdated()) instanceof Answer.QueryAnswer read) {
                groupAnswered();
                calls.answeredByLearner(connection, read);
            }
        }

        @Override
        public void offered(int node, Bytes id, int share) {
            SessionCore session = sessions.find(id);
            if (session != null && context.setup.nodes().contains(node)) {
                session.offered(node, share);
            }
        }

        @Override
        public void lost(NodeConnection connection, String code, String message) {
            connections.remove(connection);
            if (context.isClosed()) {
                return;
            }
            ErrorCode error = ErrorCode.of(code).orElse(ErrorCode.CONNECTION_LOST);
            context.errors.failed(connection.node(), error, message);
            // Each refused connection costs a full node a handshake.
            ClientSetup.Timeouts timeouts = context.setup.timeouts();
            long longestPause = error == ErrorCode.BUSY ? timeouts.busyBackoff() : timeouts.longestBackoff();
            router.routing().lost(connection.node(), longestPause);
            calls.lost(connection.node(), connection, error, message);
            queries.lost(connection.node());
            if (connection.wasOpened()) {
                sessions.all().forEach(session -> session.connectionLost(connection));
            }
            if (error.outcome() == ErrorCode.Outcome.REFUSED && !error.retryable()) {
                rejections.put(connection.node(), new Rejection(error, message));
            }
            endIfRejected();
            router.pumpLater();
        }
    }

    /** If a quorum rejects this client and the other voters are down, callers get the reason now, not a timeout. */
    private void endIfRejected() {
        rejections.keySet().retainAll(context.setup.nodes());
        int voters = context.setup.nodes().size();
        Rejection replaced = context.errors.replacement();
        if (replaced != null) {
            endAll(replaced.code(), replaced.message());
        } else if (rejections.size() == voters
                || (rejections.size() >= voters - Setups.toleratedFaults(context.setup)
                        && context.errors.allFailed())) {
            Rejection first = rejections.values().iterator().next();
            if (known != null && first.code() == ErrorCode.MALFORMED) {
                endUnlessLimitsChanged(first);
                return;
            }
            boolean revocable = known != null
                    && first.code() == ErrorCode.WRONG_IDENTITY
                    && !Advice.isIn(first.message())
                    && !UnexpectedKey.isIn(first.message());
            String cause = revocable ? "; if this client's key was revoked, ask an administrator for a new one" : "";
            endAll(first.code(), context.errors.withAdvice(first.message() + cause));
        }
    }

    /** Answers that are too long for this client may be within the limits of a later epoch. */
    private void endUnlessLimitsChanged(Rejection why) {
        if (!router.holds()) {
            // The same answers would close the connections again, before the members have told their limits.
            router.hold(true);
            EpochHistory before = history();
            Futures.whenDone(refresh.run(), () -> {
                router.hold(false);
                if (history() == before) {
                    endAll(why.code(), context.errors.withAdvice(why.message()));
                }
                pump();
            });
        }
    }

    /** Runs after {@link #known} has grown. */
    private void enterNewestEpoch() {
        if (known == null || context.isClosed()) {
            return;
        }
        boolean moved = followsName();
        if (closesAsRemoved()) {
            return;
        }
        EpochHistory history = known.history();
        context.setup = setupIn(context.setup, known, history);
        context.flow.use(context.setup.limits());

        clusterEpoch = history.epoch();
        long ofGroup = epochOf(context.setup.group(), history);
        if (ofGroup == epoch && !moved) {
            sessions.all().forEach(SessionCore::useLimits);
            return;
        }
        // The group has skipped epochs that this client had entered, so no new replica repeats the discarded events.
        boolean returns = ofGroup < epoch;
        epoch = ofGroup;
        reachedEpoch = Math.max(reachedEpoch, epoch - 1);
        router.epochBegan(history.into(epoch).handover().ready().keySet());
        context.errors.use(context.setup);
        rejections.clear();
        calls.epochBegan();
        queries.epochBegan();
        sessions.all().forEach(SessionCore::epochBegan);
        for (NodeConnection connection : connections.all()) {
            if (history.roster().member(connection.node()).isEmpty()) {
                connection.drop(ErrorCode.NO_SUCH_NODE.name(), "node " + connection.node() + " is no longer a member");
            } else if (moved) {
                connection.drop(ErrorCode.CONNECTION_LOST.name(), "the name belongs to a later group");
            } else if (connection.missedEvents) {
                connection.drop(ErrorCode.CONNECTION_LOST.name(), "events are missing");
                router.routing().sentEvents(connection.node());
            } else if (returns) {
                connection.drop(ErrorCode.CONNECTION_LOST.name(), "events may be missing");
            }
        }
        pump();
    }

    private void answeredByVoter(NodeConnection connection, Answer answer, boolean inThisEpoch) {
        if (!inThisEpoch) {
            // Under the rule of an earlier epoch, one member or a retired key could make a result.
            Answer again = answer.outdated();
            if (again != null) {
                count(connection, again);
            }
            return;
        }
        if (answer.refusal() != null && connection.refusedIn != epoch) {
            // The node may have entered the epoch after the sessions identified themselves.
            connection.refusedIn = epoch;
            sessions.all().forEach(SessionCore::identify);
            router.pumpLater();
        }
        count(connection, answer);
    }

    private void count(GroupConnection connection, Answer answer) {
        Routing routing = router.routing();
        if (answer instanceof Answer.OwnStatement) {
            accepted(connection, answer);
        } else if (!routing.isUnordered(answer)) {
            routing.received(connection, answer, this::isAwaited, this::accepted);
        } else if (queries.answered(connection.node(), (Answer.QueryAnswer) answer)) {
            router.rollCall.answered();
            served();
        }
    }

    private boolean isAwaited(Answer answer) {
        if (answer instanceof Answer.Named) {
            return true;
        }
        SessionCore session = sessions.find(answer.session());
        return session != null && session.expects(answer);
    }

    /** The program may now have data of this group, so the client must never move to another one. */
    public void groupAnswered() {
        if (!answered && context.setup.dialer() instanceof DialerByName named) {
            named.answeredIn(Math.max(clusterEpoch, vouchedEpoch()));
        }
        answered = true;
    }

    /** An epoch that a correct node has reached. A group that has skipped it answers before the client knows it. */
    private long vouchedEpoch() {
        List<Integer> voters = context.setup.nodes();
        int witnesses = context.setup.replies().matchingReplies(voters.size());
        return namedEpochs.entrySet().stream()
                .filter(each -> witnesses == 1 || voters.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .sorted(Comparator.reverseOrder())
                .skip(witnesses - 1L)
                .findFirst()
                .orElse(0L);
    }

    /** Returns whether the client has moved to a later group with its name. See {@link DialerByName}. */
    private boolean followsName() {
        if (answered || !(context.setup.dialer() instanceof DialerByName named)) {
            return false;
        }
        int group = named.group();
        if (group == context.setup.group()) {
            return false;
        }
        context.setup = Setups.ofGroup(context.setup, group);
        floor = floorOf(group);
        named.dialFor(group);
        return true;
    }

    private void served() {
        groupAnswered();
        if (reachedEpoch != epoch) {
            reachedEpoch = epoch;
        }
    }

    private void accepted(GroupConnection connection, Answer answer) {
        context.answeredAt(answer.position());
        Answer.Failure refusal = answer.refusal();
        if (!(answer instanceof Answer.OwnStatement) && (refusal == null || refusal.isBusy())) {
            if (router.sendsTo(connection)) {
                router.rollCall.answered();
            }
            served();
        }
        if (answer instanceof Answer.Named named) {
            calls.answered(connection, named.id(), answer);
        } else {
            SessionCore session = sessions.find(answer.session());
            if (session != null) {
                session.answered(connection, answer);
            }
        }
    }
}
