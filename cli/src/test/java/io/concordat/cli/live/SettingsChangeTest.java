package io.concordat.cli.live;

import static io.concordat.cli.Eventually.timesOutWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.concordat.cli.cluster.ClusterStatus;
import io.concordat.error.StartRefused;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator changes a setting that decides what commands do: only so that all replicas stay equal. */
@Tag("slow")
class SettingsChangeTest {
    private static final String LONG_NAME = "a-name-of-more-than-sixteen-bytes";

    @TempDir
    Path home;

    /** In all copies of cluster.toml, as the nodes compare them. */
    private static void set(TestCluster cluster, String from, String to) throws Exception {
        for (Path directory :
                List.of(cluster.directory(), cluster.home(1), cluster.home(2), cluster.home(3), cluster.home(4))) {
            Path file = directory.resolve("cluster.toml");
            if (Files.exists(file)) {
                String text = Files.readString(file);
                assertThat(text).contains(from);
                Files.writeString(file, text.replace(from, to));
            }
        }
    }

    private static void restart(TestCluster cluster, int nodes) throws Exception {
        for (int node = 1; node <= nodes; node++) {
            cluster.stop(node);
        }
        for (int node = 1; node <= nodes; node++) {
            cluster.start(node);
        }
        cluster.text("health --timeout 20s").exits(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void F01_aChangedSettingIsRefusedUntilEveryNodeHasASnapshotOfAllCommands(String protocol) throws Exception {
        int nodes = protocol.equals("raft") ? 3 : 4;
        try (TestCluster cluster = new TestCluster(
                home.resolve(protocol), nodes, "--protocol", protocol, "--set", "limits.name-bytes=256B")) {
            cluster.text("health --timeout 20s").exits(0);
            cluster.json("counter add " + LONG_NAME).exits(0);
            cluster.stop(1);
            set(cluster, "256B", "16B");
            assertThatThrownBy(() -> cluster.start(1))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("limits.name-bytes was 256 and is 16")
                    .hasMessageContaining("concordat snapshot save --all");

            set(cluster, "16B", "256B");
            restart(cluster, nodes);
            assertThat(cluster.json("snapshot save --all --timeout 20s")
                            .exits(0)
                            .objects())
                    .hasSize(nodes);
            for (int node = 1; node <= nodes; node++) {
                cluster.stop(node);
            }
            set(cluster, "256B", "16B");
            restart(cluster, nodes);

            cluster.json("counter add " + LONG_NAME).exits(1);
            cluster.json("counter add short --timeout 20s").exits(0);
            assertThat(cluster.json("status").exits(0).objects().stream()
                            .map(node -> node.get("stateHash"))
                            .distinct())
                    .hasSize(1);
        }
    }

    /** A follower receives the commit index with the next heartbeat, which is late here. */
    @Test
    void theSnapshotsOfAllNodesHoldEveryAcknowledgedCommand() throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("late"), 3, "--set", "raft.election-timeout=2s")) {
            for (int round = 0; round < 3; round++) {
                cluster.json("counter add everywhere --timeout 20s").exits(0);
                long ofTheLeader = (Long) cluster.json("snapshot save --timeout 20s")
                        .exits(0)
                        .object()
                        .get("index");
                List<Map<String, Object>> saved = cluster.json("snapshot save --all --timeout 20s")
                        .exits(0)
                        .objects();
                assertThat(saved).hasSize(3).allMatch(node -> (Long) node.get("index") >= ofTheLeader);
            }
            assertThat(cluster.json("snapshot save --all --timeout 20s")
                            .exits(0)
                            .err()
                            .lines())
                    .as("one warning for all idle members, or none if an election has changed the group")
                    .filteredOn(line -> line.contains("not changed since"))
                    .hasSizeLessThan(2);
            cluster.stop(2);
            cluster.stop(3);
            timesOutWith(
                            "no leader has answered, so no snapshot was written",
                            500,
                            cluster::json,
                            "snapshot save --all")
                    .exits(3);
        }
    }

    @Test
    void snapshotsAreRefusedWithTheReasonWhenTheSettingWasChangedTooEarly() throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("early"), 1, "--set", "limits.name-bytes=256B")) {
            cluster.text("health --timeout 20s").exits(0);
            set(cluster, "256B", "16B");
            assertThat(cluster.json("snapshot save --all --timeout 20s")
                            .exits(8)
                            .error())
                    .containsEntry("error", "WRONG_CONFIGURATION");
        }
    }

    private static ClusterStatus.Answer answer(int node, long index, String state) {
        StatusReply status = StatusReply.newBuilder()
                .setNode(node)
                .setStateHash(ByteString.copyFromUtf8(state))
                .setStateIndex(index)
                .build();
        return new ClusterStatus.Answer(status, "");
    }

    @Test
    void F01_statusNamesReplicasWithDifferentStatesAtOneIndex() {
        ClusterStatus.Answer one = answer(1, 9, "a");
        ClusterStatus.Answer two = answer(2, 9, "a");
        assertThat(new ClusterStatus(new TreeMap<>(Map.of(1, one, 2, two, 3, answer(3, 8, "b")))).divergence())
                .isNull();
        assertThat(new ClusterStatus(new TreeMap<>(Map.of(1, one, 2, two, 3, answer(3, 9, "b")))).divergence())
                .contains("index 9", "[1, 2]", "[3]");
    }
}
