package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.FrameLimits;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.KeyShare;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.node.internal.directory.ChosenSettings;
import io.concordat.node.internal.directory.InitialSettings;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.NodeHeap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of a node fit its heap and its clients. */
@Tag("slow")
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

    private static Settings ofInit(String command, int groups, String heap) {
        TreeMap<String, String> agreed = new TreeMap<>(Map.of(CommandLimits.KEY, command));
        return InitialSettings.plan(agreed, groups, Settings.of(Map.of("jvm.heap", heap)))
                .settings();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 128MiB", "8, 2, 512MiB", "8, 10, 512MiB", "32, 2, 1GiB", "128, 1, 4GiB"})
    void initFitsAllLimitsToTheLargestCommand(int mebibytes, int groups, String heap) {
        Limits limits = ConfigKeys.limits(ofInit(mebibytes + "MiB", groups, heap));

        assertThat(FrameLimits.of(limits, 3).violation()).isNull();
        assertThat(CommandLimits.forClients(limits, 3).bundleBytes()).isGreaterThan(mebibytes << 20);
        assertThat(CommandLimits.mostReplyBytes(limits)).isGreaterThan(mebibytes << 20);
    }

    @Test
    void aCommandThatIsTooLargeForTheHeapIsRefusedWithAHeapThatWorks() {
        assertThatThrownBy(() -> ofInit("32MiB", 1, "512MiB"))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.expected()).contains("jvm.heap = 839MiB"));
        Settings large = ofInit("32MiB", 1, "839MiB");

        assertThatThrownBy(() -> MemoryPlan.ofCommands(Settings.NONE, large, 256 * MIB))
                .hasMessageContaining("this JVM has 256MiB");
        MemoryPlan.ofCommands(large, large, 256 * MIB);
    }

    @Test
    void theHeapAndTheShareOfANewClusterFollowItsState(@TempDir Path directory) throws Exception {
        Map<String, String> chosen = Map.of("groups", "ledger", GroupLimits.STATE, "1GiB");
        Settings agreed = new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), 7400, chosen, false)
                .write()
                .settings();

        assertThat(GroupLimits.usual(agreed)).isEqualTo(new GroupLimits(1_024 * MIB, 512 * MIB));
        assertThat(ConfigKeys.limits(agreed).pendingBytes()).isEqualTo(Limits.DEFAULTS.pendingBytes());
        assertThat(new HeapDemand(agreed, 2)
                        .spare(NodeFile.read(directory.resolve("node-1")).heapBytes()))
                .isBetween(16 * MIB, 32 * MIB);
        assertThat(new ChosenSettings(Map.of(GroupLimits.STATE, "1GiB"), Map.of("jvm.heap", "1GiB")).grownHeap())
                .isEmpty();
        assertThat(new ChosenSettings(Map.of(GroupLimits.STATE, "300MiB"), Map.of()).grownHeap())
                .as("it fits beside smaller queues")
                .isEmpty();
    }

    @Test
    void membersInOneProcessFollowTheLargestCommand() {
        try (TestCluster cluster = TestCluster.raft(2)
                .host("g", Values::new)
                .set(CommandLimits.KEY, "1MiB")
                .start()) {
            assertThat(cluster.group("g").submit(new byte[9 << 20]).join()).isInstanceOf(Outcome.Refused.class);
            cluster.group("g").submit(new byte[1 << 20]).join().orThrow();

            cluster.set(CommandLimits.KEY, "9MiB");

            cluster.group("g")
                    .within(Duration.ofSeconds(60))
                    .submit(new byte[9 << 20])
                    .join()
                    .orThrow();
        }
    }

    @Test
    void aClientKeyKeepsItsShareHoweverManyGroupsAreAdded() {
        ClusterMember member = new ClusterMember(1, Bytes.wrap(new byte[32]), true, "localhost", 1, 2, "");
        Configuration now = Configuration.first(
                new Roster("raft", List.of(member)), List.of(), List.of(group(0)), Settings.NONE, 4);
        for (int groups = 1; groups < 16; groups++) {
            now = now.withGroup(group(groups));
            now = now.withSettings(KeyShare.withStateLowered(now, 255 / (groups + 1) * MIB));
            GroupLimits limits = GroupLimits.usual(now.settings());
            assertThat(limits.perClient()).isEqualTo(limits.state() / 2);
        }
    }

    private static GroupDefinition group(int id) {
        return new GroupDefinition(id, "g" + id, List.of(), List.of("1"), 0);
    }

    @Test
    void initLeavesAQuarterOfTheChosenConnectionsToOtherKeys() {
        for (int connections : new int[] {100, 4_000}) {
            TreeMap<String, String> agreed = new TreeMap<>();
            agreed.put("limits.connections", "" + connections);
            agreed.putAll(
                    InitialSettings.plan(agreed, 1, Settings.NONE).settings().values());

            assertThat(agreed).containsEntry("limits.connections-per-client", "" + connections / 4 * 3);
        }
    }

    @Test
    void initLeavesRoomForChangesAndForHundredsOfClientsOfOneKey() {
        TreeMap<String, String> agreed = new TreeMap<>();
        agreed.putAll(InitialSettings.plan(agreed, 31, Settings.NONE).settings().values());

        assertThat(new HeapDemand(Settings.of(agreed), 31).spare(512 * MIB)).isGreaterThanOrEqualTo(15 * MIB);
        assertThat(ConfigKeys.limits(Settings.of(agreed)).connectionsPerClient())
                .isGreaterThan(500);
    }
}
