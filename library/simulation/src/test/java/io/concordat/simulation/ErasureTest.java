package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Older snapshots may hold an erased value: a backup pins its own for a while, and a patch needs its base. */
class ErasureTest {
    private static final Map<String, String> ONLY_ON_REQUEST = Map.of(
            "snapshot.every-commands", "100000", "snapshot.every-bytes", "64MiB", "pbft.checkpoint-interval", "64");
    private static final Bytes SECRET = Bytes.utf8("Zq8xW3vK7pL2mN9r");

    private Bytes command = SECRET;
    private ScriptedChanges script;
    private ClientCore client;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anIdleGroupRemovesTheSnapshotOfAFinishedBackup(String protocol) throws MalformedException {
        start(ScriptedChanges.plan(protocol, 4, ONLY_ON_REQUEST));
        saveNew();
        SnapshotId backedUp = stored().get(0);
        ask(
                NodeOperations.SNAPSHOT_PIECE,
                backedUp.encode(new ByteWriter(160).u32(0)).u32(0));

        assertThat(purge(Long.MAX_VALUE)).isEqualTo(PurgeState.BEHIND);
        assertThat(purge(backedUp.index())).isEqualTo(PurgeState.DONE);
        saveNew();
        saveNew();
        assertThat(stored()).contains(backedUp);

        script.pass(35_000);
        assertThat(stored()).doesNotContain(backedUp);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aPurgeErasesAValueThatPatchedSnapshotsKeep(String protocol) throws Exception {
        start(ScriptedChanges.plan(protocol, 4, ONLY_ON_REQUEST)
                .with(plan -> plan.workload = new Workload(
                        LastCommand::new, random -> command, random -> command, () -> Workload.Model.NONE)));
        saveNew();
        command = Bytes.utf8("nothing to hide");
        script.run.clients.forEach(each -> each.rest(false));
        script.pass(500);
        script.run.clients.forEach(each -> each.rest(true));
        saveNew();
        saveNew();
        script.pass(2_000);
        assertThat(keepsTheSecret()).isTrue();

        long index = stored().get(0).index();
        assertThat(purge(index)).isEqualTo(PurgeState.RUNNING);
        assertThat(purge(index)).isEqualTo(PurgeState.DONE);
        saveNew();
        saveNew();
        script.pass(2_000);
        assertThat(keepsTheSecret()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberThatHasJoinedKeepsNoSnapshotOrEntryAtTheOthers(String protocol) throws MalformedException {
        start(ScriptedChanges.plan(protocol, 4, ONLY_ON_REQUEST));
        int learner = script.addLearner();
        script.until("it has joined", () -> script.cluster.nodes.stream()
                .anyMatch(node -> node.number == learner && node.runsIn(script.epoch())));
        script.pass(2_000);
        long joined = stored().get(0).index();

        saveNew();
        script.pass(1_000); // until the learner's next fingerprint
        saveNew();
        script.pass(2_000);

        for (int node : client.nodes()) {
            SimulatedNode voter = script.cluster.node(node);
            assertThat(voter.host().orElseThrow().metrics(0).getFirstIndex()).isGreaterThan(joined + 1);
            assertThat(voter.disk.folder(0).list())
                    .filteredOn(file -> file.startsWith("manifest-"))
                    .hasSize(2);
        }
    }

    /** Keeps its last command beside enough other data for a patch. */
    private static final class LastCommand implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command last) {
            state.put(Bytes.utf8("ballast"), Bytes.wrap(new byte[70_000]));
            state.put(Bytes.utf8("last"), last.bytes());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private boolean keepsTheSecret() throws IOException {
        InMemoryFolder folder = script.cluster.node(1).disk.folder(0);
        for (String file : folder.list()) {
            if (folder.read(file, Integer.MAX_VALUE).toUtf8().contains(SECRET.toUtf8())) {
                return true;
            }
        }
        return false;
    }

    private void start(SimulationPlan plan) {
        script = ScriptedChanges.withGroups(plan, 1);
        script.run.clients.forEach(each -> each.rest(true));
        client = script.run.clients.get(0).client();
    }

    private void saveNew() {
        script.await(client.openSession(Duration.ofHours(1), ScriptedChanges.TIMEOUT));
        script.pass(500);
        client.nodes().stream()
                .map(node -> Administration.through(client).saveSnapshot(node, ScriptedChanges.TIMEOUT))
                .toList()
                .forEach(script::await);
    }

    private PurgeState purge(long index) {
        Bytes answer = ask(
                NodeOperations.PURGE_STEP,
                new ByteWriter(16).u32(NodeOperations.PURGE).u32(0).u64(index));
        return assertDoesNotThrow(() -> ByteReader.all(answer, PurgeReport::decode))
                .state();
    }

    private List<SnapshotId> stored() throws MalformedException {
        Bytes answer = ask(NodeOperations.SNAPSHOTS, new ByteWriter(20).u32(0).raw(Bytes.wrap(new byte[16])));
        return ByteReader.all(answer, StoredSnapshots::decode).snapshots().stream()
                .map(StoredSnapshots.Stored::id)
                .toList();
    }

    private Bytes ask(int operation, ByteWriter question) {
        return script.await(
                Administration.through(client).operation(1, operation, question.toBytes(), ScriptedChanges.TIMEOUT));
    }
}
