package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.Administration;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup pins its snapshot for a while, and that snapshot may hold a value that is erased meanwhile. */
class ErasureAfterBackupTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anIdleGroupRemovesTheSnapshotOfAFinishedBackup(String protocol) throws MalformedException {
        CrowdedCluster cluster = new CrowdedCluster(protocol, 2, Map.of("pbft.checkpoint-interval", "8"));
        cluster.millisUntilReady();
        Administration nodes = Administration.through(cluster.client(1));
        saveNew(cluster, nodes);
        SnapshotId backedUp = stored(cluster, nodes).get(0);
        Bytes firstPiece = backedUp.encode(new ByteWriter(160).u32(1)).u32(0).toBytes();
        cluster.await(nodes.operation(1, NodeOperations.SNAPSHOT_PIECE, firstPiece, CrowdedCluster.LONG));

        saveNew(cluster, nodes);
        saveNew(cluster, nodes);
        assertThat(stored(cluster, nodes)).contains(backedUp);

        cluster.pass(60_000);
        assertThat(stored(cluster, nodes)).doesNotContain(backedUp);
    }

    private static void saveNew(CrowdedCluster cluster, Administration nodes) {
        cluster.await(cluster.submit(1, "write"));
        cluster.pass(1_000);
        cluster.members.stream()
                .map(member -> nodes.saveSnapshot(member.number, CrowdedCluster.LONG))
                .toList()
                .forEach(cluster::await);
    }

    private static List<SnapshotId> stored(CrowdedCluster cluster, Administration nodes) throws MalformedException {
        Bytes question = new ByteWriter(20).u32(1).raw(Bytes.wrap(new byte[16])).toBytes();
        Bytes answer = cluster.await(nodes.operation(1, NodeOperations.SNAPSHOTS, question, CrowdedCluster.LONG));
        return ByteReader.all(answer, StoredSnapshots::decode).snapshots().stream()
                .map(StoredSnapshots.Stored::id)
                .toList();
    }
}
