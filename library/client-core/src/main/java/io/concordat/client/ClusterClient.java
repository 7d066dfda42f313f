package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.SessionCore;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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

    final ClientCore core;

    /** Starts a loop. Nodes are dialled at the first request. This client keeps the members of {@code setup}. */
    public ClusterClient(ClientSetup setup) {
        this.core = new ClientCore(setup, null);
    }

    /**
     * A client that follows changes of the cluster. {@code setup} describes epoch 0. Its dialer must reach the members
     * of each epoch that {@code epochs} learns.
     *
     * @deprecated unsupported: it is exported only for the other modules of Concordat
     */
    @Deprecated
    @SuppressWarnings("exports") // for the other modules of Concordat
    public ClusterClient(ClientSetup setup, KnownEpochs epochs) {
        this.core = new ClientCore(setup, Objects.requireNonNull(epochs));
    }

    /** The number of its group. */
    public int group() {
        return core.context.setup.group();
    }

    /** The newest epoch that this client has verified. */
    public long epoch() {
        return core.epoch();
    }

    /**
     * The verified epochs of group 0. Throws {@link IllegalStateException} if this client does not follow them.
     *
     * @deprecated unsupported: it is exported only for the other modules of Concordat
     */
    @Deprecated
    @SuppressWarnings("exports") // for the other modules of Concordat
    public EpochHistory history() {
        return core.history();
    }

    /**
     * Calls {@code listener} with the configuration of later epochs, on the callbacks executor. It may skip an epoch.
     * The result ends the calls.
     */
    public AutoCloseable onEpoch(Consumer<Configuration> listener) {
        return core.onEpoch(listener);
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
        return open(null, timeToLive, timeout, listener);
    }

    /**
     * Takes over the session that was opened with {@link ClientSession#nonce}, and opens it if it does not exist yet.
     * Only one client at a time may send commands in a session.
     */
    public CompletableFuture<ClientSession> openSession(Bytes nonce, Duration timeToLive, Duration timeout) {
        if (nonce.length() != NONCE_BYTES) {
            throw new IllegalArgumentException("a nonce has 16 bytes, not " + nonce.length());
        }
        return open(nonce, timeToLive, timeout, ClientSession.Listener.NONE);
    }

    private CompletableFuture<ClientSession> open(
            @Nullable Bytes nonce, Duration timeToLive, Duration timeout, ClientSession.Listener listener) {
        SessionCore session = core.sessions.start(
                nonce, timeToLive, timeout, ClientSession.receiver(listener), SessionCore.Use.EXPLICIT);
        return session.whenOpen(new ClientSession(session, core.context));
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
        ObservedCalls observed = core.context.observed;
        return observed == null
                ? core.query(query, node, timeout)
                : observed.query(() -> core.query(query, node, timeout));
    }

    /**
     * The status of {@code node}. With {@code atIndex} other than 0 the node waits up to {@code wait} to report its
     * state hash at exactly that index. Fails with {@link ClientException} as soon as the node is found unreachable.
     */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration wait, Duration timeout) {
        return core.status(node, atIndex, wait, timeout);
    }

    /** As {@link #status(int, long, Duration, Duration)}, with {@code wait} equal to {@code timeout}. */
    public CompletableFuture<StatusReply> status(int node, long atIndex, Duration timeout) {
        return status(node, atIndex, timeout, timeout);
    }

    /** By how much a deadline in cluster time may come early, besides the drift between clocks: {@link ReplyRule}. */
    public long surplusNanos() {
        return core.surplusNanos();
    }

    /**
     * The longest time to live of a new session: {@code limits.session-life-seconds} in the newest known epoch. It can
     * change, so count on {@link ClientSession#timeToLive} only.
     */
    public Duration longestSession() {
        return Duration.ofNanos(core.context.setup.limits().sessionLifeNanos());
    }

    /** How many BUSY answers this client has received. */
    public long busyAnswers() {
        return core.context.flow.busyAnswers();
    }

    /** The clock and threads of this client, for services built on it. */
    public HostRuntime runtime() {
        return core.context.setup.runtime();
    }

    /** The executor that completes futures and calls listeners. */
    public Executor callbacks() {
        return core.context.setup.callbacks();
    }

    /** The voters of the newest known epoch. */
    public List<Integer> nodes() {
        return core.nodes();
    }

    /** The voters and the learners of the newest known epoch. */
    public List<Integer> allMembers() {
        return core.allMembers();
    }

    /**
     * Closes all sessions and connections, and the dialer, without waiting. Commands that were never sent are refused,
     * the others are unknown; the cluster ends the sessions when they expire. {@link ClientShutdown} ends them at once.
     */
    @Override
    public void close() {
        core.close();
    }
}
