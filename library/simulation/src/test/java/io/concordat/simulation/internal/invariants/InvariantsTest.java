package io.concordat.simulation.internal.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.crypto.Signer;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules.DurableImage;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.invariants.DiskImage.EntryTable;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every invariant accepts a correct history and reports a wrong one. */
class InvariantsTest {
    private static final Bytes SESSION = Bytes.utf8("session-sixteen!");
    private static final Hash A = Hash.of(Bytes.utf8("a"));
    private static final Hash B = Hash.of(Bytes.utf8("b"));
    private static final CommandPosition FIRST = new CommandPosition(5, 0);
    private static final Signer CLIENT = Signatures.HASHES.signer(8);
    private static final ClientKeys KEYS = new ClientKeys(Signatures.HASHES.verifier(), Set.of(CLIENT.publicKey()));
    private static final long SECOND = 1_000_000_000;

    private final Checks checks = new Checks(() -> 0);
    private long now;
    private final ReplicationInvariants replication = new ReplicationInvariants(
            checks, 3, (sender, message, image) -> image.hardState().term() < message.term() ? "not stored" : null);
    private final ExecutionInvariants execution = new ExecutionInvariants(checks, () -> now, new Echo());
    private final ClientInvariants clients = new ClientInvariants(checks, new Echo());

    private void kept() {
        assertThat(checks.violations()).isEmpty();
        assertThat(checks.count()).isPositive();
    }

    private void broken(String invariant) {
        assertThat(checks.violations()).extracting(Violation::invariant).containsExactly(invariant);
    }

    @Test
    void twoLeadersInOneTerm() {
        replication.leads(1, 4);
        replication.leads(1, 4);
        replication.leads(2, 5);
        kept();
        replication.leads(2, 4);
        broken("one-leader-per-term");
    }

    @Test
    void aVoteAgainstTheOwnLog() {
        replication.votes(1, 7, A, null);
        replication.votes(1, 7, A, A);
        kept();
        replication.votes(1, 7, B, A);
        broken("votes-follow-log");
    }

    @Test
    void aClusterTimeThatFallsBehind() {
        execution.advanced(9 * SECOND + SECOND / 2, 10 * SECOND);
        kept();
        execution.advanced(8 * SECOND, 10 * SECOND);
        broken("cluster-time-advances");
    }

    @Test
    void aSessionThatARepeatedRequestKeepsAlive() {
        Bundle renewal =
                Bundle.keepAlive(new Bundle.Identity(SESSION, 0, SESSION, CLIENT.publicKey()), 1, 0, 0, CLIENT::sign);
        clients.agreed(SECOND, List.of(renewal));
        clients.orphaned(SESSION, 2 * SECOND);
        clients.agreed(2 * SECOND, List.of(renewal));
        clients.executes(Bytes.utf8("another"), 2 * SECOND);
        kept();
        clients.executes(Bytes.utf8("another"), 4 * SECOND);
        broken("dead-sessions-end");
    }

    @Test
    void aBatchAboveTheLimit() {
        Batch batch = Batch.of(1, 0, 0, List.of());
        execution.fits(batch, batch.size());
        kept();
        execution.fits(batch, batch.size() - 1);
        broken("batch-within-limit");
    }

    @Test
    void aReadThatGivesUpEarly() {
        clients.readEnded(new Outcome.Unknown("no answer"), SECOND, SECOND);
        kept();
        clients.readEnded(new Outcome.Unknown("no answer"), SECOND / 2, SECOND);
        broken("read-waits-for-answer");
    }

    @Test
    void aLeaseThatBecomesValidAgainWhileAnotherOwnerHoldsTheLock() {
        LockHolders locks = new LockHolders(checks);
        locks.acquired(new LockHolders.Hold("x", "ann", false, 1, () -> now > 0));
        locks.acquired(new LockHolders.Hold("x", "ben", true, 2, () -> true));
        locks.acquired(new LockHolders.Hold("y", "ann", false, 3, () -> true));
        kept();
        now++;
        locks.check();
        broken("one-lock-holder");
    }

