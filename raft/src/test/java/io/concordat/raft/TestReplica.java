package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.protocol.Effect;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.protocol.internal.GroupAccounts;
import io.concordat.raft.RaftFactory.RaftPromises;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Runs one replica as a node does: holds back messages that wait for the disk, and checks every promise it sends. */
final class TestReplica {
    final int node;
    final TestDisk disk = new TestDisk();
    final List<LogEntry> applied = new ArrayList<>();
    final TreeMap<Long, String> reads = new TreeMap<>();
    final TreeMap<Long, String> proposals = new TreeMap<>();
    final TreeMap<Long, String> admin = new TreeMap<>();
    final List<Effect> trace = new ArrayList<>();
    int installed;
    long incarnation;
    boolean up;
    boolean autoSync = true;
    boolean executes = true;
    /** Off with Byzantine members: their false messages may lead to promises without a durable basis. */
    boolean audited = true;

    boolean autoRead = true;
    /** Off: a transfer begins and does not end. */
    boolean autoFetch = true;

    final TestSnapshots snapshots = new TestSnapshots();
    int emptyReads;
    private final TestCluster cluster;
    private final Effects effects = new Effects();
    private final List<Effect.Send> held = new ArrayList<>();
    private final ArrayDeque<Event> own = new ArrayDeque<>();
    private RaftProtocol protocol;
    private final ArrayDeque<Effect.SwapState> swaps = new ArrayDeque<>();
    private long done;

    TestReplica(TestCluster cluster, int node) {
        this.cluster = cluster;
        this.node = node;
    }

    void start(Recovery recovery) {
        up = true;
        incarnation++;
        done = 0;
        swaps.clear();
        disk.reopen();
        applied.clear();
        if (disk.snapshot() != null) {
            applied.addAll(snapshots.state(disk.snapshot().id()));
        }
        long before = disk.snapshot() == null ? 0 : disk.snapshot().clusterNanos();
        long proposed = disk.log.isEmpty()
                ? before
                : disk.log.lastEntry().getValue().batch().proposedNanos();
        protocol = new RaftProtocol(new ProtocolStart(
                node,
                Fixtures.CONTEXT,
                disk.hardState,
                recovery,
                disk.boundary(),
                disk.snapshot(),
                disk.tail(),
                disk.terms(),
                disk.configurations().isEmpty() ? Fixtures.genesis(cluster.size()) : disk.configurations(),
                proposed,
                incarnation,
                1,
                cluster.settings,
                cluster.limits,
                cluster.random.split(),
                null,
                List.of(),
                new EpochTerms(Revisions.OLDEST, 1, List.of()),
                0,
                GroupAccounts.alone(Limits.DEFAULTS)));
    }

    void crash() {
        up = false;
        disk.pending.clear();
        held.clear();
        own.clear();
    }

    RaftProtocol protocol() {
        return protocol;
    }

    Role role() {
        return protocol.status().role();
    }

    boolean leads() {
        return up && role() == Role.LEADER;
    }

    long term() {
        return protocol.status().term();
    }

    /** What the replica reports about a recovery; empty without one. */
    String recovery() {
        return protocol.status().recovery();
    }

    long commit() {
        return protocol.status().commitIndex();
    }

    long last() {
        return protocol.status().lastIndex();
    }

    void step(Event event) {
        if (!up) {
            return;
        }
        own.add(event);
        while (up && !own.isEmpty()) {
            effects.clear();
            protocol.step(cluster.now, own.poll(), effects);
            List<Effect> now = List.copyOf(effects.list());
            trace.addAll(now);
            now.forEach(this::perform);
            if (autoSync) {
                syncAll();
            }
        }
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Write e) {
            disk.pending.add(e.write());
        } else if (effect instanceof Effect.Send e) {
            if (e.afterSeq() <= done) {
                leave(e);
            } else {
                held.add(e);
            }
        } else if (effect instanceof Effect.ReadLog e && autoRead) {
            own.add(new Event.LogRead(e.token(), read(e)));
        } else if (effect instanceof Effect.Apply e) {
            for (LogEntry entry : e.entries()) {
                assertThat(entry.index()).isEqualTo(applied.size() + 1L);
                applied.add(entry);
                cluster.witness(entry);
            }
            if (executes) {
                own.add(new Event.Applied(applied.size()));
            }
        } else if (effect instanceof Effect.InstallSnapshot e && autoFetch) {
            fetch(e.id());
        } else if (effect instanceof Effect.SwapState e) {
            swaps.add(e);
            swap();
        } else if (effect instanceof Effect.TakeSnapshot) {
            own.add(new Event.SnapshotReady(snapshots.take(applied)));
        } else if (effect instanceof Effect.AdminDone e) {
            boolean no = e.outcome() instanceof io.concordat.protocol.AdminRequest.Outcome.Refused;
            admin.put(e.requestId(), (no ? "refused: " : "done: ") + e.outcome());
        } else if (effect instanceof Effect.ServeRead e) {
            reads.put(e.readId(), "index " + e.index());
        } else if (effect instanceof Effect.RefuseRead e) {
            reads.put(e.readId(), "refused");
        } else if (effect instanceof Effect.Accepted e) {
            proposals.put(e.proposalId(), "entry " + e.index() + " term " + e.term());
        } else if (effect instanceof Effect.Refused e) {
            proposals.put(e.proposalId(), "refused");
        }
    }

    /** Writes a snapshot of what is executed, as a host does from time to time. */
    SnapshotMark takeSnapshot() {
        SnapshotMark mark = snapshots.take(applied);
        step(new Event.SnapshotReady(mark));
        return mark;
    }

    /** Copies a snapshot from any running member that has it. */
    void fetch(SnapshotId id) {
        for (TestReplica other : cluster.replicas.values()) {
            if (other.up && other.snapshots.has(id)) {
                own.add(new Event.SnapshotReady(snapshots.copy(other.snapshots, id)));
                return;
            }
        }
        own.add(new Event.SnapshotFailed(id, false, "no member has it"));
    }

    private void swap() {
        while (!swaps.isEmpty() && swaps.peek().afterSeq() <= done) {
            SnapshotId id = swaps.poll().mark().id();
            assertThat(id.index()).isGreaterThan(applied.size());
            applied.clear();
            applied.addAll(snapshots.state(id));
            own.add(new Event.Applied(applied.size()));
            installed++;
            own.add(new Event.SnapshotInstalled(id));
        }
    }

    private List<LogEntry> read(Effect.ReadLog e) {
        List<LogEntry> found = new ArrayList<>();
        if (emptyReads > 0) {
            emptyReads--;
            return found;
        }
        int bytes = 0;
        for (LogEntry entry : disk.log.subMap(e.from(), e.to() + 1).values()) {
            bytes += entry.size();
            if (bytes > e.maxBytes() && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    /** Syncs everything in progress. */
    void syncAll() {
        while (!disk.pending.isEmpty()) {
            syncOne();
        }
    }

    void syncOne() {
        done = disk.syncOne();
        swap();
        own.add(new Event.WriteDone(done));
        List<Effect.Send> free = held.stream().filter(s -> s.afterSeq() <= done).toList();
        held.removeAll(free);
        free.forEach(this::leave);
    }

    /** Hands the replica what its disk reported. */
    void pump() {
        if (!own.isEmpty()) {
            step(own.poll());
        }
    }

    private void leave(Effect.Send send) {
        if (audited) {
            String broken = new RaftPromises().violation(node, send.message(), disk);
            assertThat(broken)
                    .as("promise of node %d: %s", node, send.message())
                    .isNull();
        }
        cluster.send(this, send);
    }
}
