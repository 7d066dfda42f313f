package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.NodeOperations;
import io.concordat.client.Messages.Answer;
import io.concordat.client.QuorumConnection.MemberDialer;
import io.concordat.client.internal.CloseHooks;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.UserCode;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group. It finds the leader, keeps one connection per node for all its sessions, reads, and asks nodes
 * for their status. It follows the cluster from epoch to epoch, and accepts results only from the voters of the newest
 * epoch that it has verified.
 *
 * <p>Thread-safe; nothing here blocks. All state is confined to one loop. The callbacks executor completes the futures.
 */
public final class ClusterClient implements AutoCloseable {
    private static final int NONCE_BYTES = 16;
    /** More than a frame adds to its query. */
    private static final int QUERY_OVERHEAD = 64;

    /** With the voters, the limits and the reply rule of {@link #epoch}. */
    volatile ClientSetup setup;

    final Loop loop;
    final Clock clock;
    final RandomSource random;
    final LeaderFinder finder;
    final FlowControl flow;
    final ConnectionErrors errors;
    final CloseHooks services = new CloseHooks();
    private final SortedMap<Integer, Connection> connections = new TreeMap<>();
    private final SortedMap<Integer, Rejection> rejections = new TreeMap<>();
    private final Map<Bytes, ClientSession> sessions = new LinkedHashMap<>();
    private final IdempotentRequests calls;
    private final UnorderedReads reads;
    private @Nullable MemberDialer members;
    private final @Nullable KnownEpochs known;
    private final @Nullable EpochFollower follower;
    private final Runnable stopListening;
    private long epoch;
    /** An epoch that the group has certainly reached. It may be one behind group 0. */
    private volatile long reachedEpoch;

    private final WakeUp wakeUp;
    private CompletableFuture<Void> refreshing = CompletableFuture.completedFuture(null);
    /** The newest log index that enough nodes have confirmed. */
    private long provedIndex;

    /** The same answers would close the connections again, before the members have told their limits. */
    private boolean holdsRequests;

    private boolean closed;
    /** The client is about to close, so it opens no further session. */
    boolean leaving;

    /** Starts a loop. Nodes are dialled at the first request. This client keeps the members of {@code setup}. */
    public ClusterClient(ClientSetup setup) {
        this(setup, Optional.empty());
    }

    /**
     * A client that follows changes of the cluster. {@code setup} describes epoch 0. Its dialer must reach the members
     * of each epoch that {@code epochs} learns.
     */
    @SuppressWarnings("exports") // for the other modules of Concordat
    public ClusterClient(ClientSetup setup, KnownEpochs epochs) {
        this(setup, Optional.of(epochs));
    }

    private ClusterClient(ClientSetup first, Optional<KnownEpochs> epochs) {
        this.known = epochs.orElse(null);
        ClientSetup setup = first;
        if (known != null) {
            EpochHistory history = known.history();
            setup = setupIn(first, known, history);
            this.epoch = history.epoch();
            this.reachedEpoch = Math.max(0, epoch - 1);
        }
        this.setup = setup;
        this.loop = setup.runtime().newLastingLoop("client");
        this.clock = setup.runtime().clock();
        this.random = setup.runtime().random().split();
        this.finder = new LeaderFinder(setup.nodes(), setup.timeouts(), random.split());
        this.flow = new FlowControl(loop, setup.limits());
        this.errors = new ConnectionErrors(setup, known);
        this.wakeUp = new WakeUp(loop, clock, this::pump);
        this.calls = new IdempotentRequests(this, new Backoff(setup.timeouts().firstBackoff(), random));
        this.reads = new UnorderedReads(this, calls);
        this.members = setup.replies().everyMember() ? new MemberDialer(this, connections) : null;
        Backoff pauses = new Backoff(setup.timeouts().firstBackoff(), random);
        this.follower = known == null ? null : new EpochFollower(known, new AskedNodes(), loop, clock, pauses);
        this.stopListening = known == null ? () -> {} : known.listen(longer -> loop.execute(this::enterNewestEpoch));
    }

    private static ClientSetup setupIn(ClientSetup earlier, KnownEpochs known, EpochHistory history) {
        Configuration configuration = history.configuration();
        return history.epoch() == 0
                ? earlier
                : earlier.in(history.roster(), configuration == null ? earlier.limits() : known.limits(configuration));
    }

    /** The newest epoch that this client has verified. */
    public long epoch() {
        return known == null ? 0 : known.history().epoch();
    }

