package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.PromiseRules.DurableImage;
import io.concordat.simulation.internal.invariants.DiskImage.EntryTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What must hold of leaders, logs, promises and snapshots in one epoch. Every method gets one fact and checks it. */
public final class ReplicationInvariants {
    private LongPredicate excused = index -> false;
    private final Checks checks;
    private final Set<Integer> voters;
    private final int nodes;
    private final PromiseRules promises;
    private final TreeMap<Long, Integer> leaders = new TreeMap<>();
    private final Map<Long, List<Known>> entries = new HashMap<>();
    private final EntryTable committed = new EntryTable();
    /** The highest index by the term that committed it, which may be later than the term of the entry. */
    private final TreeMap<Long, Long> lastCommittedIn = new TreeMap<>();

    private final TreeMap<Integer, EntryTable> synced = new TreeMap<>();
    /** Only looked up. */
    private final Map<Ballot, Object> ballots = new HashMap<>();

    private long executed;
    private final TreeMap<Integer, HardState> hardStates = new TreeMap<>();
    private final TreeMap<Integer, Long> snapshots = new TreeMap<>();
    private final TreeMap<Integer, Long> boundaries = new TreeMap<>();
    private final Map<Long, Bytes> roots;
    private final long boundaryIndex;

    /**
     * The root of the state before the first entry of this epoch. Unlike the base, it has what {@code open} has
     * written.
     */
    private final Map<Long, Bytes> openedRoots = new TreeMap<>();

    private final SortedSet<Long> views = new TreeSet<>();
    private final TreeSet<Long> turns = new TreeSet<>();
    private long calmView;

    private record Known(long term, Hash hash, int node) {}

    /** One question on which a replica votes. Raft has only terms. */
    public record Ballot(int node, String phase, long term, long slot) {}

    /** For epoch 0 of the nodes 1 to {@code nodes}. */
    public ReplicationInvariants(Checks checks, int nodes, PromiseRules promises) {
        this(
                checks,
                IntStream.rangeClosed(1, nodes).boxed().collect(Collectors.toSet()),
                promises,
                LogTail.EMPTY,
                new TreeMap<>());
    }

    ReplicationInvariants(
            Checks checks, Set<Integer> voters, PromiseRules promises, LogTail boundary, Map<Long, Bytes> roots) {
        this.checks = checks;
        this.voters = voters;
        this.nodes = voters.size();
        this.promises = promises;
        this.roots = roots;
        this.boundaryIndex = boundary.index();
        this.executed = boundary.index() + 1;
        committed.startAfter(boundary.index(), boundary.term(), boundary.hash());
        voters.forEach(voter -> synced.put(voter, new EntryTable()));
    }

    /** Learners and removed members run no protocol. */
    public void starts(int node) {
        checks.require(
                voters.contains(node), "only-voters-vote", () -> "node " + node + " is no voter and runs the protocol");
    }

    /** No member answers one question in two ways, over all its incarnations and disks. */
    public void casts(Ballot ballot, Object choice) {
        Object before = ballots.putIfAbsent(ballot, choice);
        checks.require(
                before == null || before.equals(choice),
                "no-second-vote",
                () -> ballot + " is for " + choice + ", and was for " + before);
    }

    /** Election safety (Raft §5.2): at most one node leads in a term. */
    public void leads(int node, long term) {
        int first = leaders.computeIfAbsent(term, t -> node);
        checks.require(
                first == node,
                "one-leader-per-term",
                () -> "term " + term + " is led by node " + first + " and node " + node);
    }

    /** Leader append-only (Raft §5.3): a leader never overwrites or deletes entries of its own log. */
    public void removed(int node, boolean leads, long from, long lastIndex) {
        checks.require(
                !leads || from > lastIndex,
                "leader-append-only",
                () -> "node " + node + " leads and removes entries " + from + ".." + lastIndex);
    }

    /** Leader completeness (Raft §5.4): the {@code log} of a new leader holds everything committed in earlier terms. */
    public void elected(int node, long term, EntryTable log) {
        long last = lastCommittedIn.headMap(term).values().stream().reduce(committed.base(), Math::max);
        long index = Math.max(last, log.base()); // A snapshot of this history holds the entries before it.
        Hash expected = committed.hashAt(index);
        checks.require(
                expected == null || expected.equals(log.hashAt(index)),
                "leader-completeness",
                () -> "node " + node + " leads in term " + term + " with a log up to " + log.lastIndex()
                        + " that lacks the committed entry " + index + " of term " + committed.termAt(index));
    }

