package io.concordat.simulation.internal.monitor;

import io.concordat.api.Expiry;
import io.concordat.api.Query;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.RunNotice;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.simulation.internal.invariants.DiskImage;
import io.concordat.simulation.internal.invariants.DiskImage.EntryTable;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.FeedInvariants;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.invariants.ReplicationInvariants;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import io.concordat.simulation.internal.world.ByzantineAssignment;
import io.concordat.simulation.internal.world.ByzantineCounts;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.simulation.internal.world.Tracer;
import io.concordat.simulation.internal.world.WallClocks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows one replica of one group over all its incarnations and epochs: its synced disk, its log and its role. It
 * passes every step to the invariants.
 */
public final class ReplicaMonitor implements DiskImage.Listener {
    /** After this time the result of a recovery is on disk, unless the disk is stalled. */
    public static final long SETTLING_NANOS = 500_000_000;

    public static final long NEVER = Long.MIN_VALUE / 2;

    public final StateDamage damage;
    public final SentMessages messages;
    public final ObservedChanges changes;

    /** From the moment when a state machine gives up after an undone call, until its successor is opened. */
    @Nullable
    CallReports unfinishedBatch;

    private final int node;
    private final int group;
    private final SimulatedWorld world;
    private final Invariants invariants;
    private final Tracer tracer;
    private final WallClocks clocks;
    private final Clock clock;
    private final ByzantineAssignment byzantine;
    private final DiskImage image;
    private final EntryTable log = new EntryTable();
    // PBFT: the votes of all incarnations, and the decisions that this one has written. Only looked up.
    private final Set<Vote> votes = new HashSet<>();
    private final Map<Long, Hash> decisions = new HashMap<>();

    private final TreeMap<Long, ObservedEpoch> epochs = new TreeMap<>();

    private @Nullable Protocol protocol;
    /** The epoch of the protocol that runs, or that ran last. */
    private long epoch;

    private @Nullable HandoverStep step;
    private Role role = Role.FOLLOWER;
    private long term;
    private int leader;
    private @Nullable ObservedDates dates;
    private int maxBatch;
    private boolean recovering;
    private boolean undetectedRollback;
    private long rollbackEpoch;
    private long recoveredAt = NEVER;
    private long startedAt;

    public ReplicaMonitor(int node, int group, SimulatedWorld world, WallClocks clocks, Clock clock) {
        this.clocks = clocks;
        this.clock = clock;
        this.node = node;
        this.group = group;
        this.world = world;
        this.invariants = world.invariantsFor(node, group);
        this.tracer = world.tracer;
        this.byzantine = world.byzantine;
        this.image = new DiskImage(group, this);
        this.damage = new StateDamage(node, invariants.states);
        this.messages = new SentMessages(world, this);
        this.changes = new ObservedChanges(node, invariants, world);
    }

    public int group() {
        return group;
    }

    ObservedEpoch epoch(long number) {
        return epochs.computeIfAbsent(number, n -> ObservedEpoch.of(world, invariants, group, n));
    }

    private ReplicationInvariants replication() {
        return epoch(epoch).replication();
    }

    /** Empty unless the replica runs the protocol of that epoch. */
    public Optional<ReplicationInvariants> replicationOf(long number) {
        return protocol != null && epoch == number ? Optional.of(replication()) : Optional.empty();
    }

    /** Whether it runs a protocol; a learner does not. */
    public boolean running() {
        return protocol != null;
    }

    /** Null while it runs no protocol. */
    public Protocol.@Nullable Status status() {
        return protocol == null ? null : protocol.status();
    }

    /** Null between handovers. */
    public @Nullable HandoverStep handoverStep() {
        return step;
    }

    private void reach(HandoverStep next) {
        if (step != next && correct()) {
            step = next;
            trace("step", next.word());
            world.reached(node, next);
        }
    }

    /** Its signature of the handover is leaving. */
    void signed() {
        reach(HandoverStep.COLLECTING);
    }

