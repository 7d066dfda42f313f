package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochSettings;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.Revisions;
import io.concordat.crypto.Envelope;
import io.concordat.engine.HostSetup;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ApplyGate;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.Conditions;
import io.concordat.engine.internal.context.EndedState;
import io.concordat.engine.internal.context.EnrolledKeys;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.ReplicaLoop;
import io.concordat.engine.internal.context.ReplicaStart;
import io.concordat.engine.internal.epoch.EpochMessage;
import io.concordat.engine.internal.epoch.Learner;
import io.concordat.engine.internal.idle.Activity;
import io.concordat.engine.internal.idle.IdleGroups;
import io.concordat.engine.internal.idle.Quiescence;
import io.concordat.engine.internal.idle.Ticker;
import io.concordat.engine.internal.intake.Admission;
import io.concordat.engine.internal.intake.Backpressure;
import io.concordat.engine.internal.intake.Batcher;
import io.concordat.engine.internal.intake.DurableProgress;
import io.concordat.engine.internal.intake.PendingBundles;
import io.concordat.engine.internal.intake.PendingReads;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.peers.PeerTraffic;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Transport;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of one group, for one epoch. Its loop takes events, steps the protocol and carries out the effects.
 * Methods are for any thread unless they are private or say otherwise.
 */
