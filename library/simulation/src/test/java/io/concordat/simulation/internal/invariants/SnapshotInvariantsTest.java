package io.concordat.simulation.internal.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.SimulationResult.Violation;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** P48, P51: which entries a log may drop, and which snapshots may replace them. */
class SnapshotInvariantsTest {
    private static final Hash OTHER = Hash.of(Bytes.utf8("never committed"));
    private static final Hash ROOT = Hash.of(Bytes.utf8("root"));
    private static final Membership MEMBERS = new Membership(
            0,
            IntStream.rangeClosed(1, 4)
                    .mapToObj(n -> new Member(n, Bytes.wrap(new byte[32])))
                    .toList(),
            List.of());

    private final Checks checks = new Checks(() -> 0);

    /** Ten entries of term 1 are committed. */
    private ReplicationInvariants historyOfTen(ProtocolFactory protocol) {
        ReplicationInvariants replication = new ReplicationInvariants(checks, 4, protocol.promises());
        for (long index = 1; index <= 10; index++) {
            replication.committed(1, 1, index, 1, entry(index));
        }
        return replication;
    }

    private final ReplicationInvariants replication = historyOfTen(new RaftFactory());

    private static Hash entry(long index) {
        return Hash.of(Bytes.utf8("entry " + index));
    }

    private static LogTail position(long index) {
        return new LogTail(1, index, entry(index));
    }

    private static LogStart start(LogTail boundary, LogTail snapshot, Hash root) {
        SnapshotId id = new SnapshotId(snapshot.index(), snapshot.term(), snapshot.hash(), root, OTHER, 1, 1);
        return new LogStart(boundary, MEMBERS, 0, new SnapshotMark(id, MEMBERS, 0));
    }

    private static LogWrite write(LogStart start, @Nullable LogTail tail) {
        return new LogWrite(1, List.of(start.toRecord()), null, tail);
    }

    private void marks(LogTail boundary, LogTail snapshot, long executed) {
        LogStart start = start(boundary, snapshot, ROOT);
        replication.logStarts(1, start, write(start, null), true, executed);
    }

    private void installs(LogTail snapshot, boolean leads, long executed) {
        LogStart start = start(snapshot, snapshot, ROOT);
        replication.logStarts(1, start, write(start, snapshot), leads, executed);
    }

    private void broken(String invariant) {
        assertThat(checks.violations()).extracting(Violation::invariant).containsExactly(invariant);
    }

    @Test
    void snapshotsOfTheCommittedHistoryReplaceEntries() {
        marks(LogTail.EMPTY, position(4), 5);
        marks(position(3), position(6), 6);
        installs(position(9), false, 6);
        replication.startedFrom(1, 6);
        installs(position(9), false, 8);
        assertThat(checks.violations()).isEmpty();
        assertThat(checks.count()).isPositive();
    }

    @Test
    void aSnapshotOfAnotherHistory() {
        marks(LogTail.EMPTY, new LogTail(1, 4, OTHER), 4);
        broken("compacted-is-committed");
    }

    @Test
    void aSnapshotOfAnUncommittedEntry() {
        marks(position(10), position(11), 11);
        broken("compacted-is-committed");
    }

    @Test
    void aLogThatStartsInAnotherHistory() {
        marks(new LogTail(1, 3, OTHER), position(4), 4);
        broken("compacted-is-committed");
    }

    @Test
    void aSnapshotOfAnEntryThatWasNotExecuted() {
        marks(LogTail.EMPTY, position(6), 5);
        broken("compacted-is-committed");
    }

    @Test
    void aLeaderThatReplacesItsLog() {
        installs(position(9), true, 6);
        broken("install-goes-forward");
    }

    @Test
    void anInstalledSnapshotOlderThanTheState() {
        installs(position(6), false, 6);
        broken("install-goes-forward");
    }

    @Test
    void aMarkThatGoesBack() {
        marks(LogTail.EMPTY, position(6), 8);
        marks(LogTail.EMPTY, position(4), 8);
        broken("snapshots-go-forward");
    }

    @Test
    void aPbftSnapshotWithoutTheSignaturesOfAQuorum() {
        LogStart start = start(position(4), position(4), ROOT);
        historyOfTen(new PbftFactory()).logStarts(1, start, write(start, null), false, 4);
        broken("snapshot-is-proved");
    }

    @Test
    void snapshotsOfDifferentStatesAtOneIndex() {
        for (int node = 1; node <= 2; node++) {
            LogStart start = start(position(4), position(4), node == 1 ? ROOT : OTHER);
            replication.logStarts(node, start, write(start, null), false, 4);
        }
        broken("equal-roots");
    }
}
