package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.simulation.CrowdedCluster.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What restarts and transfers cost a group with 17 MiB of keyed state. */
@Tag("slow")
class LargeStateTest {
    private static final Bytes FILL = Bytes.utf8("fill");
    private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);
    private static final Bytes LONG_COMMAND = Bytes.wrap(new byte[20_000]);

    /** So many long commands are a long replay. */
    private static final int IMPORTED = 30;

    private final Map<Integer, Disk> disks = new TreeMap<>();
    private CrowdedCluster cluster;
    private ClientSession session;
    private int group;
    private int executions;
    private int step = 1;
    private boolean deterministic = true;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void neitherAStopNorACrashAfterAQuietMinuteRepeatsAnImport(String protocol) {
        fill(protocol, Map.of());
        write(LONG_COMMAND, IMPORTED);
        stopAll();
        step = 1_000;
        assertThat(repeatedByAStart()).isZero();
        assertThat(snapshotIndexes()).containsOnly(0L);
        write(Bytes.EMPTY, 1);

        cluster.pass(60_000);
        long quiet = snapshotIndexes().get(0);
        assertThat(snapshotIndexes()).doesNotContain(0L).containsOnly(quiet);
        cluster.members.forEach(Member::crash);
        assertThat(repeatedByAStart()).isZero();

        assertThat(write(Bytes.EMPTY, 1)).isEqualTo(IMPORTED + 2_000);
        cluster.pass(30_000);
        assertThat(snapshotIndexes()).as("one command is worth no snapshot").containsOnly(quiet);
    }

    @Tag("nightly")
    @Test
    void changedCodeIsStillDetectedAfterTheSavedState() {
        fill("raft", Map.of());
        write(LONG_COMMAND, IMPORTED);
        stopAll();
        assertThat(repeatedByAStart()).isZero();
        write(Bytes.EMPTY, 1);
        cluster.pass(3_000);
        cluster.members.forEach(Member::crash);

        step = 2;
        cluster.members.forEach(Member::start);

        cluster.millisUntil("it refuses", () -> cluster.member(1).host.conditions().stream()
                .anyMatch(each -> each.code().equals(Condition.STATES_DIFFER)));
    }

    @Tag("nightly")
    @Test
    void aShortReplayIsPreferredToTheSavedState() {
        fill("raft", Map.of());
        write(LONG_COMMAND, IMPORTED - 10);
        cluster.await(session.submit(Bytes.utf8("throw"), CrowdedCluster.LONG));
        stopAll();

        assertThat(repeatedByAStart()).isGreaterThan(3 * (IMPORTED - 10));
    }

    /** Saving reads the whole state, however few commands have followed its snapshot. */
    @Test
    void aStopAllowsTimeForALargeStateThatOwesNoSnapshot() throws IOException {
        group = 5; // the first one whose machine the cluster can slow down
        fill("raft", Map.of());
        cluster.await(session.submit(Bytes.utf8("throw"), CrowdedCluster.LONG));
        cluster.pass(500);
        cluster.slowMachine(group, 3_000);

        stop(List.of(cluster.member(1)));

        assertThat(cluster.member(1).disk.folder(group).list()).anyMatch(file -> file.startsWith("saved-"));
    }

    /** No quorum signs one state, so no checkpoint becomes stable. */
    @Tag("nightly")
    @Test
    void aStartRepeatsTheLogForACheckpointThatIsNotStable() {
        fill("pbft", Map.of("pbft.checkpoint-interval", "40"));
        write(LONG_COMMAND, IMPORTED);
        Member member = cluster.member(4);
        while (member.host.metrics(0).getAppliedIndex() < 39) {
            write(Bytes.EMPTY, 1);
        }
        deterministic = false;
        write(Bytes.EMPTY, 2);
        stop(List.of(member));
        executions = 0;

        member.start();
        cluster.pass(500);

        assertThat(executions).isGreaterThan(IMPORTED);
    }

    @Tag("nightly")
    @Test
    void aQuietGroupTakesNoSnapshotOfStatesThatDiffer() {
        fill("raft", Map.of());
        write(LONG_COMMAND, IMPORTED);
        deterministic = false;
        write(Bytes.EMPTY, 1);

        cluster.pass(30_000);

        assertThat(snapshotIndexes()).containsOnly(0L);
    }

    /** A snapshot takes a second, and the next one is due before four more have passed. */
    @Tag("nightly")
    @Test
    void aDueSnapshotOfALargeStateDoesNotWaitForARest() {
        fill("raft", Map.of("snapshot.every-commands", "20", "snapshot.write-rate", "17MiB"));
        write(Bytes.EMPTY, 20);
        cluster.pass(1_500);
        long first = snapshotIndexes().get(0);

        write(Bytes.EMPTY, 20);
        cluster.pass(1_500);

        assertThat(first).isPositive();
        assertThat(snapshotIndexes()).containsOnly(first + 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void evenASmallStateGetsTheSnapshotThatItsBusyWriterHasDeferred(String protocol) {
        start(
                protocol,
                Map.of("snapshot.every-commands", "8", "snapshot.write-rate", "100", "pbft.checkpoint-interval", "8"));
        write(Bytes.EMPTY, 30);

        cluster.millisUntil("the last due index is covered", () -> snapshotIndexes().stream()
                .allMatch(index -> index > 24));
    }

    /** The transfer takes 8 s, and the others take a snapshot about every two seconds. */
    @ParameterizedTest
    @ValueSource(strings = "raft")
    void oneTransferIsEnoughUnderLoad(String protocol) throws IOException {
        start(
                protocol,
                Map.of(
                        "snapshot.every-commands", "24",
                        "snapshot.trailing-log", "1",
                        "snapshot.transfer-rate", "2MiB",
                        "pbft.checkpoint-interval", "8"));
        Member away = cluster.member(cluster.member(1).host.status(0).leader() == 3 ? 2 : 3);
        away.crash();
        cluster.pass(10_000);
        write(FILL, 1);
        write(Bytes.EMPTY, 60);
        away.start();

        Set<String> transfers = new TreeSet<>();
        for (int command = 0; command < 110 || (away.notReady() > 0 && command < 150); command++) {
            write(Bytes.EMPTY, 1);
            transfers.addAll(disks.get(away.number).snapshots(0).list());
        }

        assertThat(transfers).filteredOn(file -> file.matches("pending-[^.]*")).hasSize(1);
        assertThat(away.notReady()).isZero();
    }

    @Tag("nightly")
    @Test
    void oneTransferIsEnoughUnderPbftToo() throws IOException {
        oneTransferIsEnoughUnderLoad("pbft");
    }

    private void start(String protocol, Map<String, String> settings) {
        cluster = new CrowdedCluster(protocol, group + 1, settings, new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Tally(node);
            }

            @Override
            public Disk disk(int node, Disk usual) {
                disks.put(node, usual);
                return usual;
            }
        });
        cluster.millisUntilReady();
        session = cluster.await(cluster.client(group).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
    }

    private void fill(String protocol, Map<String, String> settings) {
        start(protocol, settings);
        write(FILL, 1);
    }

    /** Ten commands a second. Returns the last sum. */
    private long write(Bytes command, int times) {
        String sum = "";
        for (int i = 0; i < times; i++) {
            sum = cluster.await(session.submit(command, CrowdedCluster.LONG))
                    .orThrow()
                    .toUtf8();
        }
        return Long.parseLong(sum);
    }

    private void stopAll() {
        cluster.pass(300);
        stop(cluster.members);
    }

    private void stop(List<Member> members) {
        Set<Integer> stopped = new TreeSet<>();
        members.forEach(member -> member.host.stop(() -> stopped.add(member.number)));
        cluster.millisUntil("they have stopped", () -> stopped.size() == members.size());
        members.forEach(Member::crash);
    }

    private int repeatedByAStart() {
        executions = 0;
        cluster.members.forEach(Member::start);
        cluster.millisUntilReady();
        return executions;
    }

    private List<Long> snapshotIndexes() {
        return cluster.members.stream()
                .map(member -> member.host.metrics(0).getSnapshotIndex())
                .toList();
    }

    /** Adds {@link #step} for each command other than {@link #FILL}. */
    private final class Tally implements StateMachine {
        private final int node;
        private KeyedState state;
        private StateMap<String> values;

        Tally(int node) {
            this.node = node;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            values = new StateMap<>(opened, "values", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            executions++;
            if (command.bytes().equals(Bytes.utf8("throw"))) {
                throw new IllegalStateException("a stop saves a machine that has thrown");
            }
            if (command.bytes().equals(FILL)) {
                for (int i = 0; i < 17; i++) {
                    state.put(Bytes.utf8("padding-" + i), MEBIBYTE);
                }
                return Bytes.utf8("0");
            }
            String sum = Long.toString(Long.parseLong(values.getOrDefault("sum", "0")) + step);
            values.put("sum", sum);
            values.put("writer", deterministic ? "any" : "node " + node);
            return Bytes.utf8(sum);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
