package io.concordat.simulation;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message.Relevance;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.SnapshotMark;
import io.concordat.simulation.SimulationReport.ByzantineTally.Counts;
import io.concordat.simulation.internal.invariants.DiskImage;
import io.concordat.simulation.internal.invariants.DiskImage.EntryTable;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.time.VirtualTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows one replica over all its incarnations: its synced disk, its log and its role. It passes every step to the
 * invariants.
 */
final class ReplicaMonitor implements DiskImage.Listener {
    /** After this time the result of a recovery is on disk, unless the disk is stalled. */
    static final long SETTLING_NANOS = 500_000_000;

    static final long NEVER = Long.MIN_VALUE / 2;

    private final int node;
    private final Invariants invariants;
    private final Tracer tracer;
    private final ByzantineAssignment byzantine;
    private final DiskImage image;
    private final EntryTable log = new EntryTable();
    // PBFT: the votes of all incarnations, and the decisions that this one has written. Only looked up.
    private final Set<Vote> votes = new HashSet<>();
    private final Map<Long, Hash> decisions = new HashMap<>();

    private @Nullable Protocol protocol;
    private Role role = Role.FOLLOWER;
    private long term;
    private int leader;
    private int maxBatch;
    private boolean recovering;
    private boolean undetectedRollback;
    private long recoveredAt = NEVER;
    private @Nullable SnapshotMark state;

    ReplicaMonitor(int node, Invariants invariants, Tracer tracer, ByzantineAssignment byzantine) {
        this.node = node;
        this.invariants = invariants;
        this.tracer = tracer;
        this.byzantine = byzantine;
        this.image = new DiskImage(SimulatedCluster.GROUP, this);
    }

    int node() {
        return node;
    }

    Invariants invariants() {
        return invariants;
    }

    boolean hostile(Bytes clientKey) {
        return byzantine.hostile(clientKey);
    }

    DiskImage image() {
        return image;
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    boolean leads() {
        return protocol != null && role.leads();
    }

    private boolean correct() {
        return !byzantine.contains(node);
    }

    /** Whether the replica runs, has all its promises, and has had them for a while. */
    boolean intact() {
        return protocol != null && !undetectedRollback && !recovering && tracer.now() - recoveredAt > SETTLING_NANOS;
    }

    /** When this incarnation last worked on a recovery, nanoseconds; {@link #NEVER} when it needed none. */
    long recoveredAt() {
        return recoveredAt;
    }

    /** The disk was replaced by an older copy. Until the replica detects that, it lacks promises without recovery. */
    void rolledBack() {
        undetectedRollback = true;
    }

    boolean undetectedRollback() {
        return undetectedRollback;
    }

    /** For reports. */
    String describe() {
        return protocol == null
                ? "not started"
                : (undetectedRollback ? "rolled back without detecting it, " : "") + protocol.status();
    }

    /** The process has ended. */
    void ended() {
        protocol = null;
        role = Role.FOLLOWER;
    }

    /** {@code factory} for this node; the monitor sees every start and every step. */
    ProtocolFactory observe(ProtocolFactory factory) {
        return new ProtocolFactory.Forwarding(factory) {
            @Override
            public Protocol start(ProtocolStart start) {
                ObservedProtocol observed = new ObservedProtocol(factory.start(start));
                started(start, observed);
                return observed;
            }
        };
    }

    private void started(ProtocolStart start, Protocol running) {
        boolean stateLoss = start.recovery() instanceof Recovery.StateLoss;
        protocol = running;
        role = running.status().role();
        term = start.hardState().term();
        if (!stateLoss) {
            invariants.replication.hardStateFound(node, start.hardState());
        }
        log.copyFrom(image.entries());
        decisions.clear();
        recovering = !(start.recovery() instanceof Recovery.Intact)
                || !running.status().recovery().isEmpty();
        undetectedRollback &= !stateLoss;
        recoveredAt = NEVER;
        invariants.execution.startedFrom(node, start.executed());
        invariants.replication.startedFrom(node, start.executed());
        state = start.snapshot();
        maxBatch = Batch.maxSize(start.limits());
        if (tracer.on()) {
            tracer.line(
                    node,
                    "start",
                    start.recovery() + " hardState=" + start.hardState() + " tail="
                            + start.tail().index());
        }
    }

    private void stepped(Protocol running, Event event, List<Effect> effects) {
        checkVotes(effects);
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
                state = swap.mark();
                invariants.execution.startedFrom(node, swap.mark().index());
            } else if (effect instanceof Effect.ReportByzantine evidence) {
                keepsEvidence(evidence);
            } else if (effect instanceof Effect.Dropped dropped && correct()) {
                byzantine.count(dropped.member(), Counts.REFUSED);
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
            invariants.replication.leads(node, term);
            if (invariants.replication.logsPrecedeCommitment()) {
                invariants.replication.elected(node, term, log);
            }
        }
    }