    @Test
    void evidenceAgainstACorrectMember() {
        replication.evidence(1, 2, "sends another content of entry 3 of term 1");
        broken("no-false-evidence");
    }

    @Test
    void aTermThatFalls() {
        replication.hardStateSynced(1, new HardState(3, 0));
        replication.hardStateSynced(1, new HardState(3, 2));
        replication.hardStateFound(1, new HardState(3, 2));
        kept();
        replication.hardStateFound(1, new HardState(2, 2));
        broken("hard-state-monotone");
    }

    @Test
    void twoVotesInOneTerm() {
        replication.hardStateSynced(1, new HardState(3, 2));
        replication.hardStateSynced(1, new HardState(4, 1));
        replication.stateLost(1);
        replication.hardStateSynced(1, new HardState(4, 2));
        kept();
        replication.hardStateSynced(1, new HardState(4, 3));
        broken("hard-state-monotone");
    }

    @Test
    void oneIndexAndTermWithTwoEntries() {
        replication.appended(1, 7, 2, A);
        replication.appended(2, 7, 2, A);
        replication.appended(2, 7, 3, B);
        kept();
        replication.appended(3, 7, 2, B);
        broken("log-matching");
    }

    @Test
    void twoEntriesCommittedAtOneIndex() {
        replication.committed(1, 1, 1, 1, A);
        replication.committed(2, 1, 1, 1, A);
        kept();
        replication.committed(3, 2, 1, 2, B);
        broken("committed-forever");
    }

    @Test
    void aCommitThatOnlyAMinorityHasSynced() {
        replication.executed(1, 1, A);
        replication.synced(1, 2, 1, A);
        replication.synced(3, 2, 1, A);
        replication.executed(1, 2, A);
        replication.synced(3, 2, 1, B);
        replication.executed(3, 2, A);
        kept();
        replication.synced(1, 3, 1, A);
        replication.synced(2, 3, 2, B);
        replication.executed(1, 3, A);
        broken("committed-by-majority");
    }

    @Test
    void aLeaderWithoutACommittedEntry() {
        replication.committed(1, 1, 1, 1, A);
        EntryTable log = new EntryTable();
        replication.elected(2, 1, log);
        log.put(1, 1, A);
        replication.elected(2, 2, log);
        kept();
        log.put(1, 1, B);
        replication.elected(3, 3, log);
        broken("leader-completeness");
    }

    @Test
    void aLeaderElectedByLateVotesMayLackWhatALaterTermHasCommitted() {
        replication.committed(1, 3, 1, 1, A);
        replication.elected(2, 2, new EntryTable());
        kept();
        replication.elected(2, 4, new EntryTable());
        broken("leader-completeness");
    }

    @Test
    void aLeaderThatTruncatesItsOwnLog() {
        replication.removed(1, false, 3, 9);
        replication.removed(1, true, 10, 9);
        kept();
        replication.removed(1, true, 9, 9);
        broken("leader-append-only");
    }

    @Test
    void aPromiseThatTheDiskDoesNotSupport() {
        replication.sent(1, new Vote(3), new Image(new HardState(3, 1)));
        kept();
        replication.sent(1, new Vote(4), new Image(new HardState(3, 1)));
        broken("promise-auditor");
    }

    @Test
    void rootsThatDiffer() {
        replication.root(1, 5, A.bytes());
        replication.root(2, 5, A.bytes());
        replication.root(2, 6, B.bytes());
        kept();
        replication.root(3, 5, B.bytes());
        broken("equal-roots");
    }

    @Test
    void moreViewChangesThanByzantinePrimariesExplain() {
        ReplicationInvariants four = new ReplicationInvariants(checks, 4, (sender, message, image) -> null);
        four.viewReached(6);
        four.calmFrom(7);
        four.viewReached(8);
        four.viewReached(9);
        four.viewReached(13); // A replica has returned after a state loss, and the primary is the same.
        four.servedAgain();
        kept();
        four.viewReached(14);
        four.servedAgain();
        broken("few-view-changes");
    }

