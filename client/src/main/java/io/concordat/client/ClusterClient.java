package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.Messages.Answer;
import io.concordat.client.QuorumConnection.MemberDialer;
import io.concordat.client.internal.CloseHooks;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group. It finds the leader, keeps one connection per node for all its sessions, reads, and asks nodes
 * for their status.
 *
 * <p>Thread-safe; nothing here blocks. All state is confined to one loop. The callbacks executor completes the futures.
 */
public final class ClusterClient implements AutoCloseable {
    private static final int NONCE_BYTES = 16;

    final ClientSetup setup;
    final Loop loop;
    final Clock clock;
    final RandomSource random;
    final LeaderFinder finder;
    final FlowControl flow;
    final ConnectionErrors errors;
    final CloseHooks services = new CloseHooks();
    private final SortedMap<Integer, Connection> connections = new TreeMap<>();
    private final SortedMap<Integer, ErrorCode> rejections = new TreeMap<>();
    private final Map<Bytes, ClientSession> sessions = new LinkedHashMap<>();
    private final IdempotentRequests calls;
    private final @Nullable MemberDialer members;
    private final WakeUp wakeUp;
    /** The newest log index that enough nodes have confirmed. */
    private long provedIndex;

    private boolean closed;
    /** The client is about to close, so it opens no further session. */
    boolean leaving;

    /** Starts a loop. Nodes are dialled at the first request. */
    public ClusterClient(ClientSetup setup) {
        this.setup = setup;
        this.loop = setup.runtime().newLastingLoop("client");
        this.clock = setup.runtime().clock();
        this.random = setup.runtime().random().split();
        this.finder = new LeaderFinder(setup.nodes(), setup.timeouts(), random.split());
        this.flow = new FlowControl(loop, setup.limits());
        this.errors = new ConnectionErrors(setup);
        this.wakeUp = new WakeUp(loop, clock, this::pump);
        this.calls = new IdempotentRequests(this, new Backoff(setup.timeouts().firstBackoff(), random));
        this.members = setup.replies().everyMember() ? new MemberDialer(this, connections) : null;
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
            @Nullable Bytes known,
            Duration timeToLive,
            Duration timeout,
            ClientSession.Listener listener,
            ClientSession.Use use) {
        ClientSession session = new ClientSession(
                this,
                Math.min(Durations.nanos(timeToLive), setup.limits().sessionLifeNanos()),
                deadline(timeout),
                listener,
                use);
        loop.execute(() -> {
            if (closed || leaving) {
                session.end(new Outcome.Refused(ErrorCode.NO_QUORUM.name(), "the client is closed"));
            } else {
                start(session, known);
                session.pump();
            }
        });
        return session;
    }

    private void start(ClientSession session, @Nullable Bytes known) {
        Bytes nonce = known == null ? Bundle.nonce(provedIndex, random.nextLong()) : known;
        sessions.put(session.start(nonce, known != null), session);
    }

    /** Reads linearizably at the leader. The query is repeated until it is answered, because it changes nothing. */
    public CompletableFuture<Outcome> query(Bytes query, Duration timeout) {
        if (members != null && query.length() > setup.limits().bundleBytes()) {
            return CompletableFuture.completedFuture(new Outcome.Refused(
                    ErrorCode.MALFORMED.name(),
                    "a query of " + query.length() + " bytes is too long; limits.bundle-bytes is "
                            + setup.limits().bundleBytes()));
        }
        long by = deadline(timeout);
        IdempotentRequests.FrameFactory question = members == null
                ? id -> Messages.query(setup.group(), id, query, timeoutMillis(by), false)
                : id -> Messages.ordered(this, id, query, timeoutMillis(by));
        return outcome(ask(0, by, question));
    }

    /**
     * Reads linearizably at {@code node}. A follower asks the leader for the commit index and answers from its own
     * state. With {@code node} 0, and under PBFT, this is {@link #query(Bytes, Duration)}.
     */
    public CompletableFuture<Outcome> query(Bytes query, int node, Duration timeout) {
        if (node == 0 || members != null) {
            return query(query, timeout);
        }
        setup.mustKnow(node);
        long by = deadline(timeout);
        return outcome(ask(node, by, id -> Messages.query(setup.group(), id, query, timeoutMillis(by), true)));
    }

    private static CompletableFuture<Outcome> outcome(CompletableFuture<Answer> answer) {
        return Futures.cancelling(answer, answer.handle(Messages::outcome));
    }

    /**
     * The status of {@code node}. With {@code atIndex} other than 0 the node waits up to {@code wait} to report its
     * state hash at exactly that index. Fails with {@link ClientException} as soon as the node is found unreachable.
     */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration wait, Duration timeout) {
        setup.mustKnow(node);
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

    /** The longest time to live of a session: {@code limits.session-life-seconds}. */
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

    public List<Integer> nodes() {
        return setup.nodes();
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
        calls.close(code, why);
    }

    CompletableFuture<Answer> ask(int node, long deadline, IdempotentRequests.FrameFactory question) {
        CompletableFuture<Answer> result = new CompletableFuture<>();
        loop.execute(() -> {
            if (closed) {
                calls.fail(result, ErrorCode.NO_QUORUM, "the client is closed");
            } else {
                calls.ask(node, deadline, question, result);
            }
        });
        return result;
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
        Connection known = connections.get(node);
        if (known != null) {
            return known.open() ? known : null;
        }
        Connection dialled = new Connection(node, this);
        connections.put(node, dialled);
        setup.dialer().dial(node, dialled);
        loop.schedule(setup.timeouts().attempt(), () -> {
            if (!dialled.open()) {
                dialled.drop(ErrorCode.CONNECTION_LOST.name(), "node " + node + " does not accept connections");
            }
        });
        return null;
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

    void remove(ClientSession session) {
        flow.remove(session);
        sessions.remove(session.id);
    }

    void opened(Connection connection) {
        rejections.remove(connection.node());
        errors.opened(connection.node());
        if (members != null) {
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
        } else {
            members.lost(connection.node(), longestPause);
        }
        calls.lost(connection.node(), connection, error, message);
        if (connection.wasOpened()) {
            sessions().forEach(session -> session.connectionLost(connection));
        }
        if (error.outcome() == ErrorCode.Outcome.REFUSED && !error.retryable()) {
            rejections.put(connection.node(), error);
            if (rejections.size() == setup.nodes().size()) {
                // All nodes reject this client. The caller gets the reason now, not a timeout later.
                endAll(error, message);
            }
        }
        pumpLater();
    }

    void answered(Connection connection, Answer answer) {
        if (members == null || answer instanceof Answer.OwnStatement) {
            accepted(connection, answer);
        } else if (answer instanceof Answer.Named || isExpected(answer)) {
            members.quorum().received(connection.node(), answer).forEach(a -> accepted(members.quorum(), a));
        }
    }

    /** Only answers that a session waits for are stored, so that a Byzantine node cannot fill the memory. */
    private boolean isExpected(Answer answer) {
        ClientSession session = sessions.get(answer.session());
        return session != null && session.expects(answer);
    }

    private void accepted(Connection connection, Answer answer) {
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
