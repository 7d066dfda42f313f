package io.concordat.engine.internal.host;

import io.concordat.api.Changes;
import io.concordat.api.Condition;
import io.concordat.api.GroupStatus;
import io.concordat.api.Outcome;
import io.concordat.api.Subscription;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.readers.LocalReads;
import io.concordat.engine.internal.execution.schema.MisreadState;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.group.NoReplica;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.handover.FixedEpoch;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.order.leading.Tenures;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.engine.internal.replica.idle.SharedHeartbeats;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a replica of each group that a node hosts: opens the logs, starts the replicas, and hands them the frames of
 * peers and clients. Production and simulator use the same class. Thread-safe.
 */
public final class ReplicaHost implements AutoCloseable {
    /** Just below the five seconds that a transfer of leadership may take. */
    private static final long TRANSFER_MILLIS = 4_900;

    private static final Logger LOG = Logs.of(ReplicaHost.class);
    private static final Duration REPLICAS_STOP = Duration.ofSeconds(10);
    private static final Duration DISK_CLOSES = Duration.ofSeconds(60);

    private final HostSetup setup;
    private final HostedGroups groups;
    private final LogWriter writer;
    private final PeerIncarnations incarnations;
    private final SharedHeartbeats heartbeats;
    private final ClientEntrance clients;
    private final SpaceWatch space;
    private final SyncWatch syncs;
    private final ClockExchange clocks;
    private final CompletableFuture<Void> stopBegun = new CompletableFuture<>();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicBoolean logClosing = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);

    private ReplicaHost(HostSetup setup, HostedGroups groups) {
        this.setup = setup;
        this.groups = groups;
        this.writer = groups.storage().writer;
        this.incarnations = groups.node().peers.incarnations;
        this.heartbeats = groups.heartbeats();
        this.clients = new ClientEntrance(
                groups, new NodeAdministration(groups, groups.node().crypto, incarnations), stopping::get);
        this.space = new SpaceWatch(setup.disk(), setup.runtime().newLoop("space"), groups, this::fail);
        Loop watch = setup.runtime().newLoop("watch");
        this.syncs = new SyncWatch(watch, writer::waitNanos);
        this.clocks = new ClockExchange(groups, incarnations, groups.node().clock, watch);
    }

    /**
     * Opens every group's log, starts the replicas and then the transport. Blocks while the logs are read. From then on
     * the host owns disk and transport and closes both; after {@code StartRefused} the caller still owns them. The
     * configuration of such a node cannot change while it runs.
     */
    public static ReplicaHost start(HostSetup setup) throws StartRefused {
        try {
            return start(setup, new FixedEpoch(setup));
        } catch (IllegalArgumentException e) {
            throw new StartRefused(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** As above. {@code setup} gives what is the same in all epochs, and {@code epochs} the rest. */
    public static ReplicaHost start(HostSetup setup, EpochHost epochs) throws StartRefused {
        CompletableFuture<String> failure = new CompletableFuture<>();
        ReplicaHost host;
        try {
            host = new ReplicaHost(setup, HostedGroups.open(setup, epochs, failure::complete));
        } catch (MachineFailure e) {
            throw e.refusal();
        } catch (MisreadState e) {
            throw e.refusal();
        } catch (IllegalArgumentException e) {
            throw new StartRefused(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
        }
        CompletableFuture<Void> unused = failure.thenAccept(host::fail);
        host.groups.start();
        host.space.start();
        host.syncs.start();
        host.clocks.start();
        try {
            setup.transport().start(host.new FromPeers(), host.clients);
        } catch (RuntimeException e) {
            // For example a port in use. The caller keeps disk and transport, so the replicas must stop.
            host.stopWatches();
            host.groups.close().forEach(r -> r.stop(ErrorCode.LEADERSHIP_LOST, "never started", () -> {}));
            throw e;
        }
        return host;
    }

    /** Completed once every group has executed the entries that its log held at the start, which needs a quorum. */
    public CompletableFuture<Void> replayed() {
        return CompletableFuture.allOf(
                groups.all().stream().map(GroupHost::replayed).toArray(CompletableFuture[]::new));
    }

    /** The names of the groups by their numbers. A change may add or remove some. */
    public SortedMap<Integer, String> groups() {
        return groups.names();
    }

    /** The configuration in which group 0 runs here. */
    public Configuration configuration() {
        return groups.configuration();
    }

    /** The newest history of group 0 that this node has verified. */
    public EpochHistory history() {
        return groups.history();
    }

    /** Takes certificates of group 0 from any source. They are verified here. */
    public void learn(EpochUpdate update) {
        groups.learn(update);
    }

    /** The role of this node in {@code group}, which it hosts. */
    public GroupStatus status(int group) {
        GroupHost hosted = unlessRemoved(group);
        if (hosted == null) {
            return new GroupStatus("closed", 0, 0, 0, 0);
        }
        StatusReply now = unlessFailed(hosted.briefStatus());
        boolean stopped = now.containsConditions(Condition.FAILED) || now.containsConditions(Condition.CLOSED);
        int leader = stopped || now.containsConditions(Condition.NO_QUORUM) ? 0 : hosted.servingLeader();
        String role = now.getRole();
        if (stopped) {
            role = failed() ? "failed" : "closed";
        } else if (leader != 0 && now.getConditionsCount() > 0 && !role.equals("recovery")) {
            role = "unavailable";
        }
        // Terms begin at 0 in each epoch.
        return new GroupStatus(
                role,
                (now.getEpoch() << Integer.SIZE) + now.getTerm(),
                leader,
                now.getCommitIndex(),
                now.getAppliedIndex());
    }

    /** Whether this member follows the leader of {@code group}, and could answer a query without catching up first. */
    public boolean isUpToDateFollower(int group) {
        GroupHost hosted = groups.get(group);
        return hosted != null && hosted.isUpToDateFollower();
    }

    /** As {@link io.concordat.api.Group#queryStale}. {@code callbacks} completes a read that had to wait. */
    public CompletableFuture<Outcome> queryStale(
            int group, Bytes query, long position, long timeoutNanos, Executor callbacks) {
        GroupHost hosted = groups.get(group);
        if (hosted == null) {
            return CompletableFuture.completedFuture(
                    groups.hasRemoved(group)
                            ? RemovedGroup.refusal("")
                            : LocalReads.notReady("this member has not started the group yet"));
        }
        return hosted.queryStale(query, position, timeoutNanos, callbacks);
    }

    /** As {@link io.concordat.api.Node#transferLeadership}. */
    public CompletableFuture<GroupStatus> transferLeadership(int group, int node) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        replica(group).transferLeadership(node, () -> over.complete(null));
        CompletableFuture<Boolean> late =
                new CompletableFuture<Boolean>().completeOnTimeout(true, TRANSFER_MILLIS, TimeUnit.MILLISECONDS);
        return over.thenComposeAsync(nothing -> statusWithLeader(group, late), ChangeFeed.LISTENERS);
    }

    /** A transfer ends with the election, but a status names the new leader only once it has reported a commit. */
    private CompletableFuture<GroupStatus> statusWithLeader(int group, CompletableFuture<?> late) {
        GroupStatus now = status(group);
        if (now.leader() != 0 || late.isDone() || failed() || now.role().equals("closed")) {
            return CompletableFuture.completedFuture(now);
        }
        Executor soon = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, ChangeFeed.LISTENERS);
        return CompletableFuture.completedFuture(group).thenComposeAsync(same -> statusWithLeader(same, late), soon);
    }

    /**
     * One run of {@link io.concordat.api.Node#whileLeading}, without its thread: {@code began} gets the fence when the
     * task may start, and {@code ended} runs when it must stop. Both run on a loop of the node, and must neither block
     * nor throw. Nothing begins in a group that this node does not host.
     *
     * @return a handle; closing it withdraws the claim
     */
    public AutoCloseable claimLeadership(int group, LongConsumer began, Runnable ended) {
        GroupHost hosted = groups.get(group);
        return hosted == null ? () -> {} : hosted.claim(Tenures.Claim.of(began, ended));
    }

    /** Counts a failed task of a {@linkplain #claimLeadership tenure} in the {@link #metrics} of its group. */
    public void leaderTaskFailed(int group) {
        GroupHost hosted = groups.get(group);
        if (hosted != null) {
            hosted.health.counters.leaderTaskFailures.increment();
        }
    }

    /** As {@link io.concordat.api.Node#conditions}. Far cheaper than the {@link #metrics} of all groups. */
    public List<Condition> conditions() {
        return groups.all().stream()
                .flatMap(group -> group.conditions().of(group.name()).stream())
                .sorted(Comparator.comparing(Condition::group))
                .toList();
    }

    /** The bytes of the messages and proposals of node {@code peer} that wait in this node's heap, in all groups. */
    public long bytesHeldFor(int peer) {
        return groups.node().peers.bytesHeldFor(peer);
    }

    /** How far the cluster's date is ahead of this node's wall clock; 0 unless a majority has agreed on it. */
    public long clockOffsetMillis() {
        return clocks.aheadMillis();
    }

    /** Whether storage or an invariant has failed: the node must be closed. */
    public boolean failed() {
        return failed.get();
    }

    /** The status of {@code group} on this node, without the state hash. */
    public StatusReply metrics(int group) {
        GroupHost hosted = unlessRemoved(group);
        return hosted == null
                ? NoReplica.statusOfRemoved(
                        groups.storage().setup, groups.history().epoch())
                : unlessFailed(hosted.metrics());
    }

    /** A replica that has stopped keeps its last status. */
    private StatusReply unlessFailed(StatusReply now) {
        return failed.get() ? now.toBuilder().setLeader(0).setRole("failed").build() : now;
    }

    /**
     * Calls {@code listener} with the newest status after it has changed, on a thread of its own, until the result is
     * closed.
     */
    public AutoCloseable onStatusChange(int group, Consumer<GroupStatus> listener) {
        AtomicBoolean scheduled = new AtomicBoolean();
        return replica(group).onRoleChange(() -> {
            // A call that is already scheduled reports later changes too.
            if (scheduled.compareAndSet(false, true)) {
                ChangeFeed.LISTENERS.execute(() -> {
                    synchronized (scheduled) {
                        scheduled.set(false);
                        try {
                            listener.accept(status(group));
                        } catch (RuntimeException | Error e) {
                            LOG.error("A status listener has thrown an exception. It still gets later changes.", e);
                        }
                    }
                });
            }
        });
    }

    /**
     * Listens for nanoseconds: of each request from admission to execution, and of executing each batch. They run
     * on the node's loops and must neither block nor throw.
     */
    public void onLatency(int group, LongConsumer requests, LongConsumer batches) {
        replica(group).onLatency(requests, batches);
    }

    /** As {@link #onLatency}, for each synced write of the node. */
    public void onSync(LongConsumer listener) {
        writer.onSync(listener);
    }

    /** Runs {@code listener} on the thread that stops the host, or at once if that has happened. */
    public void onStop(Runnable listener) {
        CompletableFuture<Void> unused = stopBegun.thenRun(listener);
    }

    private GroupHost replica(int group) {
        GroupHost replica = unlessRemoved(group);
        if (replica == null) {
            throw new IllegalArgumentException(RemovedGroup.message(""));
        }
        return replica;
    }

    /** A group may be removed at any time, so only a number that was never hosted is a mistake of the caller. */
    private @Nullable GroupHost unlessRemoved(int group) {
        GroupHost replica = groups.get(group);
        if (replica == null && !groups.hasRemoved(group)) {
            throw new IllegalArgumentException("this node hosts no group " + group);
        }
        return replica;
    }

    /**
     * Calls {@code listener} with what {@code group} executes here after {@code afterIndex}, until the result is
     * closed.
     */
    public Subscription listen(int group, long afterIndex, Changes.Listener listener) {
        long after = afterIndex <= 0 ? replica(group).floor() : afterIndex;
        for (HostSetup.HostedGroup hosted : groups.setup().groups()) {
            ChangeFeed changes = hosted.changes();
            if (hosted.id() == group && changes != null) {
                return changes.listen(after, listener);
            }
        }
        throw new IllegalArgumentException("the changes of group " + group + " are not kept: it consists of services");
    }

    /** A failure of one group stops all: they share the disk, and a broken invariant may affect every group. */
    private void fail(String reason) {
        if (!failed.compareAndSet(false, true)) {
            return;
        }
        LOG.error("node {} stops: {}", setup.self(), reason);
        List<GroupHost> all = groups.close();
        all.forEach(r -> r.conditions().raise(Condition.FAILED, reason));
        stopWatches();
        all.forEach(r -> r.stop(ErrorCode.STORAGE_FAILED, reason, () -> {}));
        groups.abandonListeners(any -> true, "the node has failed: " + reason);
        setup.facts().failed(reason);
    }

    /**
     * Stops cleanly: transfers leadership, takes no new requests, saves the states, answers pending requests with an
     * unknown outcome, closes log, transport and disk, then runs {@code done}. Never blocks.
     */
    public void stop(Runnable done) {
        if (!leaving.compareAndSet(false, true)) {
            done.run();
            return;
        }
        List<GroupHost> all = groups.close();
        all.forEach(r -> r.conditions().raise(Condition.CLOSED, "the node was closed"));
        stopBegun.complete(null);
        AtomicInteger leads = new AtomicInteger(all.size());
        all.forEach(r -> r.transferLeadership(0, () -> {
            if (leads.decrementAndGet() == 0) {
                stopping.set(true);
                StateSaving.run(groups, () -> stopNow(done));
            }
        }));
    }

    private void stopWatches() {
        space.stop();
        syncs.stop();
        clocks.stop();
    }

    private void stopNow(Runnable done) {
        stopWatches();
        AtomicInteger left = new AtomicInteger(groups.all().size());
        Runnable stopped = () -> {
            if (left.decrementAndGet() == 0) {
                closeLog(done);
            }
        };
        groups.all().forEach(r -> r.stop(ErrorCode.LEADERSHIP_LOST, "the node is stopping", stopped));
    }

    private void closeLog(Runnable done) {
        if (!logClosing.compareAndSet(false, true)) {
            done.run();
            return;
        }
        writer.close(groups.logs(), Completion.of(failure -> {
            if (failure != null) {
                LOG.warn("the log could not be closed cleanly: {}", failure);
            }
            release(done);
        }));
    }

    private void release(Runnable done) {
        try (Disk unused = setup.disk()) {
            setup.transport().close();
        } catch (IOException e) {
            LOG.warn("the disk could not be closed cleanly", e);
        } finally {
            released.countDown();
            done.run();
        }
    }

    /** As {@link #stop}, and waits for it through interrupts. Must not be called on loops and I/O threads. */
    @Override
    public void close() {
        stopAndWait();
        for (HostSetup.HostedGroup group : groups.setup().groups()) {
            ChangeFeed changes = group.changes();
            if (changes != null) {
                changes.endListeners();
            }
        }
    }

    private void stopAndWait() {
        long saving = StateSaving.allowedNanos(groups);
        stop(() -> {});
        if (Uninterruptibly.await(REPLICAS_STOP.plusNanos(saving), released::await)) {
            return;
        }
        // A state machine may block the loop of its replica. Closing the log under it is as safe as a crash.
        stopping.set(true);
        stopWatches();
        closeLog(() -> {});
        if (!Uninterruptibly.await(DISK_CLOSES, released::await)) {
            LOG.error(
                    "node {}: the disk does not respond, so the node's directory stays locked. Check the disk.",
                    setup.self());
            setup.transport().close();
        }
    }

    private final class FromPeers implements PeerReceiver {
        @Override
        public PeerHello hello(int node) {
            return incarnations.helloTo(node);
        }

        @Override
        public void connected(int node, PeerHello theirs) {
            incarnations.greeted(node, theirs);
            clocks.connected(node);
            groups.examine(node);
            groups.all().forEach(group -> group.connected(node, theirs));
        }

        @Override
        public void disconnected(int node, boolean reset) {
            incarnations.disconnected(node);
            heartbeats.disconnected(node);
            groups.all().forEach(group -> group.disconnected(node, reset));
        }

        @Override
        public void received(int node, Lane lane, Frame frame, Flow flow) {
            // A reading says nothing about the peer's groups, so it must not count as their sign of life.
            boolean ofNode = clocks.received(node, frame) || heartbeats.received(node, frame);
            GroupHost group = ofNode ? null : groups.get(frame.group());
            if (group != null && !stopping.get()) {
                group.received(node, lane, frame, flow);
            }
        }
    }
}