    /** The verified epochs of group 0. Throws {@link IllegalStateException} if this client does not follow them. */
    @SuppressWarnings("exports") // for the other modules of Concordat
    public EpochHistory history() {
        return known().history();
    }

    /**
     * Calls {@code listener} with the configuration of later epochs, on the callbacks executor. It may skip an epoch.
     * The result ends the calls.
     */
    public AutoCloseable onEpoch(Consumer<Configuration> listener) {
        return known().listen(longer -> {
            Configuration configuration = longer.configuration();
            if (configuration != null) {
                deliver(() -> UserCode.run("A listener for epochs", () -> listener.accept(configuration)));
            }
        })::run;
    }

    boolean followsEpochs() {
        return known != null;
    }

    /**
     * Asks the members for later epochs, before a limit refuses or shortens something: a client may have old files,
     * and an idle client hears of no change. Completes normally within one attempt. Runs and completes on the loop.
     */
    CompletableFuture<Void> refreshLimits() {
        if (follower != null && !closed && refreshing.isDone()) {
            // A further task of the loop, so that it runs after the one that enters a new epoch.
            refreshing = follower.refreshAll(setup.timeouts().attempt()).thenRunAsync(() -> {}, loop);
        }
        return refreshing;
    }

    /** Runs {@code task} on the loop, after {@link #refreshLimits} if the request {@code exceedsLimit}. */
    void withLimits(boolean exceedsLimit, Runnable task) {
        loop.execute(exceedsLimit ? () -> Futures.whenDone(refreshLimits(), task) : task);
    }

    KnownEpochs known() {
        if (known == null) {
            throw new IllegalStateException("this client was made without the epochs of its cluster");
        }
        return known;
    }

    EpochFollower follower() {
        return Objects.requireNonNull(follower);
    }

    /** As {@link #openSession(Duration, Duration, ClientSession.Listener)}, for a session without events. */
    public CompletableFuture<ClientSession> openSession(Duration timeToLive, Duration timeout) {
        return openSession(timeToLive, timeout, ClientSession.Listener.NONE);
    }

    /**
     * Registers a session, which renews itself. It ends when it is closed, or when the cluster has not received
     * anything from it for {@code timeToLive} of cluster time, at most {@code limits.session-life-seconds}. Fails with
     * {@link ClientException}.
     */
    public CompletableFuture<ClientSession> openSession(
            Duration timeToLive, Duration timeout, ClientSession.Listener listener) {
        ClientSession session = startSession(null, timeToLive, timeout, listener, ClientSession.Use.EXPLICIT);
        return whenOpen(session);
    }

    /**
     * Takes over the session that was opened with {@link ClientSession#nonce}, and opens it if it does not exist yet.
     * Only one client at a time may send commands in a session.
     */
    public CompletableFuture<ClientSession> openSession(Bytes nonce, Duration timeToLive, Duration timeout) {
        if (nonce.length() != NONCE_BYTES) {
            throw new IllegalArgumentException("a nonce has 16 bytes, not " + nonce.length());
        }
        ClientSession session =
                startSession(nonce, timeToLive, timeout, ClientSession.Listener.NONE, ClientSession.Use.EXPLICIT);
        return whenOpen(session);
    }

    /** A session whose caller has stopped waiting would renew itself for ever, so it is closed. */
    private static CompletableFuture<ClientSession> whenOpen(ClientSession session) {
        CompletableFuture<ClientSession> open = session.control.opened.thenApply(nothing -> session);
        CompletableFuture<?> unused = open.whenComplete((taken, failure) -> {
            if (taken == null) {
                session.abandon();
            }
        });
        return open;
    }

    /** Returns at once. The session tries to open for as long as commands wait for it. */
    ClientSession startSession(Duration timeToLive, ClientSession.Listener listener, ClientSession.Use use) {
        return startSession(null, timeToLive, Duration.ofNanos(setup.timeouts().attempt()), listener, use);
    }

    private ClientSession startSession(
            @Nullable Bytes nonce,
            Duration timeToLive,
            Duration timeout,
            ClientSession.Listener listener,
            ClientSession.Use use) {
        long life = Durations.nanos(timeToLive);
        ClientSession session = new ClientSession(this, life, deadline(timeout), listener, use);
        withLimits(life > setup.limits().sessionLifeNanos(), () -> {
            if (closed || leaving) {
                session.end(new Outcome.Refused(ErrorCode.NO_QUORUM.name(), "the client is closed"));
            } else if (!session.hasEnded()) {
                start(session, nonce);
                session.pump();
            }
        });
        return session;
    }