    /** A new vote is compared with the log before its step. It may leave later, when the slot is decided otherwise. */
    private void checkVotes(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send && send.message() instanceof Vote vote && votes.add(vote)) {
                Hash decided =
                        decisions.getOrDefault(vote.index(), image.digestOf(RecordKind.CERTIFICATE, vote.index()));
                invariants.replication.votes(
                        node, vote.index(), vote.statement().digest(), decided);
            }
        }
    }

    private void roleChanged(Effect.RoleChanged change, Event event) {
        role = change.role();
        if (change.term() > term && correct()) {
            invariants.replication.viewReached(change.term());
            byzantine.count(leader, Counts.DEPOSED);
        }
        leader = change.leader();
        term = change.term();
        if (tracer.on()) {
            tracer.line(node, "role", role + " term=" + term + " leader=" + leader + " on " + event);
        }
    }

    private void keepsEvidence(Effect.ReportByzantine evidence) {
        if (!byzantine.contains(evidence.member())) {
            invariants.replication.evidence(node, evidence.member(), evidence.reason());
        } else if (correct()) {
            byzantine.count(evidence.member(), Counts.CONTRADICTION);
        }
    }

    private void writes(LogWrite write, boolean leading) {
        LogStart start = start(write);
        // A PBFT log holds decided entries only. No replica may remove them, primary or not, except for a snapshot.
        boolean leads = invariants.replication.logsPrecedeCommitment() ? leading : start == null;
        if (start != null) {
            invariants.replication.logStarts(node, start, write, leads, invariants.execution.applied(node));
        }
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put) {
                RecordKind kind = put.key().kind();
                if (kind == RecordKind.CERTIFICATE) {
                    decisions.put(put.key().index(), put.hash());
                }
                if ((kind == RecordKind.BATCH || kind == RecordKind.BODY) && correct()) {
                    invariants.execution.stored(put.key().index(), leader != 0 && !byzantine.contains(leader));
                }
            }
            if (op instanceof RecordOp.Delete delete && delete.kind() == RecordKind.BATCH) {
                boolean prefix = start != null
                        && delete.toExclusive() <= start.boundary().index() + 1;
                if (!prefix) {
                    invariants.replication.removed(node, leads, delete.from(), log.lastIndex());
                }
                log.remove(delete.from(), delete.toExclusive());
            } else if (op instanceof RecordOp.Put put && put.key().kind() == RecordKind.BATCH) {
                long index = put.key().index();
                invariants.replication.removed(node, leads, index, log.lastIndex());
                log.put(index, put.term(), put.hash());
                invariants.replication.appended(node, index, put.term(), put.hash());
            } else if (start != null) {
                LogTail boundary = start.boundary();
                log.startAfter(boundary.index(), boundary.term(), boundary.hash());
            }
        }
        if (tracer.on()) {
            tracer.line(
                    node,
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

    /** The state machine starts again: from nothing, or from the state of a snapshot. */
    void opened() {
        SnapshotMark from = state;
        invariants.execution.opened(node, from == null ? 0 : from.index());
        invariants.clients.opened(node, from == null ? -1 : from.clusterNanos());
    }

    private void applies(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            long index = entry.index();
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
            }
            entry.batch().bundles().forEach(bundle -> invariants.execution.signed(node, index, bundle));
            invariants.replication.committed(node, index, entry.term(), entry.hash());
            if (invariants.replication.logsPrecedeCommitment()) {
                invariants.replication.executed(node, index, entry.hash());
                invariants.execution.durable(node, index, entry.hash(), image.hashAt(index));
            }
            invariants.execution.executes(node, index);
            if (tracer.on()) {
                tracer.line(node, "apply", describe(entry));
            }
        }
    }

    private static String describe(LogEntry entry) {
        StringBuilder text = new StringBuilder(entry.index() + " term=" + entry.term() + " time="
                + entry.batch().proposedNanos());
        entry.batch().bundles().forEach(bundle -> text.append(' ').append(bundle));
        return text.toString();
    }

    void executed(CommandPosition position, long id, Bytes command, Bytes reply) {
        invariants.clients.replied(position, command, reply);
        if (tracer.on()) {
            tracer.line(node, "execute", position + " id=" + id + " " + command + " -> " + reply);
        }
    }

    @Override
    public void hardState(HardState next) {
        invariants.replication.hardStateSynced(node, next);
    }

    @Override
    public void entry(long index, long entryTerm, Hash hash) {
        invariants.replication.appended(node, index, entryTerm, hash);
        invariants.replication.synced(node, index, entryTerm, hash);
    }

    @Override
    public void unreadable(String why) {
        invariants.checks.violated("records-readable", "node " + node + " has synced an unreadable record: " + why);
    }

    private final class ObservedProtocol implements Protocol {
        private final Protocol inner;

        private ObservedProtocol(Protocol inner) {
            this.inner = inner;
        }

        @Override
        public void step(long now, Event event, Effects out) {
            inner.step(now, event, out);
            stepped(inner, event, out.list());
        }

        @Override
        public Protocol.Status status() {
            return inner.status();
        }

        @Override
        public boolean proposable() {
            return inner.proposable();
        }

        @Override
        public Relevance relevance() {
            return inner.relevance();
        }

        @Override
        public long proposableTime(long now) {
            return inner.proposableTime(now);
        }
    }

    /** A trace with the virtual time filled in. */
    record Tracer(Trace trace, VirtualTime time) {
        long now() {
            return time.now();
        }

        boolean on() {
            return trace.on();
        }

        void line(int process, String what, String detail) {
            trace.line(time.now(), process, what, detail);
        }
    }
}