    @Test
    void anEntryExecutedTwice() {
        execution.startedFrom(1, 0);
        execution.executes(1, 1);
        execution.executes(1, 2);
        execution.startedFrom(1, 0);
        execution.executes(1, 1);
        kept();
        execution.executes(1, 1);
        broken("applied-in-order");
    }

    @Test
    void anEntryExecutedThatTheDiskDoesNotHold() {
        execution.durable(1, 1, A, A);
        kept();
        execution.durable(1, 1, A, null);
        broken("applied-is-durable");
    }

    @Test
    void aBundleThatNoClientHasSigned() {
        Signer other = Signatures.HASHES.signer(9);
        execution.signed(1, 2, bundle(CLIENT, CLIENT), KEYS);
        kept();
        execution.signed(1, 2, bundle(CLIENT, other), KEYS);
        execution.signed(1, 3, bundle(other, other), KEYS);
        assertThat(checks.violations())
                .extracting(Violation::invariant)
                .containsExactly("signed-by-client", "signed-by-client");
    }

    private static Bundle bundle(Signer named, Signer signing) {
        Bytes sixteen = Bytes.wrap(new byte[16]);
        return Bundle.close(new Bundle.Identity(sixteen, 0, sixteen, named.publicKey()), signing::sign);
    }

    @Test
    void clusterTimeThatRunsAheadByMoreThanOneSurplus() {
        for (int index = 2; index <= 4; index++) {
            now += SECOND;
            execution.stored(index, true);
            execution.paced(index, now + (index - 2) * SECOND / 5);
        }
        kept();
        execution.stored(5, true);
        execution.paced(5, now + SECOND);
        broken("cluster-time-pace");
    }

    /** PBFT fills the gaps of a view change with batches that have no time. */
    @Test
    void clusterTimeIsNotComparedWithBatchesThatFillGaps() {
        now = SECOND;
        for (int index = 2; index <= 4; index++) {
            execution.stored(index, true);
            execution.paced(index, index == 3 ? 0 : 10 * SECOND);
        }
        kept();
    }

    @Test
    void aCommandExecutedTwiceBySession() {
        execution.opened(1, 0);
        execution.sessionCommand(1, SESSION, 1, 10);
        execution.sessionCommand(1, SESSION, 2, 10);
        execution.opened(1, 0);
        execution.sessionCommand(1, SESSION, 1, 10);
        kept();
        execution.sessionCommand(1, SESSION, 1, 10);
        broken("exactly-once");
    }

    @Test
    void aCommandExecutedElsewhereOnAnotherReplica() {
        execution.sessionCommand(1, SESSION, 1, 10);
        execution.sessionCommand(2, SESSION, 1, 11);
        broken("exactly-once");
    }

    @Test
    void replicasWithDifferentResults() {
        execution.result(1, FIRST, SESSION, 9, Bytes.utf8("x"));
        execution.result(2, FIRST, SESSION, 9, Bytes.utf8("x"));
        kept();
        execution.result(3, FIRST, SESSION, 9, Bytes.utf8("y"));
        broken("equal-execution");
    }

    @Test
    void replicasWithDifferentTimes() {
        execution.result(1, FIRST, SESSION, 9, Bytes.utf8("x"));
        execution.result(2, FIRST, SESSION, 8, Bytes.utf8("x"));
        broken("equal-execution");
    }

    @Test
    void clusterTimeThatGoesBack() {
        execution.clusterTime(1, 10);
        execution.expires(1, 10, 10);
        kept();
        execution.clusterTime(1, 9);
        broken("cluster-time-monotone");
    }

    @Test
    void aTimerThatFiresEarly() {
        execution.expires(1, 10, 11);
        broken("timers-not-early");
    }

