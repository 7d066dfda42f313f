package io.concordat.pbft;

import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.protocol.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects CHECKPOINTs until those of a quorum prove the state at an index. Only with the proof (P48), records are
 * deleted, and only those up to its index (P49). A replica whose own state differs from a proved one reports
 * that, so that the engine replaces the state (P50).
 */
final class Checkpoints {
    /** A replica that is far ahead can send proofs instead of its own CHECKPOINTs. */
    private static final int KEPT_PER_MEMBER = 4;
    /** Proofs wait until the snapshot of their index is written, which may take minutes. */
    private static final int MAX_PROVED = 4_096;

    private static final int MIN_PROVED = 16;
    /** A proof of four members takes about a seventh of this. */
    private static final int CACHE_BYTES_PER_PROOF = 8 << 10;

    private final PbftCore core;
    private final SlotExecution execution;
    private final SortedMap<Integer, TreeMap<Long, Checkpoint>> received = new TreeMap<>();
    private final TreeMap<Long, Hash> ownRoots = new TreeMap<>();
    private final TreeMap<Long, CheckpointCertificate> proved = new TreeMap<>();
    private @Nullable CheckpointCertificate stable;
    private long disprovedIndex;
    /** Own states whose CHECKPOINTs are not signed yet, by index. */
    private final TreeMap<Long, OwnState> unsigned = new TreeMap<>();

    private long confirmedIndex = Long.MAX_VALUE;
    private boolean withholds;
    private long trimmedIndex;
    /** Twice the checkpoints that passed during the slowest snapshot that has lost its proof. */
    private long proofsForASnapshot;
    /** The newest proof, if this replica has not compared it with its own state yet. */
    private @Nullable CheckpointCertificate ahead;

    private record OwnState(Hash chain, Hash root, long bytes) {}

    Checkpoints(PbftCore core, SlotExecution execution) {
        this.core = core;
        this.execution = execution;
    }

    @Nullable
    CheckpointCertificate stable() {
        return stable;
    }

    void restored(CheckpointCertificate certificate) {
        stable = certificate;
    }

    void restored(Checkpoint own) {
        add(own);
    }

    /** The CHECKPOINTs of this replica above {@code index}, to be sent again. */
    List<Checkpoint> ownAbove(long index) {
        return List.copyOf(receivedFrom(core.self).tailMap(index, false).values());
    }

    long stableIndex() {
        return core.slots.low();
    }

    /** The newest proof, even if this replica has not executed so far; null for the beginning of the log. */
    @Nullable
    CheckpointCertificate newest() {
        CheckpointCertificate known = ahead;
        return known == null || known.index() < stableIndex() ? stable : known;
    }

    long highestProved() {
        CheckpointCertificate known = newest();
        return known == null ? stableIndex() : known.index();
    }

    /** The state machine reports the root of its state at a checkpoint. */
    void ownRoot(long index, Hash root, long bytes) {
        Hash chain = execution.chainAt(index);
        if (index <= stableIndex() || chain == null) {
            return;
        }
        ownRoots.put(index, root);
        if (!withholds && !core.view.silent()) {
            unsigned.put(index, new OwnState(chain, root, bytes));
        }
        signDue();
        settle();
    }

    void stateConfirmedAt(long index) {
        confirmedIndex = index;
    }

    void withhold(boolean now) {
        withholds = now;
    }

    /**
     * Signs the own states, but not the last checkpoint of the window while no quorum has confirmed the state. If the
     * members signed different states there too, the window could never move, not even with corrected code. Usually the
     * window moves long before that checkpoint is reached, so nothing waits.
     */
    void signDue() {
        while (!unsigned.isEmpty()
                && unsigned.firstKey() <= Math.max(confirmedIndex, core.slots.high() - core.config.checkpointEvery())) {
            Map.Entry<Long, OwnState> due = unsigned.pollFirstEntry();
            sign(
                    due.getKey(),
                    due.getValue().chain(),
                    due.getValue().root(),
                    due.getValue().bytes());
        }
    }

    private void sign(long index, Hash chain, Hash root, long bytes) {
        Hash digest = CheckpointCertificate.digest(index, chain, root, bytes);
        if (!core.view.silent() && !core.guard.signedOtherCheckpoint(index, digest)) {
            Checkpoint own = new Checkpoint(core.sign(Phase.CHECKPOINT, 0, index, digest), chain, root, bytes);
            core.out.write(PbftRecords.checkpoint(own));
            core.out.sendAfterSync(own);
            add(own);
        }
        settle();
    }

    void received(int sender, Checkpoint message) {
        if (core.drops(sender, validate(message, sender, core.quorums, core.config))
                || message.index() <= highestProved()) {
            return;
        }
        Checkpoint before = receivedFrom(sender).get(message.index());
        if (before != null && before.statement().contradicts(message.statement())) {
            core.evidence(before.statement(), message.statement());
            return;
        }
        add(message);
        settle();
    }

    private TreeMap<Long, Checkpoint> receivedFrom(int member) {
        return received.computeIfAbsent(member, m -> new TreeMap<>());
    }

    private void add(Checkpoint checkpoint) {
        TreeMap<Long, Checkpoint> theirs = receivedFrom(checkpoint.statement().signer());
        theirs.putIfAbsent(checkpoint.index(), checkpoint);
        if (theirs.size() > KEPT_PER_MEMBER) {
            theirs.pollFirstEntry();
        }
        prove(checkpoint);
    }