    private void start(ClientSession session, @Nullable Bytes given) {
        Bytes nonce = given == null ? Bundle.nonce(provedIndex, random.nextLong()) : given;
        sessions.put(session.start(nonce, given != null), session);
        session.useLimits();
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
     * state. With {@code node} 0, under PBFT, and for a node that no longer votes, this is {@link #query(Bytes,
     * Duration)}.
     */
    public CompletableFuture<Outcome> query(Bytes query, int node, Duration timeout) {
        if (node != 0 && !setup.replies().everyMember()) {
            mustKnow(node);
        }
        long by = deadline(timeout);
        int longest = setup.replies().everyMember()
                ? setup.limits().bundleBytes()
                : setup.limits().clientFrameBytes() - QUERY_OVERHEAD;
        if (known == null || query.length() <= longest) {
            return queryBy(query, node, by);
        }
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        withLimits(true, () -> deliver(() -> refreshed.complete(null)));
        return refreshed.thenCompose(done -> queryBy(query, node, by));
    }

    private CompletableFuture<Outcome> queryBy(Bytes query, int node, long by) {
        if (setup.replies().everyMember() && query.length() > setup.limits().bundleBytes()) {
            return CompletableFuture.completedFuture(new Outcome.Refused(
                    ErrorCode.MALFORMED.name(),
                    "a query of " + query.length() + " bytes is too long; limits.bundle-bytes is "
                            + setup.limits().bundleBytes()));
        }
        IdempotentRequests.FrameFactory question = id -> members == null
                ? Messages.query(setup.group(), id, query, timeoutMillis(by), node != 0)
                : Messages.ordered(this, id, query, timeoutMillis(by));
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        loop.execute(() -> reads.ask(query, new IdempotentRequests.Request(node, by, question, false), answer));
        return outcome(answer);
    }

    /** A member may be removed at any time, so only a number that never was one is a mistake of the caller. */
    private void mustKnow(int node) {
        if (!allMembers().contains(node)
                && !anyEpochSince(0, roster -> roster.member(node).isPresent())) {
            throw new IllegalArgumentException("node " + node + " is none of " + allMembers());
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

    private static CompletableFuture<Outcome> outcome(CompletableFuture<Answer> answer) {
        return Futures.cancelling(answer, answer.handle(Messages::outcome));
    }

    /**
     * The status of {@code node}. With {@code atIndex} other than 0 the node waits up to {@code wait} to report its
     * state hash at exactly that index. Fails with {@link ClientException} as soon as the node is found unreachable.
     */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration wait, Duration timeout) {
        mustKnow(node);
        int waitMillis = (int) Math.min(Integer.MAX_VALUE, Durations.nanos(wait) / 1_000_000);
        return ask(node, deadline(timeout), id -> Messages.status(setup.group(), id, atIndex, waitMillis))
                .thenApply(answer -> ((Answer.StatusAnswer) answer).status());
    }

    /** As {@link #status(int, long, Duration, Duration)}, with {@code wait} equal to {@code timeout}. */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration timeout) {
        return status(node, atIndex, timeout, timeout);
    }

    /** By how much a deadline in cluster time may come early, besides the drift between clocks: {@link ReplyRule}. */
    public long surplusNanos() {
        return setup.replies().surplusNanos();
    }

    LongSupplier surplusFromNow() {
        long first = reachedEpoch;
        return () -> anyEpochSince(first, Roster::byzantine) ? ReplyRule.MATCHING.surplusNanos() : surplusNanos();
    }

    /**
     * The longest time to live of a new session: {@code limits.session-life-seconds} in the newest known epoch. It can
     * change, so count on {@link ClientSession#timeToLive} only.
     */
    public Duration longestSession() {
        return Duration.ofNanos(setup.limits().sessionLifeNanos());
    }

    /** How many BUSY answers this client has received. */
    public long busyAnswers() {
        return flow.busyAnswers();
    }

    /** The clock and threads of this client, for services built on it. */
    public HostRuntime runtime() {
        return setup.runtime();
    }

    /** The executor that completes futures and calls listeners. */
    public Executor callbacks() {
        return setup.callbacks();
    }

    /** The voters of the newest known epoch. */
    public List<Integer> nodes() {
        return epoch() == 0
                ? setup.nodes()
                : history().roster().voters().stream().map(ClusterMember::node).toList();
    }

