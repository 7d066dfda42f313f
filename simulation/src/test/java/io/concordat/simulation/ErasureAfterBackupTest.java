package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeState;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup pins its snapshot for a while, and that snapshot may hold a value that is erased meanwhile. */
class ErasureAfterBackupTest {
    private ScriptedChanges script;
    private ClusterClient client;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anIdleGroupRemovesTheSnapshotOfAFinishedBackup(String protocol) throws MalformedException {
        Map<String, String> onlyOnRequest = Map.of(
                "snapshot.every-commands", "100000", "snapshot.every-bytes", "64MiB", "pbft.checkpoint-interval", "64");
        script = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol, 4, onlyOnRequest), 1);
        script.run.clients.forEach(each -> each.rest(true));
        client = script.run.clients.get(0).client();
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

    private void saveNew() {
        script.await(client.openSession(Duration.ofHours(1), ScriptedChanges.TIMEOUT));
        script.pass(500);
        client.nodes().stream()
                .map(node -> Administration.through(client).saveSnapshot(node, ScriptedChanges.TIMEOUT))
                .toList()
                .forEach(script::await);
    }

    private PurgeState purge(long index) {
        return PurgeState.decode(
                        ask(NodeOperations.PURGE, new ByteWriter(12).u32(0).u64(index)))
                .orElseThrow();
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
