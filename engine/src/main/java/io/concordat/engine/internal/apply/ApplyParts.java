package io.concordat.engine.internal.apply;

import io.concordat.api.Condition;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.EndedState;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.execution.ExecutedRuns;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.ReaderSource;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.readers.GroupReaders;
import io.concordat.engine.internal.execution.readers.LocalReads;
import io.concordat.engine.internal.execution.readers.ReaderPool;
import io.concordat.engine.internal.execution.readers.Rehearsals;
import io.concordat.engine.internal.execution.schema.StoredPart;
import io.concordat.engine.internal.execution.usage.CallBooking;
import io.concordat.engine.internal.execution.usage.CallTimer;
import io.concordat.engine.internal.execution.usage.GroupUsage;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.execution.waiting.WaitingCalls;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Agreement;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates and connects the parts that work on the applying loop of one replica, for its {@link Applier}. */
public final class ApplyParts {
    final HeldState held = new HeldState();
    final ReplicaEpoch epoch;
    final GroupStorage storage;
    final ExecutedRuns runs;
    final LocalReads localReads;
    final WaitingCalls waits;
    private final ReaderPool readerPool;
    final Loop loop;
    final ApplyLoop tasks;
    final Clock clock;
    final ApplyListener listener;
    final DueSnapshots snapshots;
    final GroupCounters counters;
    final Pauses pauses;
    final StateHasher hasher;
    final BlockedCallWatch blocking;
    final DivergenceWatch divergence;
    final MachineGauges gauges;
    final ReplayCheck replay;
    final ReplayDebt debt;
    final FrozenRoom frozenRoom;
    final CheckpointStates checkpoints;
    final StateStanding standing;
    final MachineCalls calls;
    final StateOpening opening;
    final SchemaCheck schemas;
    final StateSampling sampling;
    final InlineCalls inline;
    final CommandReplies replies;
    final QueryAnswers queries;
    final RelayAnswers relays;
    final ListenerConfirmation listeners;
    final AwaitedStates awaited;
    private final @Nullable GroupReaders readers;
    final @Nullable Rehearsals rehearsals;
    /** After a start from the saved state: the protocol's last entry, which lies before that state. */
    final @Nullable LogTail skipped;

    /** The parts of the group that outlast the epoch. */
    public record Lasting(
            Shared node,
            GroupStorage storage,
            ReplicaHealth health,
            GroupLoops loops,
            PeerOutput peers,
            LocalReads localReads,
            WaitingCalls waits,
            ExecutedRuns runs) {}

    /** The parts that all groups of the node share. */
    public record Shared(
            HostSetup setup,
            NodeBuffers buffers,
            ReaderPool readers,
            NodeUsage usage,
            InlineTime inlineTime,
            Verifier verifier) {}

