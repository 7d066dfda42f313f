package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.files.HeapBudget;
import io.concordat.node.internal.directory.InitialLimits;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.NodeHeap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The limits of a node fit its heap and its clients. */
class NodeLimitsTest {
    private static final long MIB = 1 << 20;

    /** Stores each command under its first byte. */
    private static final class Values implements StateMachine {
        private @Nullable KeyedState state;

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            Objects.requireNonNull(state).put(command.bytes().slice(0, 1), command.bytes());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** At its rate, the snapshot would hold the first values for weeks. */
    @Test
    void overwritingAFullStateWaitsForTheSnapshotThatRetainsIt() throws Exception {
        int keys = 32;
        try (TestCluster cluster = TestCluster.raft(2)
                .host("g", Values::new)
                .set("limits.state-bytes", "7MiB")
                .set("limits.entry-cache-bytes", "4MiB")
                .set("snapshot.every-commands", "" + keys)
                .set("snapshot.write-rate", "1")
                .start()) {
            for (int i = 0; i < 2 * keys - 1; i++) {
                byte[] value = new byte[200_000];
                value[0] = (byte) (i % keys);
                value[1] = (byte) i;
                cluster.group("g").submit(value).join().orThrow();
            }
            HostedNode leader = (HostedNode) cluster.node(cluster.leader("g"));
            eventually(
                    "the log refers to the snapshot",
                    () -> leader.host.metrics(0).getSnapshotIndex() > 0);
        }
    }

    @Test
    void aHeapThatIsSmallerThanTheLimitsIsReported() {
        assertThat(new NodeHeap(Settings.NONE, 1, 0, 256 * MIB).warning()).contains("256MiB", "-Xmx");
        assertThat(new NodeHeap(Settings.NONE, 1, 400 * MIB, 512 * MIB).warning())
                .contains("changes.kept-bytes");
        assertThat(new NodeHeap(Settings.NONE, 1, 0, 494 * MIB).warning())
                .as("-Xmx512m with the serial collector")
                .isNull();
    }

    @Test
    void initLeavesAQuarterOfTheChosenConnectionsToOtherKeys() {
        for (int connections : new int[] {100, 4_000}) {
            TreeMap<String, String> agreed = new TreeMap<>();
            agreed.put("limits.connections", "" + connections);
            InitialLimits.addToCluster(agreed, 1, Settings.NONE);

            assertThat(agreed).containsEntry("limits.connections-per-client", "" + connections / 4 * 3);
        }
    }

    @Test
    void initLeavesRoomForChangesAndForHundredsOfClientsOfOneKey() {
        TreeMap<String, String> agreed = new TreeMap<>();
        InitialLimits.addToCluster(agreed, 31, Settings.NONE);

        assertThat(HeapBudget.spare(Settings.of(agreed), 31, 512 * MIB)).isGreaterThanOrEqualTo(15 * MIB);
        assertThat(ConfigKeys.limits(Settings.of(agreed)).connectionsPerClient())
                .isGreaterThan(500);
    }
}