    /** The voters and the learners of the newest known epoch. */
    public List<Integer> allMembers() {
        return epoch() == 0
                ? setup.nodes()
                : history().roster().members().stream().map(ClusterMember::node).toList();
    }

    /**
     * Closes all sessions and connections, and the dialer, without waiting. Commands that were never sent are refused,
     * the others are unknown; the cluster ends the sessions when they expire. {@link ClientShutdown} ends them at once.
     */
    @Override
    public void close() {
        CompletableFuture<Void> unused = services.run();
        loop.execute(this::closeNow);
    }

    void closeNow() {
        if (!closed) {
            closed = true;
            stopListening.run();
            endAll(ErrorCode.NO_QUORUM, "the client was closed");
            List.copyOf(connections.values()).forEach(connection -> connection.drop("CONNECTION_LOST", "closed"));
            wakeUp.cancel();
            setup.dialer().close();
        }
    }

    boolean isClosed() {
        return closed;
    }

    List<ClientSession> sessions() {
        return List.copyOf(sessions.values());
    }

    private void endAll(ErrorCode code, String why) {
        List.copyOf(sessions.values()).forEach(session -> session.end(new Outcome.Refused(code.name(), why)));
        reads.orderAll();
        calls.close(code, why);
    }

    CompletableFuture<Answer> ask(int node, long deadline, IdempotentRequests.FrameFactory question) {
        return ask(new IdempotentRequests.Request(node, deadline, question, false));
    }

    CompletableFuture<Answer> ask(IdempotentRequests.Request request) {
        CompletableFuture<Answer> result = new CompletableFuture<>();
        loop.execute(() -> calls.ask(request, result));
        return result;
    }

    /** One attempt at one node, for the client itself. It completes on the loop. */
    CompletableFuture<Answer> askOnce(int node, IdempotentRequests.FrameFactory question) {
        return ask(new IdempotentRequests.Request(node, now() + setup.timeouts().attempt(), question, true));
    }

    /** One of {@link NodeOperations}, as {@link #askOnce}. */
    CompletableFuture<Answer.AdminAnswer> operation(int node, int operation, Bytes question) {
        return Futures.map(
                askOnce(node, id -> Messages.operation(setup.group(), id, operation, question)),
                Answer.AdminAnswer.class::cast);
    }

    private final class AskedNodes implements EpochFollower.Nodes {
        @Override
        public CompletableFuture<StatusReply> status(int node) {
            // This index is never reached, so the node does not hash its state.
            return askOnce(node, id -> Messages.status(setup.group(), id, Long.MAX_VALUE, 0))
                    .thenApply(answer -> ((Answer.StatusAnswer) answer).status());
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
            errors.failed(node, ErrorCode.WRONG_CONFIGURATION, why);
        }
    }

    // Package-private methods run on the loop, except deadline() and deliver().

    long now() {
        return clock.monotonicNanos();
    }

    long deadline(Duration timeout) {
        return now() + Durations.nanos(timeout);
    }

