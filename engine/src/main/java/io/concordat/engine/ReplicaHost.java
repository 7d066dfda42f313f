package io.concordat.engine;

import io.concordat.api.Changes;
import io.concordat.api.Condition;
import io.concordat.api.GroupStatus;
import io.concordat.batch.GroupContext;
import io.concordat.engine.disk.Completion;
import io.concordat.engine.disk.Disk;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.engine.internal.replica.Conditions;
import io.concordat.engine.internal.replica.PeerIncarnations;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.replica.ReplicaContext;
import io.concordat.engine.internal.replica.ReplicaContext.CryptoCounters;
import io.concordat.engine.internal.replica.ReplicaContext.OpenedGroup;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.protocol.Event;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a replica of each group that a node hosts: opens the logs, starts the replicas, and hands them the frames of
 * peers and clients. Production and simulator use the same class. Thread-safe.
 */
public final class ReplicaHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);
    private static final Duration REPLICAS_STOP = Duration.ofSeconds(10);
    private static final Duration DISK_CLOSES = Duration.ofSeconds(60);

    private final HostSetup setup;
    private final LogWriter writer;
    private final List<RecordLog> logs;
    private final PeerIncarnations incarnations;
    private final SpaceWatch space;
    private final TreeMap<Integer, Replica> replicas = new TreeMap<>();
    private final CompletableFuture<Void> stopBegun = new CompletableFuture<>();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicBoolean logClosing = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);

    private ReplicaHost(HostSetup setup, List<OpenedGroup> groups, long incarnation) {
        this.setup = setup;
        HostRuntime runtime = setup.runtime();
        Loop readLoop = runtime.newLoop("log-read");
        this.writer = new LogWriter(runtime.newLoop("log"), setup.disk(), runtime.clock());
        this.logs = groups.stream().map(g -> g.log().log()).toList();
        OwnIncarnations stored = logs.stream()
                .map(RecordLog::starts)
                .max(Comparator.comparingLong(OwnIncarnations::boot))
                .orElseThrow(() -> new IllegalArgumentException("a node without groups"));
        List<PeerIncarnation> met =
                logs.stream().flatMap(log -> log.peers().stream()).toList();
        this.incarnations = new PeerIncarnations(setup, incarnation, stored, met);
        this.space = new SpaceWatch(setup.disk(), readLoop, runtime.pool(), full -> replicas.values()
                .forEach(r -> r.diskSpace(full)));
        CryptoCounters counters = new CryptoCounters();
        for (int i = 0; i < groups.size(); i++) {
            HostSetup.HostedGroup group = setup.groups().get(i);
            OpenedGroup opened = groups.get(i);
            ReplicaContext context = new ReplicaContext(
                    setup,
                    group,
                    context(setup, group),
                    opened.log(),
                    opened.store(),
                    writer,
                    readLoop,
                    incarnations,
                    counters,
                    new Conditions(),
                    this::fail);
            replicas.put(group.id(), new Replica(context, opened));
        }
    }

    /**
     * Opens every group's log, starts the replicas and then the transport. Blocks while the logs are read. From then on
     * the host owns disk and transport and closes both; after {@code StartRefused} the caller still owns them.
     */
    public static ReplicaHost start(HostSetup setup) throws StartRefused {
        List<OpenedGroup> opened = new ArrayList<>();
        // Never 0: that means "unknown" on the wire.
        long incarnation = setup.runtime().random().nextLong() | 1;
        for (HostSetup.HostedGroup group : setup.groups()) {
            try {
                opened.add(OpenedGroup.open(setup, group, context(setup, group), incarnation));
            } catch (MachineFailure e) {
                throw e.refusal();
            } catch (StorageException e) {
                throw new StartRefused(e.code(), "group " + group.name() + ": " + e.getMessage(), e);
            }
        }
        ReplicaHost host;
        try {
            host = new ReplicaHost(setup, opened, incarnation);
        } catch (MachineFailure e) {
            throw e.refusal();
        } catch (IllegalArgumentException e) {
            throw new StartRefused(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
        }
        host.replicas.values().forEach(Replica::start);
        host.space.start();
        try {
            setup.transport().start(host.new FromPeers(), host.new FromClients());
        } catch (RuntimeException e) {
            // For example a port in use. The caller keeps disk and transport, so the replicas must stop.
            host.space.stop();
            host.replicas.values().forEach(r -> r.stop(ErrorCode.LEADERSHIP_LOST, "never started", () -> {}));
            throw e;
        }
        return host;
    }

    /** Completed once every group has executed the entries that its log held at the start, which needs a quorum. */
    public CompletableFuture<Void> replayed() {
        return CompletableFuture.allOf(
                replicas.values().stream().map(Replica::replayed).toArray(CompletableFuture[]::new));
    }

    /** The role of this node in {@code group}, which it hosts. */
    public GroupStatus status(int group) {
        StatusReply now = metrics(group);
        boolean stopped = now.containsConditions(Condition.FAILED) || now.containsConditions(Condition.CLOSED);
        int leader = stopped || now.containsConditions(Condition.NO_QUORUM)
                ? 0
                : replica(group).servingLeader();
        String role = now.getRole();
        if (stopped) {
            role = failed() ? "failed" : "closed";
        } else if (leader != 0 && now.getConditionsCount() > 0 && !role.equals("recovery")) {
            role = "unavailable";
        }
        return new GroupStatus(role, now.getTerm(), leader, now.getCommitIndex(), now.getAppliedIndex());
    }

    /** Whether storage or an invariant has failed: the node must be closed. */
    public boolean failed() {
        return failed.get();
    }

    /** The status of {@code group} on this node, without the state hash. */
    public StatusReply metrics(int group) {
        StatusReply now = replica(group).metrics();
        // A replica that has stopped keeps its last status.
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

    private Replica replica(int group) {
        Replica replica = replicas.get(group);
        if (replica == null) {
            throw new IllegalArgumentException("this node hosts no group " + group);
        }
        return replica;
    }

    /**
     * Calls {@code listener} with what {@code group} executes here after {@code afterIndex}, until the result is
     * closed.
     */
    public AutoCloseable listen(int group, long afterIndex, Changes.Listener listener) {
        for (HostSetup.HostedGroup hosted : setup.groups()) {
            ChangeFeed changes = hosted.changes();
            if (hosted.id() == group && changes != null) {
                return changes.listen(afterIndex, listener);
            }
        }
        throw new IllegalArgumentException("the changes of group " + group + " are not kept: it consists of services");
    }

    private static GroupContext context(HostSetup setup, HostSetup.HostedGroup group) {
        return new GroupContext(setup.cluster(), group.id(), setup.genesis().epoch());
    }

    /** A failure of one group stops all: they share the disk, and a broken invariant may affect every group. */
    private void fail(String reason) {
        if (!failed.compareAndSet(false, true)) {
            return;
        }
        LOG.error("node {} stops: {}", setup.self(), reason);
        replicas.values().forEach(r -> r.conditions().raise(Condition.FAILED, reason));
        space.stop();
        replicas.values().forEach(r -> r.stop(ErrorCode.STORAGE_FAILED, reason, () -> {}));
        setup.facts().failed(reason);
    }

    /**
     * Stops cleanly: transfers leadership, takes no new requests, answers pending ones with an unknown outcome, closes
     * log, transport and disk, then runs {@code done}. Never blocks.
     */
    public void stop(Runnable done) {
        if (!leaving.compareAndSet(false, true)) {
            done.run();
            return;
        }
        replicas.values().forEach(r -> r.conditions().raise(Condition.CLOSED, "the node was closed"));
        stopBegun.complete(null);
        AtomicInteger leads = new AtomicInteger(replicas.size());
        replicas.values()
                .forEach(r -> r.transferLeadership(() -> {
                    if (leads.decrementAndGet() == 0) {
                        stopping.set(true);
                        stopNow(done);
                    }
                }));
    }

    private void stopNow(Runnable done) {
        space.stop();
        AtomicInteger left = new AtomicInteger(replicas.size());
        Runnable stopped = () -> {
            if (left.decrementAndGet() == 0) {
                closeLog(done);
            }
        };
        replicas.values().forEach(r -> r.stop(ErrorCode.LEADERSHIP_LOST, "the node is stopping", stopped));
    }

    private void closeLog(Runnable done) {
        if (!logClosing.compareAndSet(false, true)) {
            done.run();
            return;
        }
        writer.close(logs, Completion.of(failure -> {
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
        for (HostSetup.HostedGroup group : setup.groups()) {
            ChangeFeed changes = group.changes();
            if (changes != null) {
                changes.endListeners();
            }
        }
    }

    private void stopAndWait() {
        stop(() -> {});
        if (Uninterruptibly.await(REPLICAS_STOP, released::await)) {
            return;
        }
        // A state machine may block the loop of its replica. Closing the log under it is as safe as a crash.
        stopping.set(true);
        space.stop();
        closeLog(() -> {});
        if (!Uninterruptibly.await(DISK_CLOSES, released::await)) {
            LOG.error(
                    "node {}: the disk does not answer, so its directory stays locked. Check the disk.", setup.self());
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
            PeerIncarnation met = incarnations.met(node, theirs);
            String rollback = incarnations.rolledBack(node, theirs.seen());
            for (Replica replica : replicas.values()) {
                if (rollback != null) {
                    replica.rolledBack(rollback);
                }
                if (met != null) {
                    replica.peerStarted(met);
                }
                replica.stepLater(new Event.PeerConnected(node, theirs.incarnation(), theirs.bootCounter()));
            }
        }

        @Override
        public void disconnected(int node, boolean reset) {
            replicas.values().forEach(r -> r.stepLater(new Event.PeerUnreachable(node, reset)));
        }

        @Override
        public void received(int node, Lane lane, Frame frame, Flow flow) {
            Replica replica = replicas.get(frame.group());
            if (replica != null && !stopping.get()) {
                replica.peers().received(node, lane, frame, flow);
            }
        }
    }

    private final class FromClients implements ClientReceiver {
        @Override
        public void opened(ClientConnection client) {}

        @Override
        public void received(ClientConnection client, Frame frame) {
            Replica replica = replicas.get(frame.group());
            if (replica == null) {
                client.close(ErrorCode.MALFORMED + ": this node hosts no group " + frame.group());
            } else if (!stopping.get()) {
                replica.clients().received(client, frame);
            }
        }

        @Override
        public void closed(ClientConnection client) {
            replicas.values().forEach(r -> r.clients().closed(client));
        }
    }

    /**
     * Checks periodically whether the disk has only its reserve left, and reports changes. A failing file system may
     * answer slowly, so it is asked in the pool, one request at a time.
     */
    static final class SpaceWatch {
        private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);
        private static final long PERIOD_NANOS = 250_000_000;

        private final Disk disk;
        private final Loop loop;
        private final Executor pool;
        private final Consumer<Boolean> changed;
        private boolean full;
        private volatile boolean stopped;

        SpaceWatch(Disk disk, Loop loop, Executor pool, Consumer<Boolean> changed) {
            this.disk = disk;
            this.loop = loop;
            this.pool = pool;
            this.changed = changed;
        }

        void start() {
            pool.execute(this::check);
        }

        void stop() {
            stopped = true;
        }

        private void check() {
            if (stopped) {
                return;
            }
            try {
                boolean now = disk.shortOfSpace();
                loop.execute(() -> checked(now));
            } catch (IOException | RuntimeException e) {
                LOG.debug("the file system does not report its free space", e);
                loop.execute(() -> checked(full));
            }
        }

        private void checked(boolean now) {
            if (stopped) {
                return;
            }
            if (now != full) {
                full = now;
                LOG.warn(
                        now
                                ? "Free space is below disk.reserve. Writes are refused until space is freed."
                                : "the disk has room again");
                changed.accept(now);
            }
            loop.schedule(PERIOD_NANOS, this::start);
        }
    }
}
