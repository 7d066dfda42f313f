package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.ProtocolStart.TermRun;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.raft.RaftLog.TermIndex;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.InstallSnapshot;
import io.concordat.raft.RaftMessage.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which entries a snapshot replaces (paper §7), and what lagging followers get: R67, R68, R70. */
class CompactionRulesTest {
    private static final Settings SHORT = Settings.of(Map.of("snapshot.trailing-log", "1"));

    /** Node 3 is isolated while the others commit and compact. */
    private static TestCluster leftBehind(int batches) {
        TestCluster c = new TestCluster(3, 1);
        c.settings = SHORT;
        c.replicas.values().forEach(r -> r.start(new Recovery.Intact()));
        c.elect(1);
        c.isolate(3);
        for (int i = 0; i < batches; i++) {
            c.propose(1);
            c.run(1);
            if (i % 5 == 4) {
                c.at(1).takeSnapshot();
                c.at(2).takeSnapshot();
            }
        }
        c.run(5);
        return c;
    }

    @Test
    void aFollowerThatWasAwayGetsASnapshotAndThenTheEntriesAfterIt() {
        TestCluster c = leftBehind(23);
        assertThat(c.at(1).disk.boundary().index()).isGreaterThan(10);
        c.heal();
        c.run(60);
        TestReplica returned = c.at(3);
        assertThat(returned.installed).isEqualTo(1);
        assertThat(returned.commit()).isEqualTo(c.at(1).last());
        assertThat(executed(c, 3)).isEqualTo(executed(c, 1));
        assertThat(c.at(1).term()).isEqualTo(c.leader().orElseThrow().term());
    }

    @Test
    void aLeaderStaysAwakeWhileAFollowerFetchesASnapshot() {
        TestCluster c = leftBehind(23);
        c.run(120);
        assertThat(c.at(1).protocol().quiescentState()).isNotEmpty();
        c.at(3).autoFetch = false;

        c.heal();
        c.run(30);

        assertThat(c.at(1).protocol().quiescentState()).isEmpty();
    }

    @Test
    void R67_theLogStaysForAFollowerThatIsFetching() {
        TestCluster c = leftBehind(23);
        c.settings = Settings.NONE;
        TestReplica away = c.at(3);
        away.autoFetch = false;
        c.heal();
        c.run(30);
        InstallSnapshot offered = ((InstallSnapshot) sent(c.at(1), InstallSnapshot.class));
        for (int i = 0; i < 20; i++) {
            c.propose(1);
            c.run(2);
            c.at(1).takeSnapshot();
        }
        SnapshotMark mark = offered.mark();
        // This group keeps one byte of trailing log, so that the bound applies; see LogStart.Retention.
        assertThat(c.at(1).disk.boundary().index()).isGreaterThanOrEqualTo(mark.index());
        away.autoFetch = true;
        c.run(60);
        assertThat(executed(c, 3)).isEqualTo(executed(c, 1));
        assertThat(away.installed).isLessThanOrEqualTo(2);
    }

    private static List<Hash> executed(TestCluster c, int node) {
        return c.at(node).applied.stream().map(LogEntry::hash).toList();
    }

    private static RaftMessage sent(TestReplica by, Class<? extends RaftMessage> kind) {
        return by.trace.stream()
                .filter(e -> e instanceof Effect.Send s && kind.isInstance(s.message()))
                .map(e -> (RaftMessage) ((Effect.Send) e).message())
                .reduce((a, b) -> b)
                .orElseThrow();
    }