    /** At least 1, because 0 means that no timeout is given. */
    int timeoutMillis(long deadline) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, (deadline - now()) / 1_000_000));
    }

    Bundle.Identity identity(Bytes session) {
        return new Bundle.Identity(setup.cluster(), setup.group(), session, setup.clientKey());
    }

    Bytes sign(Bytes signedBytes) {
        return setup.signer() == null ? Bytes.EMPTY : setup.signer().sign(signedBytes);
    }

    /** Runs callbacks outside the loop. */
    void deliver(Runnable completions) {
        try {
            setup.callbacks().execute(completions);
        } catch (RejectedExecutionException closed) {
            // The executor was shut down. The future must still complete.
            completions.run();
        }
    }

    /** A connection to the presumed leader, or null while there is none. Sessions are pumped when there is one. */
    @Nullable
    Connection leader() {
        if (holdsRequests) {
            return null;
        }
        if (follower != null) {
            follower.waiting();
        }
        if (now() < finder.readyAt()) {
            wakeUp.by(finder.readyAt());
            return null;
        }
        if (members != null) {
            return members.connection();
        }
        return connection(finder.candidate());
    }

    /** An open connection to {@code node}. Returns null after dialling a new one. */
    @Nullable
    Connection connection(int node) {
        Connection existing = connections.get(node);
        if (existing != null) {
            return existing.open() ? existing : null;
        }
        Connection dialled = new Connection(node, this);
        connections.put(node, dialled);
        setup.dialer().dial(node, dialled);
        loop.schedule(setup.timeouts().attempt() * (errors.startsSlowly() ? 3 : 1), () -> {
            if (!dialled.open()) {
                if (dialled.equals(connections.get(node))) {
                    errors.dialTimedOut();
                }
                dialled.drop(
                        ErrorCode.CONNECTION_LOST.name(), "node " + node + " has not accepted the connection in time");
            }
        });
        return null;
    }

    boolean isConnected(int node) {
        Connection existing = connections.get(node);
        return existing != null && existing.open();
    }

    int unorderedReads() {
        return reads.size();
    }

    void pumpBy(long moment) {
        wakeUp.by(moment);
    }

    void pumpLater() {
        wakeUp.by(Math.max(now(), finder.readyAt()));
    }

    private void pump() {
        if (!closed) {
            List.copyOf(sessions.values()).forEach(ClientSession::pump);
            calls.pump();
            if (members != null && !sessions.isEmpty()) {
                // Idle sessions need all members too, for their events.
                members.connection();
            }
        }
    }

    void openAnother(ClientSession session, long index) {
        provedIndex = Math.max(provedIndex, index);
        if (session.control.resumes) {
            session.end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session has ended"));
            return;
        }
        sessions.remove(session.id);
        start(session, null);
    }

    void openAnotherFromTheStart(ClientSession session) {
        provedIndex = 0;
        openAnother(session, 0);
    }

    void remove(ClientSession session) {
        flow.remove(session);
        sessions.remove(session.id);
    }

    void opened(Connection connection) {
        rejections.remove(connection.node());
        errors.opened(connection.node());
        if (members != null && setup.nodes().contains(connection.node())) {
            members.opened(connection.node());
            // The new connection has not carried the sessions yet: they must identify themselves on it.
            List.copyOf(sessions.values()).forEach(session -> session.connectionLost(connection));
        }
        pump();
    }

    /** Called at most once for a connection, also if it never opened. */
    void lost(Connection connection, String code, String message) {
        connections.remove(connection.node(), connection);
        if (closed) {
            return;
        }
        ErrorCode error = ErrorCode.of(code).orElse(ErrorCode.CONNECTION_LOST);
        errors.failed(connection.node(), error, message);
        // Each refused connection costs a full node a handshake.
        long longestPause = error == ErrorCode.BUSY
                ? setup.timeouts().busyBackoff()
                : setup.timeouts().longestBackoff();
        if (members == null) {
            finder.unreachable(connection.node(), now(), longestPause);
        } else if (setup.nodes().contains(connection.node())) {
            members.lost(connection.node(), longestPause);
        }
        calls.lost(connection.node(), connection, error, message);
        reads.lost(connection.node());
        if (connection.wasOpened()) {
            sessions().forEach(session -> session.connectionLost(connection));
        }
        if (error.outcome() == ErrorCode.Outcome.REFUSED && !error.retryable()) {
            rejections.put(connection.node(), new Rejection(error, message));
        }
        endIfRejected();
        pumpLater();
    }

    private record Rejection(ErrorCode code, String message) {}

    /** If a quorum rejects this client and the other voters are down, callers get the reason now, not a timeout. */
    private void endIfRejected() {
        rejections.keySet().retainAll(setup.nodes());
        int voters = setup.nodes().size();
        if (rejections.size() == voters
                || (rejections.size() >= voters - setup.toleratedFaults() && errors.allFailed())) {
            Rejection first = rejections.values().iterator().next();
            if (known != null && first.code == ErrorCode.MALFORMED) {
                endUnlessLimitsChanged(first);
                return;
            }
            boolean revocable = known != null && first.code == ErrorCode.WRONG_IDENTITY;
            String cause = revocable ? "; if this client's key was revoked, ask an administrator for a new one" : "";
            endAll(first.code, errors.withAdvice(first.message + cause));
        }
    }

    /** Answers that are too long for this client may be within the limits of a later epoch. */
    private void endUnlessLimitsChanged(Rejection why) {
        if (!holdsRequests) {
            holdsRequests = true;
            EpochHistory before = history();
            Futures.whenDone(refreshLimits(), () -> {
                holdsRequests = false;
                if (history() == before) {
                    endAll(why.code, errors.withAdvice(why.message));
                }
                pump();
            });
        }
    }

    /** Runs after {@link #known} has grown. */
    private void enterNewestEpoch() {
        if (known == null || closed) {
            return;
        }
        EpochHistory history = known.history();
        setup = setupIn(setup, known, history);
        flow.use(setup.limits());
        if (history.epoch() == epoch) {
            sessions().forEach(ClientSession::useLimits);
            return;
        }
        epoch = history.epoch();
        reachedEpoch = Math.max(reachedEpoch, epoch - 1);
        if (members != null) {
            members.stop();
        }
        // Answers of the old epoch are discarded with its quorum connection, so they never count with new ones.
        members = setup.replies().everyMember() ? new MemberDialer(this, connections) : null;
        errors.use(setup);
        rejections.clear();
        finder.restart(setup.nodes(), history.into(epoch).handover().ready().keySet(), now());
        calls.epochBegan();
        reads.orderAll();
        sessions().forEach(ClientSession::epochBegan);
        for (Connection connection : List.copyOf(connections.values())) {
            if (history.roster().member(connection.node()).isEmpty()) {
                connection.drop(ErrorCode.NO_SUCH_NODE.name(), "node " + connection.node() + " is no longer a member");
            } else if (connection.missedEvents) {
                connection.drop(ErrorCode.CONNECTION_LOST.name(), "events are missing");
                if (members == null && setup.nodes().contains(connection.node())) {
                    // Under Raft only the leader sends events.
                    finder.leads(connection.node());
                }
            }
        }
        pump();
    }

    /** {@code named}: the epoch in which the node says that it has given the answer. */
    void answered(Connection connection, Answer answer, long named) {
        if (follower == null) {
            // In a later epoch these voters may be no quorum.
            boolean foreign = named != epoch && isUnordered(answer);
            count(connection, foreign ? Objects.requireNonNull(answer.outdated()) : answer);
            return;
        }
        if (named > epoch && epoch() > epoch) {
            enterNewestEpoch();
        }
        follower.named(connection.node(), named);
        if (answer instanceof Answer.OwnStatement) {
            accepted(connection, answer);
        } else if (named > epoch) {
            // All else is sent again when the epoch is verified.
            connection.missedEvents |= answer instanceof Answer.SessionEvents;
        } else if (setup.nodes().contains(connection.node())) {
            answeredByVoter(connection, answer, named == epoch);
        }
    }

    private void answeredByVoter(Connection connection, Answer answer, boolean inThisEpoch) {
        if (!inThisEpoch) {
            // Under the rule of an earlier epoch, one member or a retired key could make a result.
            Answer again = answer.outdated();
            if (again != null) {
                count(connection, again);
            }
            return;
        }
        if (answer.refusal() != null && connection.refusedIn < epoch) {
            // The node may have entered the epoch after the sessions identified themselves.
            connection.refusedIn = epoch;
            sessions.values().forEach(ClientSession::identify);
            pumpLater();
        }
        count(connection, answer);
    }

    private void count(Connection connection, Answer answer) {
        if (members == null || answer instanceof Answer.OwnStatement) {
            accepted(connection, answer);
        } else if (isUnordered(answer)) {
            if (reads.answered(connection.node(), (Answer.QueryAnswer) answer)) {
                served();
            }
        } else if (answer instanceof Answer.Named || isExpected(answer)) {
            members.quorum().received(connection.node(), answer).forEach(a -> accepted(members.quorum(), a));
        }
    }

    /** Such an answer may be stale at a correct member, so it must never count among f+1. */
    private boolean isUnordered(Answer answer) {
        return members != null && answer instanceof Answer.QueryAnswer query && !query.ordered();
    }

    /** Only answers that a session waits for are stored, so that a Byzantine node cannot fill the memory. */
    private boolean isExpected(Answer answer) {
        ClientSession session = sessions.get(answer.session());
        return session != null && session.expects(answer);
    }

    private void served() {
        if (follower != null) {
            follower.served();
            if (reachedEpoch != epoch) {
                reachedEpoch = epoch;
            }
        }
    }

    private void accepted(Connection connection, Answer answer) {
        Answer.Failure refusal = answer.refusal();
        if (!(answer instanceof Answer.OwnStatement) && (refusal == null || refusal.isBusy())) {
            served();
        }
        if (answer instanceof Answer.Named named) {
            calls.answered(connection, named.id(), answer);
        } else {
            ClientSession session = sessions.get(answer.session());
            if (session != null) {
                session.answered(connection, answer);
            }
        }
    }
}