    /**
     * Log matching (Raft §5.3): an index and a term name one entry. The hash covers everything before it, so equal
     * hashes mean equal prefixes.
     */
    public void appended(int node, long index, long term, Hash hash) {
        List<Known> here = entries.computeIfAbsent(index, first -> new ArrayList<>(1));
        Known known = here.stream().filter(k -> k.term == term).findFirst().orElse(null);
        if (known == null) {
            here.add(new Known(term, hash, node));
        }
        checks.require(
                known == null || known.hash.equals(hash),
                "log-matching",
                () -> "entry " + index + " of term " + term + ": " + known + ", but node " + node + " holds " + hash);
    }

    /** State machine safety (Raft §5.4.3): all replicas commit the same entry at an index. */
    public void committed(int node, long currentTerm, long index, long term, Hash hash) {
        Hash known = committed.hashAt(index);
        if (known == null) {
            committed.put(index, term, hash);
            lastCommittedIn.put(Math.max(currentTerm, term), index);
        }
        checks.require(
                known == null || known.equals(hash),
                "committed-forever",
                () -> "index " + index + " was committed as " + known + " of term " + committed.termAt(index)
                        + ", node " + node + " commits " + hash + " of term " + term);
    }

    /** The disk of {@code node} has synced an entry. It counts even if the disk is lost later. */
    public void synced(int node, long index, long term, Hash hash) {
        EntryTable ofVoter = synced.get(node);
        if (ofVoter != null) {
            ofVoter.put(index, term, hash);
        }
    }

    /**
     * An entry that is executed for the first time has been on the synced disks of a majority (Raft §5.3). This shows
     * an early commit at once; agreement alone shows it only if the right nodes lose power in the right order. The
     * first entry of an epoch is the configuration that every member starts from.
     */
    public void executed(int node, long index, Hash hash) {
        if (index <= executed) {
            return;
        }
        executed = index;
        int holders = 0;
        for (EntryTable disk : synced.values()) {
            holders += hash.equals(disk.hashAt(index)) ? 1 : 0;
        }
        int found = holders;
        checks.require(
                found >= FaultModel.CRASH.quorum(nodes),
                "committed-by-majority",
                () -> "node " + node + " executes entry " + index + ", which " + found + " of " + nodes
                        + " have synced");
    }

    /** The term never falls and a replica votes once per term, over all incarnations. */
    public void hardStateSynced(int node, HardState next) {
        hardStateFound(node, next);
        hardStates.put(node, next);
    }

    /** An incarnation starts with this state. */
    public void hardStateFound(int node, HardState next) {
        HardState before = hardStates.get(node);
        boolean sameTerm = before != null && next.term() == before.term();
        checks.require(
                before == null
                        || next.term() > before.term()
                        || (sameTerm && (before.vote() == 0 || next.vote() == before.vote())),
                "hard-state-monotone",
                () -> "node " + node + " has " + next + " after " + before);
    }

    /** The disk was lost. Only the protocol's recovery can replace the lost promises. */
    public void stateLost(int node) {
        hardStates.remove(node);
    }

    /** Whether messages of {@code kind} are promises. */
    public boolean isPromise(int kind) {
        return promises.concerns(kind);
    }

    /** As {@link PromiseRules#logsPrecedeCommitment}. */
    public boolean logsPrecedeCommitment() {
        return promises.logsPrecedeCommitment();
    }

    /** A promise leaves a node only when its synced disk supports it: a power cut now must not break it. */
    public void sent(int sender, Message message, DurableImage image) {
        String broken = promises.violation(sender, message, image);
        checks.require(broken == null, "promise-auditor", () -> "node " + sender + ": " + broken);
    }