    @Test
    void R67_entriesThatAFollowerInContactNeedsAreKept() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        for (int next = 3; next <= 6; next++) {
            b.cluster.propose(1);
            b.acknowledge(2, next);
            b.replica.takeSnapshot();
        }
        assertThat(b.replica.disk.boundary().index()).isLessThanOrEqualTo(2);
        b.acknowledge(3, 6);
        b.cluster.propose(1);
        b.acknowledge(2, 7);
        b.replica.takeSnapshot();
        assertThat(b.replica.disk.boundary().index()).isGreaterThan(2);
    }

    @Test
    void R67_theLogKeptForFollowersIsBounded() {
        LogStart.Retention retention = new LogStart.Retention(1_000);
        List<LogTail> boundaries = new ArrayList<>();
        LogTail boundary = LogTail.EMPTY;
        for (int i = 1; i <= 20; i++) {
            retention.marked(new LogTail(1, 10L * i, Hash.ZERO), 100L * i);
            boundary = retention.choose(boundary, 45, 100L * i);
            boundaries.add(boundary);
        }
        assertThat(boundaries.get(0).index()).isZero();
        assertThat(boundaries.get(7).index()).isEqualTo(40);
        assertThat(boundaries.get(13).index()).as("needed, within the bound").isEqualTo(40);
        assertThat(boundaries.get(19).index()).as("beyond the bound").isEqualTo(100);
    }

    @Test
    void aDurableStoreRaisesTheBoundToItsSize() {
        assertThat(boundaryAfterTwentyMebibytesOfLog(31L << 20, 1)).isEqualTo(1);
        assertThat(boundaryAfterTwentyMebibytesOfLog(11L << 20, 1)).isEqualTo(9);
    }

    @Test
    void aStateInTheHeapRaisesTheBoundOnlyIfItIsLarge() {
        assertThat(boundaryAfterTwentyMebibytesOfLog(31L << 20, 31)).isEqualTo(1);
        assertThat(boundaryAfterTwentyMebibytesOfLog(11L << 20, 11)).isEqualTo(19);
    }

    /** A follower fetches the first of twenty snapshots. */
    private static long boundaryAfterTwentyMebibytesOfLog(long snapshotBytes, int chunks) {
        Membership members = leftBehind(10).at(1).takeSnapshot().membership();
        LogStart.Retention retention = new LogStart.Retention(1_000);
        LogTail boundary = LogTail.EMPTY;
        for (long i = 1; i <= 20; i++) {
            SnapshotId id = new SnapshotId(i, 1, Hash.ZERO, Hash.ZERO, Hash.ZERO, snapshotBytes, chunks);
            retention.marked(new SnapshotMark(id, members, 0), i << 20);
            boundary = retention.choose(boundary, 1, i << 20);
        }
        return boundary.index();
    }

    @Test
    void theLogAfterTheSecondNewestSnapshotIsKept() {
        LogStart.Retention retention = new LogStart.Retention(0);
        retention.marked(new LogTail(1, 10, Hash.ZERO), 100);
        assertThat(retention.choose(LogTail.EMPTY, Long.MAX_VALUE, 100)).isEqualTo(LogTail.EMPTY);
        retention.marked(new LogTail(1, 20, Hash.ZERO), 200);
        assertThat(retention.choose(LogTail.EMPTY, Long.MAX_VALUE, 200).index()).isEqualTo(10);
    }

    @Test
    void R68_anIdleLeaderOffersItsSnapshot() {
        TestCluster c = leftBehind(20);
        c.at(3).crash();
        c.at(3).disk.wipe();
        c.at(3).snapshots.clear();
        c.at(1).takeSnapshot();
        c.heal();
        c.restart(3, new Recovery.StateLoss("no valid slot"));
        c.run(150);
        assertThat(executed(c, 3)).isEqualTo(executed(c, 1));
        assertThat(c.at(3).recovery()).isEmpty();
    }

    @Test
    void R70_compactionIsOneWriteThatKeepsTheEndOfTheLog() {
        TestCluster c = leftBehind(10);
        List<Effect.Write> writes = c.at(1).trace.stream()
                .filter(Effect.Write.class::isInstance)
                .map(Effect.Write.class::cast)
                .filter(w -> w.write().ops().stream().anyMatch(RecordOp.Delete.class::isInstance))
                .toList();
        assertThat(writes).singleElement().satisfies(w -> {
            assertThat(w.write().tail()).isNull();
            assertThat(w.write().ops()).hasSize(2);
            assertThat(w.write().ops().get(0)).isInstanceOf(RecordOp.Put.class);
        });
    }

    @Test
    void R34_termsBeforeTheBoundaryAreUnknown() {
        TermIndex terms = new TermIndex(LogTail.EMPTY, 6, List.of(new TermRun(1, 1), new TermRun(3, 2)));
        terms.compact(new LogTail(2, 4, Hash.ZERO));
        assertThat(terms.at(3)).isEqualTo(TermIndex.UNKNOWN);
        assertThat(terms.at(0)).isEqualTo(TermIndex.UNKNOWN);
        assertThat(terms.at(4)).isEqualTo(2);
        assertThat(terms.at(5)).isEqualTo(2);
        assertThat(terms.lastWithTermAtMost(6, 2)).isEqualTo(6);
        assertThat(terms.lastWithTermAtMost(6, 1))
                .as("they differ at the boundary")
                .isEqualTo(3);
        assertThat(terms.lastWithTermAtMost(2, 2)).isEqualTo(2);
        terms.append(7, 5);
        assertThat(terms.lastWithTermAtMost(7, 4)).isEqualTo(6);
        terms.compact(new LogTail(5, 7, Hash.ZERO));
        assertThat(terms.at(7)).isEqualTo(5);
        terms.append(8, 5);
        assertThat(terms.at(8)).isEqualTo(5);
    }

    @Test
    void aFollowerAnswersWithItsBoundaryWhenEarlierEntriesArrive() {
        TestCluster c = leftBehind(20);
        LogTail boundary = c.at(2).disk.boundary();
        c.at(2).step(new Event.Received(1, Bench.append(c.at(2).term(), Bench.chain(1), 1, 2, 0)));
        AppendReply reply = (AppendReply) sent(c.at(2), AppendReply.class);
        assertThat(reply.verdict()).isEqualTo(Verdict.ACCEPTED);
        assertThat(reply.index()).isEqualTo(boundary.index());
    }

    @Test
    void anOperatorGetsTheResultOfASnapshotRequest() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(2).step(new Event.AdminRequested(7, new AdminRequest.TakeSnapshot()));
        assertThat(c.at(2).admin.get(7L))
                .isEqualTo("done: "
                        + new io.concordat.protocol.AdminRequest.Outcome.SnapshotTaken(
                                c.at(2).commit()));
        assertThat(c.at(2).disk.snapshot()).isNotNull();
        c.at(2).step(new Event.AdminRequested(8, new AdminRequest.TakeSnapshot()));
        assertThat(c.at(2).admin.get(8L)).startsWith("done: ");
    }

    @Test
    void aLeaderWithACompactedLogServesLaggingFollowers() {
        TestCluster c = leftBehind(20);
        c.heal();
        c.restart(1, new Recovery.Intact());
        c.restart(2, new Recovery.Intact());
        c.run(300);
        assertThat(c.leader()).isPresent();
        assertThat(executed(c, 3)).isEqualTo(executed(c, 1)).isEqualTo(executed(c, 2));
    }
}