    @Test
    void aSubmissionThatRunsUnderTwoNumbers() {
        clients.ran(77, FIRST);
        clients.ran(77, FIRST);
        kept();
        clients.ran(77, new CommandPosition(6, 0));
        broken("submitted-once-runs-once");
    }

    @Test
    void aRefusedCommandThatRuns() {
        clients.refused(77);
        kept();
        clients.ran(77, FIRST);
        broken("refused-never-runs");
    }

    @Test
    void aSmallClientThatWaits() {
        clients.served("a", new Outcome.Reply(Bytes.EMPTY), 1_000_000);
        kept();
        clients.served("b", new Outcome.Reply(Bytes.EMPTY), 300_000_000);
        broken("small-client-served");
    }

    @Test
    void aSmallClientThatIsRefused() {
        clients.served("c", new Outcome.Refused("BUSY", ""), 1_000_000);
        broken("small-client-served");
    }

    @Test
    void aStaleRead() {
        long before = clients.begins();
        clients.answered(() -> "write", before, FIRST.order(), false);
        clients.answered(() -> "concurrent read", before, CommandPosition.afterBatch(4), true);
        clients.answered(() -> "later read", clients.begins(), CommandPosition.afterBatch(5), true);
        kept();
        clients.answered(() -> "stale read", clients.begins(), CommandPosition.afterBatch(4), true);
        broken("real-time-order");
    }

    @Test
    void aWriteThatTakesPlaceBeforeItBegins() {
        clients.answered(() -> "read", clients.begins(), CommandPosition.afterBatch(5), true);
        clients.answered(() -> "write", clients.begins(), new CommandPosition(5, 3).order(), false);
        broken("real-time-order");
    }

    @Test
    void anEventDeliveredTwice() {
        clients.emitted(1, SESSION, A.bytes(), 0);
        clients.emitted(1, SESSION, B.bytes(), 0);
        clients.emitted(2, SESSION, A.bytes(), 0);
        clients.delivered(SESSION, 1, A.bytes());
        clients.delivered(SESSION, 2, B.bytes());
        kept();
        clients.delivered(SESSION, 2, B.bytes());
        broken("events-in-order");
    }

    @Test
    void anEventThatNoReplicaEmitted() {
        clients.delivered(SESSION, 1, A.bytes());
        broken("events-in-order");
    }

    @Test
    void aReplyThatAReplayDoesNotGive() {
        clients.replied(FIRST, null, "", Bytes.utf8("x"), Bytes.utf8("x"));
        clients.read(5, Bytes.utf8("q"), Bytes.utf8("q"));
        kept();
        clients.replied(new CommandPosition(6, 0), null, "", Bytes.utf8("x"), Bytes.utf8("y"));
        broken("reply-equals-replay");
    }

    @Test
    void aReadThatAReplayDoesNotGive() {
        clients.read(1, Bytes.utf8("q"), Bytes.utf8("other"));
        broken("read-equals-replay");
    }

    /** Every command and every query is its own result. */
    private static final class Echo implements Workload.Model {
        @Override
        public Bytes reply(long position, Bytes command, Bytes replied) {
            return command;
        }

        @Override
        public Bytes answer(long position, Bytes query, Bytes answered) {
            return query;
        }
    }

    private record Vote(long term) implements Message {
        @Override
        public int kind() {
            return 1;
        }

        @Override
        public long index() {
            return 0;
        }

        @Override
        public Lane lane() {
            return Lane.CONTROL;
        }

        @Override
        public boolean signed() {
            return true;
        }

        @Override
        public Bytes body() {
            return Bytes.EMPTY;
        }
    }

    private record Image(HardState hardState) implements DurableImage {
        @Override
        public LogTail tail() {
            return LogTail.EMPTY;
        }

        @Override
        public long compactedTo() {
            return 0;
        }

        @Override
        public Hash hashAt(long index) {
            return null;
        }

        @Override
        public long termAt(long index) {
            return -1;
        }
    }
}