    private void prove(Checkpoint like) {
        List<Statement> same = new ArrayList<>();
        for (TreeMap<Long, Checkpoint> theirs : received.values()) {
            Checkpoint one = theirs.get(like.index());
            if (one != null && one.statement().digest().equals(like.statement().digest())) {
                same.add(one.statement());
            }
        }
        if (same.size() >= core.quorums.quorum()) {
            storeProof(new CheckpointCertificate(
                    like.index(), like.chain(), like.root(), like.bytes(), same.subList(0, core.quorums.quorum())));
        }
    }

    void received(int sender, Stable message) {
        if (!core.drops(sender, Certificates.validate(message.certificate(), core.quorums))) {
            verified(message.certificate());
        }
    }

    /** Stores a proof whose signatures were verified. */
    void verified(CheckpointCertificate certificate) {
        storeProof(certificate);
        settle();
    }

    private void storeProof(CheckpointCertificate certificate) {
        proved.put(certificate.index(), certificate);
        if (proved.size() > MAX_PROVED) {
            proved.pollFirstEntry();
        }
        if (certificate.index() > highestProved()) {
            ahead = certificate;
        }
    }

    /** The proof of the state at {@code index}; null if it is unknown or was dropped. */
    @Nullable
    CheckpointCertificate proofAt(long index) {
        return proved.get(index);
    }

    /** Drops proofs of passed checkpoints beyond the group's part of the heap. */
    void trimProofs() {
        long most = Math.max(Math.max(MIN_PROVED, proofsForASnapshot), core.cacheBytes / CACHE_BYTES_PER_PROOF);
        while (proved.size() > most && proved.firstKey() < stableIndex()) {
            trimmedIndex = Math.max(trimmedIndex, proved.pollFirstEntry().getKey());
        }
    }

    /** If this snapshot has outlasted its proof, the next one must not, or the log would never be shortened. */
    void snapshotWritten(long index) {
        if (index <= trimmedIndex) {
            long passed = (highestProved() - index) / core.config.checkpointEvery();
            proofsForASnapshot = Math.max(proofsForASnapshot, 2 * passed);
        }
    }

    /** A snapshot at {@code index} is marked, so earlier proofs are no longer needed. */
    void dropProofs(long index) {
        proved.headMap(index, true).clear();
    }

    /** A snapshot with the state that {@code certificate} proves was installed. */
    void installed(CheckpointCertificate certificate) {
        if (ahead != null && ahead.index() <= certificate.index()) {
            ahead = null;
        }
        adopt(certificate);
    }

    /** Makes a proved checkpoint stable once this replica has executed up to it and has compared its state. */
    void settle() {
        CheckpointCertificate newest = ahead;
        if (newest == null || contradictsLog(newest) || ownRoots.isEmpty()) {
            return;
        }
        // Under a steady load, a replica that lags never reaches the newest proof. Its window must move all the same.
        Map.Entry<Long, CheckpointCertificate> reached = proved.floorEntry(ownRoots.lastKey());
        CheckpointCertificate next =
                reached == null || ownRoots.containsKey(newest.index()) ? newest : reached.getValue();
        // The own root is compared before anything is deleted. The state machine may not have reported it yet.
        Hash root = ownRoots.get(next.index());
        if (root == null || contradictsLog(next)) {
            return;
        }
        if (!root.equals(next.root())) {
            // The log is the proved one, so this replica can go on voting.
            disproved(next.index());
        }
        ahead = next.index() < newest.index() ? newest : null;
        adopt(next);
    }

    /** Stops this replica if it has executed another log than the proved one. */
    private boolean contradictsLog(CheckpointCertificate proof) {
        Hash chain = execution.chainAt(proof.index());
        if (chain == null || chain.equals(proof.chain())) {
            return false;
        }
        core.out.add(new Effect.Fatal("the log up to " + proof.index() + " differs from what a quorum has signed"));
        return true;
    }

    /** Whether a quorum can still sign one state at {@code index}. No member signs twice. */
    boolean provable(long index) {
        List<Hash> signed = received.values().stream()
                .flatMap(theirs -> Stream.ofNullable(theirs.get(index)))
                .map(one -> one.statement().digest())
                .toList();
        int mostEqual = signed.stream()
                .mapToInt(digest -> Collections.frequency(signed, digest))
                .max()
                .orElse(0);
        return mostEqual + core.quorums.size() - signed.size() >= core.quorums.quorum();
    }

    /** The own state at {@code index} was not the one that a quorum has signed. */
    void disproved(long index) {
        disprovedIndex = Math.max(disprovedIndex, index);
    }

    long disprovedIndex() {
        return disprovedIndex;
    }

    private void adopt(CheckpointCertificate next) {
        stable = next;
        core.out.write(PbftRecords.stable(next));
        core.out.write(PbftRecords.deleteSlots(stableIndex() + 1, next.index()));
        core.slots.raise(next.index());
        core.guard.close(next.index());
        execution.dropChains(next.index());
        trimProofs();
        ownRoots.headMap(next.index(), true).clear();
        unsigned.headMap(next.index(), true).clear();
        received.values().forEach(m -> m.headMap(next.index(), true).clear());
    }

    /** Why a CHECKPOINT does not count, or null. */
    static @Nullable String validate(Checkpoint message, int sender, Quorums quorums, PbftConfig config) {
        Statement statement = message.statement();
        if (statement.phase() != Phase.CHECKPOINT || statement.view() != 0) {
            return "not a CHECKPOINT";
        }
        if (statement.signer() != sender) {
            return "it is not sent by its signer";
        }
        if (!quorums.contains(statement.signer())) {
            return "its signer is not a member";
        }
        return statement.index() % config.checkpointEvery() == 0
                ? null
                : "slot " + statement.index() + " has no checkpoint";
    }
}
