package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.Proposal;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.host.restore.RestoredGroup;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.LogWrite.RecordOp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log of a stopped node is executed, and its state becomes that of a new cluster. */
class RestoredStateTest {
    private static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    private static final Bytes SAID = Bytes.utf8("said");
    private static final long HOUR = 3_600_000_000_000L;

    private final Ed25519Signer signer = new Ed25519Signer(Hash.of(SAID).bytes());
    private final Roster roster =
            new Roster("raft", List.of(new ClusterMember(1, signer.publicKey(), true, "", 0, 0, "")));
    private final Configuration first = Configuration.first(
            roster, List.of(), List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)), Settings.NONE, 2);
    private final Configuration second = first.next().withSetting("limits.name-bytes", "100");
    private final EpochHistory origin = new EpochHistory(CLUSTER, roster);
    private final TestClient client = new TestClient(origin.context(0), "client");
    private final InMemoryDisk disk = new InMemoryDisk();
    private final List<RecordOp> writes = new ArrayList<>();
    private LogEntry last = LogChain.genesis(origin.context(0), roster.membership(0));
    private boolean failsWhenRestored;

    @Test
    void entriesAfterTheChangeThatEndedTheEpochAreNotExecuted() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        append(0, change());
        append(0, client.commands(2, "void"));

        LogReplay.Result replayed = replay(stored());
        assertThat(said(replayed)).isEqualTo("before ");
        assertThat(replayed.state().index()).isEqualTo(3);
        assertThat(replayed.newest()).isEqualTo(second);
    }

    @Test
    void aLogThatHoldsTwoEpochsAndNoBaseIsExecutedThroughBoth() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        append(0, change());
        Handover handover =
                new Handover(origin.context(0), 3, last.hash(), 0, roster, second.digest(), new TreeMap<>(), 1);
        HandoverCertificate certificate =
                new HandoverCertificate(handover, new TreeMap<>(Map.of(1, signer.sign(handover.signedBytes()))));
        EpochHistory history = origin.extend(new EpochUpdate(List.of(certificate), second), new Ed25519Verifier());
        append(0, client.commands(2, "void"));
        writes.addAll(EpochRecords.enter(history, 0));
        last = EpochRecords.first(history);
        append(1, client.commands(2, "after"));

        assertThat(said(replay(stored()))).isEqualTo("before after ");
        LogReplay.Result earlier = until(disk, 2);
        assertThat(said(earlier)).isEqualTo("before ");
        assertThat(earlier.newest()).as("going back keeps the present epoch").isEqualTo(second);
    }

    @Test
    void goingBackPassesACommandThatStopsTheMachineAndKeepsALaterChange() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        append(0, client.commands(2, "poison"));
        append(0, change());
        append(0, client.commands(3, "void"));
        Disk stored = stored();

        assertThatThrownBy(() -> replay(stored))
                .hasMessageContaining("entry 3 stops")
                .hasMessageContaining("--until main@2");
        LogReplay.Result earlier = until(stored, 2);

        assertThat(said(earlier)).isEqualTo("before ");
        assertThat(earlier.newest()).isEqualTo(second);
        assertThatThrownBy(() -> until(stored, 5)).hasMessageContaining("from index 1 to 4");
    }

    @Test
    void aTimerThatStopsTheMachineIsPassedOnlyBeforeTheCommandThatSetIt() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        append(0, client.commands(2, "timer"));
        append(0, client.commands(3, "other"));
        Disk stored = stored();

        assertThatThrownBy(() -> replay(stored))
                .hasMessageContainingAll(
                        "entry 4 stops", "main@INDEX", "before the command that set the failing timer");
        assertThat(said(replay(restored(until(stored, 2))))).isEqualTo("before ended floor-77 ");
    }

    @Test
    void underRaftWithSeveralVotersAnEntryThatWasNeverExecutedMayBeUncommitted() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        List<ClusterMember> four = IntStream.rangeClosed(1, 4)
                .mapToObj(node -> new ClusterMember(
                        node, Hash.of(Bytes.utf8("key " + node)).bytes(), true, "", 0, 0, ""))
                .toList();

        assertThat(committedAmong(new Roster("raft", four))).isEqualTo(1);
        assertThat(committedAmong(new Roster("pbft", four))).isEqualTo(2);
        assertThat(committedAmong(roster)).isEqualTo(2);
    }

    private long committedAmong(Roster members) throws IOException {
        LogSurvey survey =
                new LogSurvey(disk, new StoredLog(disk, 1, new EpochHistory(CLUSTER, members)), new Ed25519Verifier());
        survey.add(last);
        return survey.committed();
    }

    @Test
    void anIndexBeforeTheOldestSnapshotIsOutOfReach() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        Disk restored = restored(replay(stored()));

        assertThatThrownBy(() -> until(restored, 76)).hasMessageContaining("from index 77 to 78");
        assertThat(said(until(restored, 77))).isEqualTo("before ");
    }

    @Test
    void theFirstEntryOfTheNewClusterEndsAllSessionsAndThenPassesTheFloorOnce() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        LogReplay.Result restored = replay(restored(replay(stored())));
        assertThat(said(restored)).isEqualTo("before ended floor-77 ");
        assertThat(restored.state().index())
                .as("the first index above the floor")
                .isEqualTo(78);
        assertThat(Restoration.read(restored.state().view())).isNull();
    }

    @ParameterizedTest
    @CsvSource({"9, ''", "10, 2027-01-15T08:00:00Z"})
    void theSessionsOfTheLostClusterEndAtTheDateOfTheRestore(int revision, String date) throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        Disk fresh = new InMemoryDisk();
        SortedMap<Integer, Signer> voters = new TreeMap<>(Map.of(1, signer));
        Restoration restoration = new Restoration(1_800_000_000_000_000L, false);
        new RestoredGroup(
                        origin,
                        second.withRevision(revision),
                        voters,
                        replay(stored()).state(),
                        restoration)
                .writeTo(fresh, 1);

        assertThat(said(replay(fresh))).startsWith("before ended" + date + " floor");
    }

    @Test
    void aMachineThatFailsInRestoredDoesNotContinue() throws Exception {
        append(0, client.open(HOUR), client.commands(1, "before"));
        Disk restored = restored(replay(stored()));
        failsWhenRestored = true;
        assertThatThrownBy(() -> replay(restored)).hasMessageContaining("restored");
    }

    private Disk restored(LogReplay.Result saved) throws IOException {
        Disk fresh = new InMemoryDisk();
        SortedMap<Integer, Signer> voters = new TreeMap<>(Map.of(1, signer));
        new RestoredGroup(origin, second, voters, saved.state(), new Restoration(77, false)).writeTo(fresh, 1);
        return fresh;
    }

    private Bundle change() {
        Proposal proposal = new Proposal(second, HOUR, false);
        Change change = new Change.Decision(proposal, List.of(proposal.sign(signer, CLUSTER, 1, 5)));
        return Bundle.change(
                new Bundle.Identity(CLUSTER, 0, client.session(), client.key()),
                change.encode(),
                header -> Bytes.EMPTY);
    }

    private void append(long epoch, Bundle... bundles) {
        last = LogChain.append(
                last.hash(), 1, Batch.of(last.index() + 1, 0, 0, List.of(bundles)), origin.context(epoch));
        writes.add(RecordOp.Put.of(last));
    }

    private Disk stored() throws IOException {
        RecordLog.format(disk, origin.context(0), roster.membership(0), 1);
        RecordLog.open(new LogSetup(disk, origin.context(0), roster.membership(0), 1, Limits.DEFAULTS))
                .log()
                .write(writes);
        return disk;
    }

    private LogReplay.Result replay(Disk from) throws IOException {
        return LogReplay.run(from, log(from), code());
    }

    private LogReplay.Result until(Disk from, long index) throws IOException {
        return LogReplay.until(from, log(from), code(), index);
    }

    private StoredLog log(Disk from) throws IOException {
        return Objects.requireNonNull(StoredLog.open(from, 1, origin, new Ed25519Verifier()));
    }

    private LogReplay.Code code() {
        return new LogReplay.Code() {
            @Override
            public int self() {
                return 1;
            }

            @Override
            public Configuration first() {
                return first;
            }

            @Override
            public Limits limits(Settings agreed) {
                return Limits.DEFAULTS;
            }

            @Override
            public Supplier<StateMachine> machines(GroupDefinition group, Configuration configuration) {
                return Diary::new;
            }
        };
    }

    private static String said(LogReplay.Result result) {
        Bytes scoped = Bytes.concat(Bytes.wrap(new byte[] {1}), SAID);
        return Objects.requireNonNull(result.state().view().get(scoped)).toUtf8();
    }

    /** Writes down each call. */
    private final class Diary implements StateMachine {
        private KeyedState state = new MerkleState();

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().toUtf8().equals("poison")) {
                throw new StackOverflowError();
            }
            note(command.bytes().toUtf8());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public long nextDeadline() {
            return Objects.requireNonNullElse(state.get(SAID), Bytes.EMPTY)
                            .toUtf8()
                            .contains("timer")
                    ? 0
                    : Long.MAX_VALUE;
        }

        @Override
        public void expire(Expiry due) {
            throw new StackOverflowError();
        }

        @Override
        public void sessionEnded(Bytes session, Expiry at) {
            note("ended" + (at.hasDate() ? at.date() : ""));
        }

        @Override
        public void restored(long floor) {
            if (failsWhenRestored) {
                throw new IllegalStateException("no floor");
            }
            note("floor-" + floor);
        }

        private void note(String word) {
            state.put(
                    SAID,
                    Bytes.concat(Objects.requireNonNullElse(state.get(SAID), Bytes.EMPTY), Bytes.utf8(word + " ")));
        }
    }
}