    /** Opens the state of {@code start}, which calls the machine. */
    public ApplyParts(ReplicaEpoch epoch, Lasting lasting, ReplicaStart start, Routes routes, ApplyListener listener) {
        Shared node = lasting.node;
        this.epoch = epoch;
        this.storage = lasting.storage;
        this.runs = lasting.runs;
        this.localReads = lasting.localReads;
        this.waits = lasting.waits;
        this.readerPool = node.readers;
        ReplicaHealth health = lasting.health;
        this.counters = health.counters;
        GroupLoops loops = lasting.loops;
        NodeBuffers buffers = node.buffers;
        GroupUsage usage = node.usage.ofGroup(epoch.groupId(), health.name, epoch.machineName());
        this.frozenRoom = new FrozenRoom(epoch, buffers);
        this.loop = loops.of("apply");
        this.clock = epoch.clock();
        this.listener = listener;
        this.tasks = new ApplyLoop(loop, clock, usage, listener::failed);
        this.pauses = tasks.pauses;
        String name = epoch.group().name();
        // Inline calls borrow threads that all groups share, so a wrong promise of one machine would stop the program's
        // others. Only a program's own groups have a feed.
        BooleanSupplier mayRunInline =
                () -> epoch.group().changes() == null || buffers.shares().ofProgram() < 2;
        this.inline = new InlineCalls(loop, clock, node.inlineTime, mayRunInline);
        CallBooking booking = new CallBooking(usage, clock, () -> held.machine().clientNames(), () -> held.applied);
        this.calls = new MachineCalls(name, counters.failures, new CallTimer(clock, booking::book));
        this.hasher = new StateHasher(epoch.pool(), new ViewThread(health, loops, "hash"));
        this.snapshots = new DueSnapshots(epoch, health, storage, loops, listener::snapshotEnded);
        this.debt = snapshots.debt;
        this.replies = new CommandReplies(epoch, health, runs, routes, listener::role);
        this.awaited = new AwaitedStates(loop);
        this.standing = health.standing;
        this.divergence = new DivergenceWatch(
                name, epoch.self(), epoch.history().roster(), epoch.everyMember(), health.conditions);

        this.listeners = new ListenerConfirmation(epoch.group().changes(), loops, lasting.peers, divergence);
        calls.onFailedWrite(() -> listeners.callFailed(held.applied + 1));
        this.relays =
                new RelayAnswers(loops, lasting.peers, divergence, epoch.setup().signer());
        this.blocking =
                new BlockedCallWatch(health, loops, calls, hasher.views().calls(), snapshots.views.calls());
        blocking.start(() -> {
            if (!held.saving) {
                stop();
            }
        });
        this.replay = new ReplayCheck(
                epoch, health, storage, new ReplayCheck.Parts(localReads, node.setup, divergence, snapshots, calls));
        this.checkpoints = new CheckpointStates(standing);

        LoadedSnapshot restored = start.restored();
        standing.begins(
                restored == null
                        ? epoch.boundary().index()
                        : restored.manifest().index());
        ChangeFeed changes = epoch.group().changes();
        if (changes != null) {
            changes.wasRepairedAt(standing.repairedAt());
        }
        calls.settleUnless(() -> !standing.allows(Use.ANSWER));
        this.schemas = new SchemaCheck(epoch, storage.schema, node.setup.settings());
        Consumer<StoredPart> undeclared = map -> tasks.execute(() -> schemas.created(map));
        this.opening = new StateOpening(epoch, storage, node.verifier, calls, snapshots, divergence, undeclared, waits);
        GroupMachine first = open(start, health);
        this.skipped = skippedBy(start, first);
        this.sampling = new StateSampling(
                clock, new StateSampling.Parts(standing, hasher, divergence), first.fingerprintRule(), held::freeze);
        this.gauges =
                new MachineGauges(epoch, health, tasks, held::machine, () -> sampling.tickStructure(held.applied));
        ReaderSource source = first.readerSource();
        GroupReaders own = source == null ? null : readerPool.open(source);
        this.readers = own;
        this.rehearsals = own == null ? null : new Rehearsals(readerPool, own);
        QueryRules rules = new QueryRules(epoch, standing, gauges::refreshSoon, booking);
        this.queries = new QueryAnswers(
                rules,
                own == null
                        ? null
                        : new ReaderQueries(
                                epoch,
                                readerPool,
                                own,
                                new ReaderQueries.Group(
                                        tasks, held::machine, snapshots.writer::retainedBytes, frozenRoom),
                                rules));
        held.applied = first.appliedIndex();

        StaleAnswers answers = new StaleAnswers(health, calls, relays, () -> tasks.hasStopped() ? null : held.machine);
        localReads.attach(answers, first.awaitsIndexes() ? -1 : held.applied, epoch.limits());
        gauges.start();
    }

    private GroupMachine open(ReplicaStart start, ReplicaHealth health) {
        EndedState carried = start.carried();
        LoadedSnapshot restored = start.restored();
        GroupMachine first = carried == null ? opening.open(restored) : opening.carry(carried);
        // The first entry holds only the configuration.
        boolean isNew =
                carried == null && restored == null && start.log().tail().index() <= 1;
        if (isNew) {
            opening.admit(first);
        }
        schemas.opened(first, !isNew, restored != null && restored.newRules());
        held.machine = first;

        if (carried == null) {
            replay.replaced();
            replay.begins(first.appliedIndex());
        } else {
            standing.replayEnded();
        }
        // A dispute is between the voters of one epoch, but a reported difference lasts until the next comparison.
        standing.compared(health.conditions.holds(Condition.STATES_DIFFER) ? Agreement.SUSPECTED : Agreement.AGREED);
        return first;
    }

    private @Nullable LogTail skippedBy(ReplicaStart start, GroupMachine first) {
        LoadedSnapshot restored = start.restored();
        SnapshotMark known = ReplicaStart.protocolSnapshot(start.log(), restored);
        if (restored == null || (known != null && known.index() >= first.appliedIndex())) {
            return null;
        }
        LogTail last = known == null ? LogTail.EMPTY : known.id().position();
        snapshots.startedFromSaved(restored.manifest(), last.index());
        return last;
    }

    void stop() {
        tasks.stop();
        blocking.stop();
        snapshots.stop();
        hasher.views().stop();
        calls.cancel();
        if (readers != null) {
            readerPool.close(readers);
        }
        held.saveError.complete(blocking.executionBlocked() ? "the state machine is blocked" : "execution has stopped");
    }
}
