package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.batch.LogEntry;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.engine.internal.replica.PeerIncarnations.StateLossMonitor;
import io.concordat.engine.internal.replica.PendingBundles.Arrival;
import io.concordat.engine.internal.replica.ReplicaContext.EnrolledKeys;
import io.concordat.engine.internal.replica.ReplicaContext.OpenedGroup;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.Message;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart;
import io.concordat.runtime.Budget;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of one group. Its loop takes events, steps the protocol and carries out the effects. Public methods are
 * for any thread; everything else is confined to the loop.
 */
public final class Replica extends ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final long TICK_NANOS = 10_000_000;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int MAX_ADMIN_REQUESTS = 16;
    private static final long LONGEST_TRANSFER_NANOS = 5_000_000_000L; // a protocol answers long before

    private final ReplicaContext context;
    private final Clock clock;
    private final Protocol protocol;
    private final Effects effects = new Effects();
    private final Effect.Visitor handler = new FromProtocol();
    private final LogWriter.Listener written = new FromWriter();
    /** Requests of administrators that the protocol has not answered yet. */
    private final TreeMap<Long, Consumer<AdminRequest.Outcome>> adminRequests = new TreeMap<>();

    private final StateLossMonitor stateLoss;
    private final DurableProgress progress;
    private final Applier applier;
    private final ApplyGate gate;
    private final Backpressure backpressure;
    private final ReplicaSnapshots snapshots;
    private final PendingReads reads;
    private final Batcher batcher;
    private final PeerTraffic peers;
    private final Admission clients;
    private final ProofService proofs;
    private final StatusReporter reporter;
    private final Readiness readiness;
    private final CompletableFuture<Void> replayed = new CompletableFuture<>();
    private volatile Effect.RoleChanged role;
    /** As of the last tick or change of role. */
    private volatile Protocol.Status status;

    private final CopyOnWriteArrayList<Runnable> roleListeners = new CopyOnWriteArrayList<>();
    private volatile long tickDue;
    private boolean answered;
    private boolean diskFull;
    private long lastWrite;
    private long now;
    private long lastAdminRequest;
    private long secondsLedBlocked;

    /** Starts the protocol; {@link #start} starts the clock. The loaded state in {@code group} must not be kept. */
    public Replica(ReplicaContext context, OpenedGroup group) {
        super(context.setup().runtime().newLoop("group-" + context.group().name()));
        this.context = context;
        this.clock = context.clock();
        Loop applyLoop =
                context.setup().runtime().newLoop("apply-" + context.group().name());
        this.protocol = context.setup().protocol().start(protocolStart(context, group));
        this.now = clock.monotonicNanos();
        this.status = protocol.status();
        this.role = new Effect.RoleChanged(status.role(), status.term(), status.leader());
        this.stateLoss = new StateLossMonitor(context, protocol);
        this.backpressure = new Backpressure(context.limits());
        PendingBundles pending = new PendingBundles(context.groupId(), context.limits(), backpressure);
        this.reads = new PendingReads(context.groupId(), backpressure);
        this.applier = new Applier(context, applyLoop, group.restored(), pending.routes(), new FromApplier());
        this.gate = new ApplyGate(context, applier);
        this.progress = new DurableProgress(
                context.opened().tail().index(),
                applier.applied(),
                !context.setup().protocol().promises().logsPrecedeCommitment());
        this.batcher = new Batcher(context, protocol, pending, progress, this);
        this.proofs = new ProofService(context, applier);
        EnrolledKeys keys = new EnrolledKeys(
                context.setup().genesis(),
                context.opened().configurations(),
                context.counters().counting(context.setup().verifier()));
        this.peers = new PeerTraffic(
                context,
                keys,
                protocol.relevance(),
                (from, message, taken) -> postHere(() -> received(from, message, taken)));
        this.snapshots = new ReplicaSnapshots(
                context, applier, progress, this, (to, message) -> post(() -> peers.send(to, message, 0)));
        this.reporter = new StatusReporter(context, applier, snapshots, backpressure, () -> status);
        this.clients = new Admission(context, keys, backpressure, new FromClients());
        this.readiness = new Readiness(context.conditions());
        refreshStatus();
        context.conditions().onReadinessChange(() -> roleListeners.forEach(Runnable::run));
    }

    private static ProtocolStart protocolStart(ReplicaContext context, OpenedGroup group) {
        OpenedLog log = context.opened();
        LoadedSnapshot state = group.restored();
        return new ProtocolStart(
                context.self(),
                context.groupContext(),
                log.hardState(),
                log.recovery(),
                log.boundary(),
                state == null ? null : state.manifest().mark(),
                log.tail(),
                log.terms(),
                log.configurations(),
                log.lastProposedNanos(),
                context.incarnations().incarnation(),
                1,
                context.setup().settings(),
                context.limits(),
                context.setup().runtime().random().split(),
                context.counters().counting(context.setup().signer()),
                group.ownMessages());
    }

    /** Begins to tick. */
    public void start() {
        if (applier.applied() >= context.opened().tail().index()) {
            replayed.complete(null);
        }
        tickDue = clock.monotonicNanos() + TICK_NANOS;
        loop.schedule(TICK_NANOS, this::tick);
        loop.schedule(SECOND_NANOS, () -> post(this::eachSecond));
    }

    public PeerTraffic peers() {
        return peers;
    }

    public Admission clients() {
        return clients;
    }

    /** Completed once the entries that the log held at the start are executed. */
    public CompletableFuture<Void> replayed() {
        return replayed;
    }

    @Override
    Effect.RoleChanged role() {
        return role;
    }

    /**
     * Calls {@code listener} after each change of role, term, leader or readiness, until the result is closed. It must
     * not block.
     */
    public AutoCloseable onRoleChange(Runnable listener) {
        roleListeners.add(listener);
        return () -> roleListeners.remove(listener);
    }

    /** The listeners get nanoseconds: of each request from admission to execution, and of executing each batch. */
    public synchronized void onLatency(LongConsumer requests, LongConsumer batches) {
        backpressure.requestTimes = backpressure.requestTimes.andThen(requests);
        applier.batchTimes = applier.batchTimes.andThen(batches);
    }

    public Conditions conditions() {
        return context.conditions();
    }

    /** The leader with which the group can commit, 0 for none. */
    public int servingLeader() {
        return readiness.leader();
    }

    /** Free space has fallen below the reserve, or there is room again. */
    public void diskSpace(boolean full) {
        post(() -> {
            diskFull = full;
            batcher.diskSpace(full);
            step(new Event.DiskSpace(full));
        });
    }

    /** The answer to a status request, without the state hash. */
    public StatusReply metrics() {
        return reporter.metrics();
    }

    @Override
    public void stepLater(Event event) {
        post(() -> {
            step(event);
            if (event instanceof Event.SnapshotInstalled) {
                batcher.snapshotInstalled();
            }
        });
    }

    /** A peer has stored a later incarnation of this node than the disk holds: the disk was rolled back. */
    public void rolledBack(String reason) {
        post(() -> {
            stateLoss.suspected();
            step(new Event.RollbackSuspected(reason));
            stateLoss.settle();
        });
    }

    /** Stores the incarnation of a connected peer, so that this node can later prove a rollback of the peer's disk. */
    public void peerStarted(PeerIncarnation peer) {
        context.writer().peerStarted(context.opened().log(), peer);
    }

    /** Stops permanently and answers what is pending; {@code then} runs on the loop afterwards. */
    public void stop(ErrorCode code, String reason, Runnable then) {
        peers.stop();
        postAlways(() -> {
            stopped = true;
            if (!answered) {
                answered = true;
                applier.stop();
                ClientFrames.Refusal unknown = new ClientFrames.Refusal(code, reason, 0, false);
                batcher.stop(unknown);
                while (!adminRequests.isEmpty()) {
                    adminRequests.pollFirstEntry().getValue().accept(new AdminRequest.Outcome.Refused(code, reason));
                }
                reads.refuseAll(unknown);
            }
            then.run();
        });
    }

    /** Transfers leadership away from this replica. {@code then} runs once another one leads or the transfer failed. */
    public void transferLeadership(Runnable then) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> unused = over.thenRun(then);
        postAlways(() -> {
            if (stopped || !role.role().leads()) {
                over.complete(null);
                return;
            }
            loop.schedule(LONGEST_TRANSFER_NANOS, () -> over.complete(null));
            guarded(() -> request(new AdminRequest.TransferLeadership(0), outcome -> over.complete(null)));
        });
    }

    private void request(AdminRequest request, Consumer<AdminRequest.Outcome> requester) {
        if (adminRequests.size() >= MAX_ADMIN_REQUESTS) {
            requester.accept(new AdminRequest.Outcome.Refused(
                    ErrorCode.BUSY, adminRequests.size() + " requests of administrators are open"));
            return;
        }
        adminRequests.put(++lastAdminRequest, requester);
        step(new Event.AdminRequested(lastAdminRequest, request));
    }

    private void refreshStatus() {
        status = protocol.status();
        readiness.update(protocol, status, applier.applied(), now);
        if (diskFull || batcher.lacksSpace()) {
            conditions()
                    .raise(
                            Condition.DISK_FULL,
                            diskFull ? "free space is below disk.reserve" : "too few members have free space");
        } else {
            conditions().clear(Condition.DISK_FULL);
        }
    }

    private void eachSecond() {
        applier.divergence.round((to, own) -> peers.send(to, own.toMessage(), 0));
        if (!applier.blocking.executionBlocked()) {
            secondsLedBlocked = 0;
        } else if (role.role().leads() && ++secondsLedBlocked > 1 && Long.bitCount(secondsLedBlocked) == 1) {
            // Heartbeats would keep a leader that answers nothing. The intervals grow: all members may be blocked.
            request(new AdminRequest.TransferLeadership(0), outcome -> {});
        }
        loop.schedule(SECOND_NANOS, () -> post(this::eachSecond));
    }

    private void tick() {
        if (!stopped) {
            long due = tickDue;
            post(() -> {
                applier.pauses.since(due);
                step(new Event.Tick());
                context.writer().flush();
                gate.releaseIfRoom();
                batcher.tick(now);
                refreshStatus();
            });
            tickDue = clock.monotonicNanos() + TICK_NANOS;
            loop.schedule(TICK_NANOS, this::tick);
        }
    }

    @Override
    void failed(Throwable cause) {
        peers.stop();
        LOG.error("group {}: the replica has failed and stops", context.group().name(), cause);
        context.fail(cause.toString());
        rethrowFatal(cause);
    }

    private static void rethrowFatal(Throwable cause) {
        if (cause instanceof VirtualMachineError fatal) {
            throw fatal;
        }
    }

    @Override
    long step(Event event) {
        now = Math.max(now, clock.monotonicNanos());
        effects.clear();
        protocol.step(now, event, effects);
        lastWrite = 0;
        for (Effect effect : effects.list()) {
            effect.accept(handler);
        }
        stateLoss.stepped();
        return lastWrite;
    }

    private void received(int sender, Message message, Runnable taken) {
        taken.run();
        if (message instanceof SnapshotMessage piece) {
            piece.accept(sender, snapshots);
        } else {
            step(new Event.Received(sender, message));
        }
    }

    /** Batches and read rounds grow with the load. */
    @Override
    void afterInputs() {
        batcher.next(now);
        Long round = reads.nextRound(now);
        while (round != null) {
            step(new Event.ReadRequested(round));
            round = reads.nextRound(now);
        }
    }

    /** One line for each new leader, and for each time this member gives up its leader. */
    private void logLeader(Effect.RoleChanged before, Effect.RoleChanged change) {
        if (before.leader() == change.leader() && before.term() == change.term()) {
            return;
        }
        String term = context.everyMember() ? "view" : "term";
        String group = context.group().name();
        if (change.leader() != 0) {
            LOG.info("group {}: node {} leads {} {}", group, change.leader(), term, change.term());
        } else if (!change.reason().isEmpty()) {
            LOG.info(
                    "group {}: this node has left {} {} and asks for another leader: {}",
                    group,
                    term,
                    before.term(),
                    change.reason());
        }
    }

    private void read(LogQuery query) {
        context.readLoop().execute(() -> {
            try {
                stepLater(query.on(context.opened().log()));
            } catch (StorageException | RuntimeException e) {
                stopNode("the log cannot be read: " + e.getMessage());
            }
        });
    }

    private void stopNode(String reason) {
        peers.stop();
        context.fail(reason);
    }

    private interface LogQuery {
        Event on(RecordLog log) throws StorageException;
    }

    /** Carries out the effects of a step, in order. Called within the step, so it must not step again. */
    private final class FromProtocol implements Effect.Visitor {
        @Override
        public void on(Effect.Write effect) {
            LogWrite write = effect.write();
            lastWrite = write.ioSeq();
            progress.submitted(write);
            snapshots.submitted(write);
            context.writer().submit(context.opened().log(), write, written);
        }

        @Override
        public void on(Effect.Send effect) {
            peers.send(effect.to(), effect.message(), effect.afterSeq());
        }

        @Override
        public void on(Effect.ReadLog effect) {
            read(log -> new Event.LogRead(effect.token(), log.read(effect.from(), effect.to(), effect.maxBytes())));
        }

        @Override
        public void on(Effect.ReadRecords effect) {
            read(log -> new Event.RecordsRead(
                    effect.token(), log.records(effect.kind(), effect.from(), effect.to(), effect.maxBytes())));
        }

        @Override
        public void on(Effect.Apply effect) {
            progress.applying(effect.entries());
            gate.apply(effect.entries());
        }

        @Override
        public void on(Effect.ServeRead read) {
            List<PendingReads.Read> queries = reads.serve(read.readId());
            if (!queries.isEmpty()) {
                applier.read(read.index(), queries);
            }
        }

        @Override
        public void on(Effect.RefuseRead effect) {
            reads.refuse(effect.readId(), role.leader());
        }

        @Override
        public void on(Effect.Accepted effect) {
            batcher.accepted(effect);
        }

        @Override
        public void on(Effect.Refused effect) {
            batcher.refused(effect.proposalId());
        }

        @Override
        public void on(Effect.Intake effect) {
            batcher.intake(effect);
        }

        @Override
        public void on(Effect.RoleChanged change) {
            Effect.RoleChanged before = role;
            role = change;
            refreshStatus();
            roleListeners.forEach(Runnable::run);
            if (change.role() == Role.RECOVERY && before.role() != Role.RECOVERY) {
                stateLoss.noticed();
            }
            logLeader(before, change);
            batcher.roleChanged(before);
            if (before.role().leads() && !change.role().leads()) {
                reads.refuseAll(new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", change.leader(), true));
            }
        }

        @Override
        public void on(Effect.InstallSnapshot effect) {
            snapshots.install(effect);
        }

        @Override
        public void on(Effect.AbandonInstall effect) {
            snapshots.abandon(effect);
        }

        @Override
        public void on(Effect.SwapState effect) {
            gate.release();
            snapshots.swap(effect);
        }

        @Override
        public void on(Effect.ReadRoot effect) {
            snapshots.readRoot(effect.index());
        }

        @Override
        public void on(Effect.Compact effect) {
            snapshots.compacted(lastWrite);
        }

        @Override
        public void on(Effect.TakeSnapshot effect) {
            gate.release();
            applier.takeSnapshot();
        }

        @Override
        public void on(Effect.TakeSnapshotAt effect) {
            applier.takeSnapshotAt(effect.index());
        }

        @Override
        public void on(Effect.AdminDone done) {
            Consumer<AdminRequest.Outcome> requester = adminRequests.remove(done.requestId());
            if (requester != null) {
                requester.accept(done.outcome());
            }
        }

        @Override
        public void on(Effect.ReportByzantine effect) {
            peers.byzantine(effect);
        }

        @Override
        public void on(Effect.Dropped effect) {
            peers.dropped(effect);
        }

        @Override
        public void on(Effect.Fatal effect) {
            stopNode(effect.reason());
        }
    }

    /** On the log writer's loop. */
    private final class FromWriter implements LogWriter.Listener {
        @Override
        public void written(long ioSeq) {
            peers.durable(ioSeq);
            postHere(() -> {
                progress.written(ioSeq);
                step(new Event.WriteDone(ioSeq));
            });
        }

        @Override
        public void failed(long ioSeq, String reason) {
            peers.stop();
            post(() -> step(new Event.WriteFailed(ioSeq, reason)));
            context.fail("write " + ioSeq + " failed: " + reason + "; check the disk before a restart");
        }
    }

    /** On the applying loop. */
    private final class FromApplier implements Applier.Listener {
        @Override
        public Effect.RoleChanged role() {
            return role;
        }

        @Override
        public void applied(long index, long nextDeadline, List<LogEntry> entries) {

            postHere(() -> {
                batcher.applied(index, nextDeadline, entries);
                step(new Event.Applied(index));
                if (!replayed.isDone() && index >= context.opened().tail().index()) {
                    refreshStatus();
                    replayed.complete(null);
                }
            });
        }

        /** Members whose protocol does not compare states do so here: equal indexes must have equal states. */
        @Override
        public void snapshotEnded(Event event) {
            stepLater(event);
            if (event instanceof Event.SnapshotReady ready && !context.everyMember()) {
                SnapshotMessage taken = new SnapshotMessage.Taken(
                        ready.mark().index(), ready.mark().id().root());
                int self = context.self();
                post(() -> ready.mark().membership().members().stream()
                        .filter(m -> m.node() != self)
                        .forEach(m -> peers.send(m.node(), taken, 0)));
            }
        }

        @Override
        public void failed(Throwable cause) {
            peers.stop();
            LOG.error("group {}: the state machine has failed", context.group().name(), cause);
            context.fail("the state machine has failed: " + cause
                    + "; a restart executes the same commands again, so correct the cause first");
            rethrowFatal(cause);
        }
    }

    /** On I/O threads and in verification lanes. */
    private final class FromClients implements Admission.Owner {
        @Override
        public Effect.RoleChanged role() {
            return role;
        }

        @Override
        public void bundle(Arrival arrival) {
            postHere(() -> batcher.bundle(arrival, now));
        }

        @Override
        public void query(PendingReads.Read query) {
            postHere(() -> reads.add(query));
        }

        @Override
        public void status(ClientConnection from, ClientWire.StatusRequest request, Runnable done) {
            reporter.requested(from, request, done);
        }

        @Override
        public void proof(ClientConnection from, Frame frame, Budget share)
                throws io.concordat.bytes.MalformedException {
            proofs.requested(from, frame, share);
        }

        @Override
        public void admin(ClientConnection from, long id, AdminRequest asked) {
            postHere(() -> request(asked, outcome -> {
                LOG.info(
                        "group {}: an administrator asked for {}: {}",
                        context.group().name(),
                        asked,
                        outcome);
                from.send(ClientFrames.adminReply(context.group().id(), id, role.leader(), outcome));
            }));
        }

        @Override
        public void closed(ClientConnection connection) {
            post(() -> batcher.closed(connection));
        }
    }
}