    void trace(String what, String detail) {
        tracer.line(node, what, group == SimulatedWorld.GROUP ? detail : "group=" + group + " " + detail);
    }

    /** How long a reader of this replica takes for {@code query}. */
    long lengthOf(Query query) {
        long nanos = LongQueries.nanosOf(query, node, world);
        if (nanos > 0 && tracer.on()) {
            trace("execute", "long query at " + query.index() + " for " + nanos / 1_000_000 + " ms");
        }
        return nanos;
    }

    int node() {
        return node;
    }

    public Invariants invariants() {
        return invariants;
    }

    boolean awaitsUpgrade(int build) {
        return Configurations.upgradesBefore(build) < world.plan.upgrades.size();
    }

    boolean hostile(Bytes clientKey) {
        return byzantine.hostile(clientKey);
    }

    public DiskImage image() {
        return image;
    }

    public Role role() {
        return role;
    }

    public long term() {
        return term;
    }

    /** The changes of the leader in this epoch before {@code view}, without those of the rotation. */
    public long unplannedChangesBefore(long view) {
        return replication().unplannedBefore(view);
    }

    /** As above, before its own term. */
    public long unplannedChanges() {
        return unplannedChangesBefore(term);
    }

    public boolean leads() {
        return protocol != null && role.leads();
    }

    private boolean correct() {
        return !byzantine.contains(node);
    }

    /** Whether the replica runs in the newest epoch, has all its promises, and has had them for a while. */
    public boolean intact() {
        return protocol != null
                && epoch == world.decisions.newest().epochOf(group)
                && !undetectedRollback
                && !recovering
                && tracer.now() - recoveredAt > SETTLING_NANOS;
    }

    /** The time since the start of the process or of the epoch, whichever was later. */
    public long ageNanos() {
        return tracer.now() - startedAt;
    }

    /** When this incarnation last worked on a recovery, nanoseconds; {@link #NEVER} when it needed none. */
    public long recoveredAt() {
        return recoveredAt;
    }

    /** The disk was replaced by an older copy. Until the replica detects that, it lacks promises without recovery. */
    public void rolledBack() {
        undetectedRollback = true;
        rollbackEpoch = world.decisions.newest().epoch();
    }

    public boolean undetectedRollback() {
        return undetectedRollback;
    }

    /** For reports. */
    public String describe() {
        return protocol == null
                ? "not started"
                : "epoch " + epoch + ", " + (undetectedRollback ? "rolled back without detecting it, " : "")
                        + protocol.status();
    }

    /** The replica is outvoted, or refuses its replay. */
    public void givesUpState() {
        invariants.states.givenUpBy(node);
        // Other runs go on first: the machine under test may be the cause, which other invariants name more precisely.
        if (byzantine.any() || world.changes.any()) {
            invariants.states.requireNoFalseRepair();
        }
    }

    private boolean datesEveryCall(long epoch, int revision) {
        ProtocolTraits traits =
                ProtocolTraits.of(world.decisions.configuration(epoch).roster().protocol());
        return revision >= Revisions.DATE_OR_REFUSAL ? traits.isByzantine() : traits.isBuiltIn();
    }

    /** Its state machine is called for an entry of {@code ofEpoch}. */
    void calls(long ofEpoch, Expiry context) {
        if (context.revision() >= Revisions.CLUSTER_CLOCK && datesEveryCall(ofEpoch, context.revision())) {
            invariants.dates.called(node, context.hasDate());
        }
    }

    /** The process, or its epoch, has ended. */
    public void ended() {
        protocol = null;
        damage.outvoted(false);
        damage.changeReplayUpTo(0);
        role = Role.FOLLOWER;
        step = null;
    }

    /** The monitor sees every step of {@code running}, which has just started. */
    public Protocol observe(ProtocolStart start, Protocol running) {
        ObservedProtocol observed = new ObservedProtocol(running);
        started(start, observed);
        return observed;
    }