public final class Replica extends ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** For one empty batch to be executed, before a snapshot is taken for another member. */
    private static final long NEXT_ENTRY_NANOS = 200_000_000;

    public final ReplicaContext context;
    public final Applier applier;
    private final Listener listener;
    private final Clock clock;
    private final Protocol protocol;
    private final Effects effects = new Effects();
    /** Messages that follow each other in a step leave together, so that they can share a signature. */
    private final List<Effect.Send> sends = new ArrayList<>();

    private final Effect.Visitor handler = new FromProtocol();
    private final LogWriter.Listener written = new FromWriter();
    private final AdminRequests admin = new AdminRequests(this);

    private final StateLossMonitor stateLoss;
    private final DurableProgress progress;
    private final ApplyGate gate;
    private final Backpressure backpressure;
    private final ReplicaSnapshots snapshots;
    private final StateRepair repair;
    private final OutvotedReplica outvoted;
    private final PendingReads reads;
    private final Batcher batcher;
    private final PeerTraffic peers;
    private final PeerTraffic.Gate traffic;
    private final ClientRequests requests;
    private final Admission clients;
    private final StatusReporter reporter;
    private final Readiness readiness;
    private final Quiescence quiescence;
    private final Ticker ticker;

    private volatile Effect.RoleChanged role;
    /** As of the last tick or change of role. */
    private volatile Protocol.Status status;

    /** Up to this entry the epoch is known to go on. Its first entry never ends it. */
    private long continuing;

    private boolean ended;
    private boolean replayed;
    private boolean answered;
    private boolean diskFull;
    private long lastWrite;
    private long now;

    /** Called on the loop, in the middle of an input. */
    public interface Listener {
        /** The entries that the log held at the start are executed. */
        void replayed();

        /** See {@link ReplicaContext#settles}. */
        void settled();

        /** The last entry of the epoch is executed and synced. */
        void ended(Handover handover, Configuration next);

        /** See {@link Protocol#keepLogAfter}. */
        long neededAfter();
    }

    /** Starts the protocol; {@link #start} starts the clock. */
    public Replica(ReplicaContext context, ReplicaStart start, PeerTraffic peers, IdleGroups idle, Listener listener) {
        super(context.parts().loop);
        HostSetup setup = context.setup();
        this.context = context;
        this.listener = listener;
        this.clock = context.clock();
        this.protocol = context.votes()
                ? setup.protocol().start(protocolStart(context, start))
                : new Learner(
                        protocolStart(context, start),
                        context.history(),
                        setup.protocol().proofs(),
                        context.parts().node.verifier());
        this.now = clock.monotonicNanos();
        this.quiescence = new Quiescence(context, idle.heartbeats(), protocol, this::unoccupied, () -> post(() -> {}));
        this.ticker = new Ticker(context, idle, protocol, quiescence, new FromTicker());
        this.status = protocol.status();
        this.role = new Effect.RoleChanged(status.role(), status.term(), status.leader());
        this.stateLoss = new StateLossMonitor(context, protocol);
        this.backpressure =
                new Backpressure(context.limits(), context.parts().pendingBudget(setup), context.parts().counters);
        PendingBundles pending = new PendingBundles(context.frames(), context.limits(), backpressure);
        this.reads = new PendingReads(context.frames(), backpressure);
        this.applier = new Applier(context, start, pending.routes(), new FromApplier());
        this.continuing = Math.max(applier.applied(), context.boundary().index() + 1);
        this.gate = new ApplyGate(context, applier);
        this.progress = new DurableProgress(
                context.opened().tail().index(),
                applier.position(),
                !setup.protocol().promises().logsPrecedeCommitment());
        this.batcher = new Batcher(context, protocol, pending, progress, this);
        ProofService proofs = new ProofService(context, applier);
        EnrolledKeys keys = new EnrolledKeys(
                setup.genesis(),
                context.history().configuration(),
                context.parts().node.verifier());
        this.peers = peers;
        this.traffic = traffic(keys);
        this.snapshots = new ReplicaSnapshots(
                context, applier, progress, this, (to, message) -> post(() -> peers.send(traffic, to, message, 0)));
        this.repair = new StateRepair(context, this, gate, progress, snapshots);
        this.outvoted = new OutvotedReplica(this, protocol, admin, repair);
        this.reporter = new StatusReporter(context, applier, snapshots, backpressure, () -> status);
        this.requests = new ClientRequests(
                this, context, ticker, new ClientRequests.Handlers(batcher, reads, reporter, proofs, admin));
        this.clients = new Admission(context, keys, backpressure, requests);
        this.readiness = new Readiness(context.conditions(), context.boundary().index() + 1);
        refreshStatus();
    }

    private static ProtocolStart protocolStart(ReplicaContext context, ReplicaStart start) {
        OpenedLog log = context.opened();
        LoadedSnapshot state = start.restored();
        long boundary = context.boundary().index();
        boolean first = context.history().epoch() == 0;
        return new ProtocolStart(
                context.self(),
                context.groupContext(),
                log.hardState(),
                log.recovery(),
                log.boundary(),
                // The base has no proof of this epoch, and no member needs it from the protocol.
                state == null || state.manifest().index() == boundary
                        ? null
                        : state.manifest().mark(),
                log.tail(),
                log.terms(),
                first
                        ? log.configurations()
                        : List.of(new ConfigurationAt(
                                log.boundary().index(),
                                context.setup().genesis().withoutClients())),
                log.lastProposedNanos(),
                context.incarnations().incarnation(),
                log.log().nextIoSeq(),
                first
                        ? context.setup().settings()
                        : ProtocolStart.ofEpoch(context.setup().settings(), boundary + 1, start.firstLeader()),
                context.limits(),
                context.setup().runtime().random().split(),
                context.counters().counting(context.setup().signer()),
                start.ownMessages());
    }

    private PeerTraffic.Gate traffic(EnrolledKeys keys) {
        HostSetup setup = context.setup();
        ProtocolFactory.SignatureContext signatures = new ProtocolFactory.SignatureContext(
                context.groupContext(),
                keys.cachingVerifier(),
                keys::memberKey,
                keys::maySend,
                setup.signing(),
                setup.genesis(),
                ProtocolStart.ofEpoch(setup.settings(), context.boundary().index() + 1, 0));
        return new PeerTraffic.Gate(
                context.groupContext(),
                keys,
                new Envelope.Opener(
                        setup.signing(),
                        keys.verifier(),
                        setup.protocol().codec(signatures),
                        setup.limits(),
                        protocol.relevance()),
                setup.signing() ? context.counters().counting(setup.signer()) : null,
                EpochSettings.decode(setup.settings()).revision() > Revisions.OLDEST,
                (from, message, taken) -> postHere(
                        () -> {
                            taken.run();
                            if (context.sharesRules(from)) {
                                step(new Event.Received(from, message));
                                ticker.heard(now);
                            }
                        },
                        taken));
    }

    /** Begins to take messages and to tick. */
    public void start() {
        if (applier.applied() >= context.opened().tail().index()) {
            replayed = true;
            listener.replayed();
        }
        if (context.history().epoch() > 0 && settled()) {
            post(listener::settled);
        }
        peers.open(traffic);
        applier.start();
        ticker.start();
        new HealthRounds(this, ticker, applier, admin, this::compareStates).start();
    }

    private void compareStates() {
        outvoted.round();
        applier.divergence.round(
                (to, own) -> peers.send(traffic, to, own, 0),
                context.parts().standing.outvoted());
    }

    public Admission clients() {
        return clients;
    }

    /** See {@link ReplicaContext#settles}. */
    public boolean settled() {
        return context.settles(applier.applied());
    }

    /** Whether promises of this node may be missing. On the loop. */
    public boolean stateLost() {
        return stateLoss.promisesMissing();
    }

    /** The last entry that was handed to the state machine. On the loop. */
    public LogTail handed() {
        return progress.handed();
    }

    /** See {@link ReplicaSnapshots#holdsEarlierEpochs}. On the loop. */
    public boolean holdsEarlierEpochs() {
        return snapshots.holdsEarlierEpochs();
    }

    public CatchUpServer.Served served() {
        return new CatchUpServer.Served(context, applier.applied(), role.term(), readiness.leader(), this::offers);
    }

    @Override
    public Effect.RoleChanged role() {
        return role;
    }

    @Override
    public long now() {
        return now;
    }

    private Conditions conditions() {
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
        if (event instanceof Event.SnapshotReady) {
            post(() -> repair.whenLogMayMove(() -> step(event)));
            return;
        }
        post(() -> {
            step(event);
            if (event instanceof Event.SnapshotInstalled) {
                batcher.snapshotInstalled();
            }
        });
    }

    /** A peer has stored a later incarnation of this node than the disk holds: the disk was rolled back. */
    public void rolledBackLater(String reason) {
        post(() -> rolledBack(reason));
    }

    /** As {@link #rolledBackLater}, on the loop. */
    public void rolledBack(String reason) {
        stateLoss.suspected();
        step(new Event.RollbackSuspected(reason));
        stateLoss.settle();
    }

    public void connected(int node, Transport.PeerHello theirs) {
        if (context.setup().genesis().contains(node)) {
            post(() -> {
                step(new Event.PeerConnected(node, theirs.incarnation(), theirs.bootCounter()));
                quiescence.withdraw();
            });
        }
    }

    public void disconnected(int node, boolean reset) {
        if (context.setup().genesis().contains(node)) {
            stepLater(new Event.PeerUnreachable(node, reset));
        }
    }

    /** A message of the engine whose envelope names {@code epoch}. A transfer may have a source in a later one. */
    public void fromEngine(int sender, long epoch, Message message) {
        boolean ours =
                epoch == context.groupContext().epoch() || !context.parts().node.changes();
        if (!context.sharesRules(sender)) {
            return;
        }
        if (message instanceof SnapshotMessage piece && (ours || message instanceof SnapshotMessage.Piece)) {
            post(() -> {
                if (piece instanceof Fingerprint theirs) {
                    applier.divergence.received(sender, theirs);
                } else {
                    snapshots.received(sender, piece);
                    repair.received(sender, piece);
                }
                if (piece instanceof Fingerprint || piece instanceof SnapshotMessage.Absent) {
                    outvoted.check();
                }
            });
            return;
        }
        if (message instanceof EpochMessage.Offers offers && ours) {
            post(() -> outvoted.offered(sender, offers));
        }
        if (message instanceof EpochMessage && ours && !context.votes()) {
            stepLater(new Event.Received(sender, message));
        }
    }

    /** Takes a snapshot for the repair of {@code member}. It must be newer than the snapshots of that member. */
    public void snapshotFor(int member) {
        post(() -> {
            if (context.votes()
                    && context.sharesRules(member)
                    && context.parts().repairPauses.grants(member, clock.monotonicNanos())) {
                batcher.spreadCommit();
                loop.schedule(
                        context.everyMember() ? 0 : NEXT_ENTRY_NANOS,
                        () -> post(() -> admin.request(new AdminRequest.TakeSnapshot(), outcome -> {})));
            }
        });
    }

    /** Whether other members may get the snapshot at {@code index}. */
    public boolean offers(long index) {
        return context.parts().standing.vouchesFor(index) && !applier.divergence.disputed();
    }

    /** See {@link ClientRequests#ownBundle}. */
    public void submit(Bundle bundle) {
        requests.ownBundle(bundle);
    }

    /**
     * Ends this replica, because the certificate of a later epoch exists. On the loop.
     *
     * @param tail proved entries up to the end of the epoch, of which some may have been handed over already
     * @param then see {@link Applier#leave}
     */
    public void leave(long epoch, List<LogEntry> tail, boolean keepsState, Consumer<@Nullable EndedState> then) {
        stopped = true;
        ticker.stop();
        peers.close();
        snapshots.stop();
        repair.abandon();
        gate.release();
        context.frames().leftFor(epoch);
        requests.leave();
        applier.apply(
                tail.stream().filter(entry -> entry.index() > handed().index()).toList());
        applier.leave(keepsState, then);
    }

    /** Stops permanently and answers what is pending; {@code then} runs on the loop afterwards. */
    public void stop(ErrorCode code, String reason, Runnable then) {
        postAlways(() -> {
            stopped = true;
            ticker.stop();
            if (!answered) {
                answered = true;
                applier.stop();
                requests.stop(new ClientFrames.Refusal(code, reason, 0, false));
            }
            then.run();
        });
    }

    /** See {@link AdminRequests#transferLeadership}. */
    public void transferLeadership(int node, Runnable then) {
        admin.transferLeadership(node, then);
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

    private boolean isAskedFor() {
        return backpressure.held() != 0 || !admin.isEmpty();
    }

    private boolean unoccupied() {
        return !isAskedFor()
                && applier.applied() >= progress.handed().index()
                && conditions().all().isEmpty();
    }

    public Activity activity() {
        return ticker.activity();
    }

    @Override
    public void failed(Throwable cause) {
        peers.stop();
        ticker.stop();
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
    public long step(Event event) {
        now = Math.max(now, clock.monotonicNanos());
        if (quiescence.beforeStep(now, event instanceof Event.Tick)) {
            protocol.keepLogAfter(listener.neededAfter());
            refreshStatus();
        }
        effects.clear();
        protocol.step(now, event, effects);
        lastWrite = 0;
        for (Effect effect : effects.list()) {
            if (!(effect instanceof Effect.Send)) {
                flushSends();
            }
            effect.accept(handler);
        }
        flushSends();
        stateLoss.stepped(continuing);
        return lastWrite;
    }

    private void flushSends() {
        if (!sends.isEmpty()) {
            peers.send(traffic, sends);
            sends.clear();
        }
    }

    /** Batches and read rounds grow with the load. */
    @Override
    public void afterInputs() {
        batcher.next(now);
        Long round = reads.nextRound(now);
        while (round != null) {
            step(new Event.ReadRequested(round));
            round = reads.nextRound(now);
        }
        ticker.check();
    }

    /** One line for each new leader, and for each time this member gives up its leader. */
    private void logLeader(Effect.RoleChanged before, Effect.RoleChanged change) {
        if (before.leader() == change.leader() && before.term() == change.term()) {
            return;
        }
        String term = context.everyMember() ? "view" : "term";
        String group = context.group().name();
        if (change.leader() != 0) {
            String leader = context.history()
                    .roster()
                    .member(change.leader())
                    .map(MemberNames::shown)
                    .orElse(Integer.toString(change.leader()));
            LOG.info("group {}: node {} leads {} {}", group, leader, term, change.term());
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
                // After a handover, void entries no longer fit the chain.
                post(() -> context.fail("the log cannot be read: " + e.getMessage()));
            }
        });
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
            ticker.busy(now);
            progress.submitted(write);
            snapshots.submitted(write);
            context.writer().submit(context.opened().log(), snapshots.completed(write), written);
        }

        @Override
        public void on(Effect.Send effect) {
            sends.add(effect);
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
            ticker.busy(now);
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
            context.parts().roleChanged();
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
            admin.done(done);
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
            context.fail(effect.reason());
        }
    }

    private final class FromTicker implements Ticker.Owner {
        @Override
        public boolean isAskedFor() {
            return Replica.this.isAskedFor();
        }

        @Override
        public void tick(long due) {
            post(() -> {
                applier.pauses.since(due);
                protocol.keepLogAfter(listener.neededAfter());
                step(new Event.Tick());
                context.writer().flush();
                gate.releaseIfRoom();
                batcher.tick(now);
                refreshStatus();
                ticker.ticked(now);
            });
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
        public void applied(long index, long deadline, List<LogEntry> entries) {
            postHere(() -> {
                boolean settles = !context.settles(continuing) && context.settles(index);
                continuing = ended ? continuing : index;
                // A change is in force only when the new voters have committed an entry, so an empty one is due.
                long nextDeadline = context.settles(index) ? deadline : 0;
                ticker.deadline(nextDeadline);
                batcher.applied(index, nextDeadline, entries);
                step(new Event.Applied(index));
                if (!replayed && index >= context.opened().tail().index()) {
                    replayed = true;
                    refreshStatus();
                    listener.replayed();
                }
                if (settles) {
                    listener.settled();
                }
            });
        }

        @Override
        public void ended(Handover handover, Configuration next) {
            postHere(() -> {
                ended = true;
                batcher.spreadCommit();
                context.writer().flush();
                if (progress.durable() >= handover.index()) {
                    listener.ended(handover, next);
                } else {
                    progress.afterAll(() -> listener.ended(handover, next));
                }
            });
        }

        /** Members whose protocol does not compare states do so here: equal indexes must have equal states. */
        @Override
        public void snapshotEnded(Event event) {
            stepLater(event);
            if (event instanceof Event.SnapshotReady ready && !context.everyMember() && context.votes()) {
                SnapshotMessage taken = new SnapshotMessage.Taken(
                        ready.mark().index(), ready.mark().id().root());
                int self = context.self();
                post(() -> ready.mark().membership().members().stream()
                        .filter(m -> m.node() != self)
                        .forEach(m -> peers.send(traffic, m.node(), taken, 0)));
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
}