    /**
     * A log starts after a snapshot. Both the start of the log and the snapshot are committed, neither goes back, and
     * the protocol accepts the proof in the same write (PBFT: signatures of a quorum).
     *
     * @param applied the last entry that {@code node} has executed
     */
    public void logStarts(int node, LogStart start, LogWrite write, boolean leads, long applied) {
        boolean replacing = write.tail() != null;
        LogTail snapshot = start.snapshot().id().position();
        String error = promises.unproved(start, write);
        checks.require(
                error == null,
                "snapshot-is-proved",
                () -> "node " + node + " uses a snapshot at " + snapshot.index() + ": " + error);
        root(node, snapshot.index(), start.snapshot().id().root().bytes());
        requireCommitted(node, snapshot);
        requireCommitted(node, start.boundary());
        checks.require(
                !replacing || (!leads && snapshot.index() > applied),
                "install-goes-forward",
                () -> "node " + node + (leads ? " leads and" : "") + " replaces its log, executed up to " + applied
                        + ", by a snapshot at " + snapshot.index());
        checks.require(
                replacing || snapshot.index() <= applied,
                "compacted-is-committed",
                () -> "node " + node + " marks a snapshot at " + snapshot.index() + ", executed up to " + applied);
        Long before = snapshots.put(node, snapshot.index());
        Long begun = boundaries.put(node, start.boundary().index());
        // The same snapshot is marked again only to free the entries that were kept for an absent voter.
        boolean frees = !replacing && start.boundary().index() > (begun == null ? 0 : begun);
        checks.require(
                before == null || snapshot.index() > before || (snapshot.index() == before && frees),
                "snapshots-go-forward",
                () -> "node " + node + " marks a snapshot at " + snapshot.index() + " after one at " + before);
    }

    private void requireCommitted(int node, LogTail position) {
        Hash known = committed.hashAt(position.index());
        checks.require(
                position.index() == 0 || position.hash().equals(known),
                "compacted-is-committed",
                () -> "node " + node + " uses a snapshot of " + position + ", committed there is " + known);
    }

    /** An incarnation starts with this snapshot, 0 for none. It may be an older one if the newest is damaged. */
    public void startedFrom(int node, long snapshotIndex) {
        snapshots.put(node, snapshotIndex);
        boundaries.remove(node);
    }

    /** At the indexes of {@code damaged}, the simulator itself has made the states differ. */
    ReplicationInvariants excusingRoots(LongPredicate damaged) {
        excused = damaged;
        return this;
    }

    /** Equal indexes have equal state roots. */
    public void root(int node, long index, Bytes root) {
        requireEqual(roots, node, index, root);
    }

    void reportedRoot(int node, long index, Bytes root) {
        requireEqual(index > boundaryIndex ? roots : openedRoots, node, index, root);
    }

    private void requireEqual(Map<Long, Bytes> others, int node, long index, Bytes root) {
        if (excused.test(index)) {
            return;
        }
        Bytes known = others.putIfAbsent(index, root);
        checks.require(
                known == null || known.equals(root),
                "equal-roots",
                () -> "at index " + index + " the root is " + known + ", on node " + node + " " + root);
    }

    /** Replicas that only crash never contradict themselves. */
    public void evidence(int by, int member, @Nullable String contradiction) {
        checks.require(false, "no-false-evidence", () -> "node " + by + ": node " + member + " " + contradiction);
    }

    /** A correct replica has left for {@code view}, or has entered it. */
    public void viewReached(long view) {
        views.add(view);
    }

    /** A correct replica has left {@code view} because its primary has had its turn. */
    public void turnEnded(long view) {
        turns.add(view);
    }

    /** How many of the views before {@code view} have not ended as planned. */
    public long unplannedBefore(long view) {
        return view - turns.headSet(view).size();
    }

    /** All faults have ended, and no correct replica is in a later view than {@code view}. */
    public void calmFrom(long view) {
        calmView = view;
        views.clear();
    }

    /**
     * New requests are served after the faults. At most f Byzantine primaries can lead one after another, so this takes
     * at most f+1 changes of the primary. A replica that returns after a state loss brings the group to a later view of
     * the same primary, which is no change.
     */
    public void servedAgain() {
        int changes = 0;
        long last = calmView;
        for (long view : views.tailSet(calmView + 1)) {
            changes += (view - last) % nodes == 0 ? 0 : 1;
            last = view;
        }
        int found = changes;
        int most = FaultModel.BYZANTINE.oneCorrect(nodes);
        checks.require(
                found <= most,
                "few-view-changes",
                () -> "it took " + found + " changes of the primary to serve again, more than " + most + ": from view "
                        + calmView + " to " + views);
    }

    /** A replica never casts a vote against a decision in its own log. {@code decided} is null while there is none. */
    public void votes(int node, long index, Hash digest, @Nullable Hash decided) {
        checks.require(
                decided == null || decided.equals(digest),
                "votes-follow-log",
                () -> "node " + node + " votes for " + digest + " at " + index + ", where its log has " + decided);
    }
}