    private void started(ProtocolStart start, Protocol running) {
        boolean stateLoss = start.recovery() instanceof Recovery.StateLoss;
        protocol = running;
        startedAt = tracer.now();
        if (epoch != start.context().epoch()) {
            epoch = start.context().epoch();
            votes.clear();
            damage.epochBegins();
            leader = 0;
        }
        replication().starts(node);
        role = running.status().role();
        term = start.hardState().term();
        if (!stateLoss) {
            replication().hardStateFound(node, start.hardState());
        }
        log.copyFrom(image.entries());
        decisions.clear();
        recovering = !(start.recovery() instanceof Recovery.Intact)
                || !running.status().recovery().isEmpty();
        // The lost disk has promised nothing in a later epoch.
        undetectedRollback &= !stateLoss && epoch <= rollbackEpoch;
        recoveredAt = NEVER;
        invariants.execution.startedFrom(node, start.executed());
        replication().startedFrom(node, start.executed());
        maxBatch = Batch.maxSize(start.limits());
        dates = correct()
                ? new ObservedDates(
                        clocks, invariants.dates, clock, start, !replication().logsPrecedeCommitment())
                : null;
        if (tracer.on()) {
            trace(
                    "start",
                    start.recovery() + " epoch=" + epoch + " hardState=" + start.hardState() + " tail="
                            + start.tail().index());
        }
    }

    private void stepped(Protocol running, Event event, List<Effect> effects) {
        checkVotes(effects);
        damage.stepped(running, effects);
        if (dates != null) {
            dates.stepped(event, effects);
        }
        boolean ledBefore = role.leads();
        boolean elected = false;
        for (int i = 0; i < effects.size(); i++) {
            if (effects.get(i) instanceof Effect.RoleChanged change) {
                roleChanged(change, event);
                elected = role.leads();
            }
        }
        for (int i = 0; i < effects.size(); i++) {
            Effect effect = effects.get(i);
            if (effect instanceof Effect.Write write) {
                writes(write.write(), ledBefore && role.leads());
            } else if (effect instanceof Effect.Apply apply) {
                applies(apply.entries());
            } else if (effect instanceof Effect.SwapState swap) {
                invariants.execution.startedFrom(node, swap.mark().index());
            } else if (effect instanceof Effect.ReportByzantine evidence) {
                keepsEvidence(evidence);
            } else if (effect instanceof Effect.Dropped dropped && correct()) {
                byzantine.count(dropped.member(), ByzantineCounts.REFUSED);
            }
        }
        boolean rollbackDetected = event instanceof Event.RollbackSuspected;
        if (rollbackDetected && byzantine.any()) {
            // Only Byzantine replicas lose state in such a run, and their own violations have no effect.
            invariants.checks.violated(
                    "no-false-state-loss", "node " + node + " takes its intact disk for an old copy");
        }
        if (role == Role.RECOVERY || rollbackDetected) {
            undetectedRollback = false;
        }
        if (recovering || rollbackDetected) {
            recovering = !running.status().recovery().isEmpty();
            recoveredAt = tracer.now();
        }
        if (elected) {
            replication().leads(node, term);
            invariants.leaderTasks.elected(node, epoch, term);
            if (replication().logsPrecedeCommitment()) {
                replication().elected(node, term, log);
            }
        }
    }

    /** A new vote is compared with the log before its step. It may leave later, when the slot is decided otherwise. */
    private void checkVotes(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send && send.message() instanceof Vote vote && votes.add(vote)) {
                Hash decided =
                        decisions.getOrDefault(vote.index(), image.digestOf(RecordKind.CERTIFICATE, vote.index()));
                replication().votes(node, vote.index(), vote.statement().digest(), decided);
            }
        }
    }

    private void roleChanged(Effect.RoleChanged change, Event event) {
        if (role == Role.FOLLOWER && change.role() == Role.CANDIDATE) {
            invariants.states.campaigns(node, damage.outvoted());
        }
        role = change.role();
        if (change.term() > term && correct()) {
            replication().viewReached(change.term());
            if (change.reason().endsWith(Rotation.HAD_ITS_TURN)) {
                replication().turnEnded(change.term() - 1);
            }
            byzantine.count(leader, ByzantineCounts.DEPOSED);
        }
        if (change.leader() != leader && correct()) {
            byzantine.count(change.leader(), ByzantineCounts.LED);
        }
        leader = change.leader();
        term = change.term();
        if (tracer.on()) {
            trace("role", role + " term=" + term + " leader=" + leader + " on " + event);
        }
    }

    private void keepsEvidence(Effect.ReportByzantine evidence) {
        if (!byzantine.contains(evidence.member())) {
            replication().evidence(node, evidence.member(), evidence.reason());
        } else if (correct()) {
            byzantine.count(evidence.member(), ByzantineCounts.CONTRADICTION);
        }
    }

    private void writes(LogWrite write, boolean leading) {
        LogStart start = start(write);
        // A PBFT log holds decided entries only. No replica may remove them, primary or not, except for a snapshot.
        boolean leads = replication().logsPrecedeCommitment() ? leading : start == null;
        if (start != null) {
            replication().logStarts(node, start, write, leads, invariants.execution.applied(node));
        }
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put) {
                RecordKind kind = put.key().kind();
                if (kind == RecordKind.CERTIFICATE) {
                    decisions.put(put.key().index(), put.hash());
                }
                if ((kind == RecordKind.BATCH || kind == RecordKind.BODY)
                        && correct()
                        && !isVoid(put.key().index())) {
                    invariants.execution.stored(put.key().index(), leader != 0 && !byzantine.contains(leader));
                }
            }
            if (op instanceof RecordOp.Delete delete && delete.kind() == RecordKind.BATCH) {
                boolean prefix = start != null
                        && delete.toExclusive() <= start.boundary().index() + 1;
                if (!prefix) {
                    replication().removed(node, leads, delete.from(), log.lastIndex());
                }
                log.remove(delete.from(), delete.toExclusive());
            } else if (op instanceof RecordOp.Put put && put.key().kind() == RecordKind.BATCH) {
                long index = put.key().index();
                replication().removed(node, leads, index, log.lastIndex());
                log.put(index, put.term(), put.hash());
                replication().appended(node, index, put.term(), put.hash());
            } else if (start != null) {
                LogTail boundary = start.boundary();
                log.startAfter(boundary.index(), boundary.term(), boundary.hash());
            }
        }
        if (tracer.on()) {
            trace(
                    "write",
                    "io=" + write.ioSeq() + " ops=" + write.ops().size() + " hardState=" + write.hardState() + " tail="
                            + write.tail());
        }
    }

    private static @Nullable LogStart start(LogWrite write) {
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put && put.key().kind() == RecordKind.SNAPSHOT_MARK) {
                try {
                    return LogStart.decode(put.term(), put.hash(), put.payload());
                } catch (MalformedException e) {
                    throw new IllegalStateException("a mark that cannot be read back", e);
                }
            }
        }
        return null;
    }

    private void applies(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            long index = entry.index();
            replication().committed(node, term, index, entry.term(), entry.hash());
            if (correct() && world.decisions.committed(group, epoch, entry)) {
                invariants.execution.epochEnded(index);
            }
            if (isVoid(index)) {
                trace("void", describe(entry));
                continue;
            }
            if (correct()) {
                byzantine.executed();
                invariants.execution.fits(entry.batch(), maxBatch);
                // A client may repeat its own request at will: that costs no more than a new one.
                List<Bundle> ofCorrectClients = entry.batch().bundles().stream()
                        .filter(bundle -> !byzantine.hostile(bundle.clientKey()))
                        .toList();
                ofCorrectClients.forEach(bundle -> invariants.execution.proposed(index, bundle));
                invariants.clients.agreed(entry.batch().proposedNanos(), ofCorrectClients);
                invariants.execution.paced(index, entry.batch().proposedNanos());
                if (world.plan.load != null) {
                    long raftTerm = replication().logsPrecedeCommitment() ? entry.term() : 0;
                    invariants.progress.ordered(index, raftTerm, ofCorrectClients);
                }
            }
            entry.batch()
                    .bundles()
                    .forEach(bundle -> invariants.execution.signed(
                            node,
                            index,
                            bundle,
                            bundle.isChange() || RunNotice.is(bundle)
                                    ? epoch(epoch).changers()
                                    : epoch(epoch).clients()));
            if (replication().logsPrecedeCommitment()) {
                replication().executed(node, index, entry.hash());
                invariants.execution.durable(node, index, entry.hash(), image.hashAt(index));
            }
            invariants.execution.executes(node, index);
            if (dates != null) {
                dates.executes(entry.batch());
                dates.undatedCommands(entry.batch())
                        .forEach(bundle -> LongStream.rangeClosed(bundle.firstNumber(), bundle.lastNumber())
                                .forEach(number -> invariants.execution.undone(bundle.session(), number)));
            }
            if (tracer.on()) {
                trace("apply", describe(entry));
            }
            if (index == world.decisions.lastIndex(group, epoch)) {
                reach(HandoverStep.SIGNING);
            } else if (index > world.decisions.boundary(group, epoch).index() + 1) {
                step = null;
            }
        }
    }

    private boolean isVoid(long index) {
        return index > world.decisions.lastIndex(group, epoch);
    }

    /** The machine that was made for {@code ofEpoch} is called. */
    void calls(long ofEpoch, long clusterNanos) {
        if (correct()) {
            world.decisions.calls(node, group, ofEpoch, clusterNanos);
        }
    }

    void executes(long ofEpoch, long index, Bytes clientKey) {
        if (correct()) {
            world.decisions.executes(node, group, ofEpoch, index, clientKey);
        }
    }

    private static String describe(LogEntry entry) {
        StringBuilder text = new StringBuilder(entry.index() + " term=" + entry.term() + " time="
                + entry.batch().proposedNanos());
        entry.batch().bundles().forEach(bundle -> text.append(' ').append(bundle));
        return text.toString();
    }

    void executed(CommandPosition position, long id, Bytes command, Bytes reply, boolean listed) {
        if (world.plan.listeners && listed) {
            invariants.feed.executed(new FeedInvariants.Executed(position, id, reply));
        }
        if (tracer.on()) {
            trace("execute", position + " id=" + id + " " + command + " -> " + reply);
        }
    }

    @Override
    public void hardState(HardState next) {
        epoch(image.epoch()).replication().hardStateSynced(node, next);
    }

    @Override
    public void entry(long index, long entryTerm, Hash hash) {
        ReplicationInvariants replication = epoch(image.epoch()).replication();
        replication.appended(node, index, entryTerm, hash);
        replication.synced(node, index, entryTerm, hash);
    }

    @Override
    public void switching() {
        ended();
        reach(HandoverStep.SWITCHING);
    }

    @Override
    public void entered(long next) {
        if (step == HandoverStep.SWITCHING) {
            step = null;
            if (world.decisions.configuration(next).roster().voter(node).isPresent()) {
                reach(HandoverStep.SETTLING);
            }
        }
    }

    @Override
    public void certificate(Handover handover) {
        if (correct()) {
            world.decisions.certified(node, handover);
        }
    }

    @Override
    public void unreadable(String why) {
        invariants.checks.violated("records-readable", "node " + node + " has synced an unreadable record: " + why);
    }

    private final class ObservedProtocol extends ForwardingProtocol {
        private final Protocol inner;

        private ObservedProtocol(Protocol inner) {
            this.inner = inner;
        }

        @Override
        protected Protocol delegate() {
            return inner;
        }

        @Override
        public void step(long now, Event event, Effects out) {
            inner.step(now, event, out);
            stepped(inner, event, out.list());
        }

        @Override
        public void avoidLeading(boolean avoids) {

            damage.outvoted(avoids);
            if (avoids) {
                givesUpState();
                changes.outvoted();
            }
            inner.avoidLeading(avoids);
        }
    }
}
