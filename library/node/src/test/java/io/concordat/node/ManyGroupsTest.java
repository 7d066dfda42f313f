package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.member.HostedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The groups of a node share threads and heap, and each keeps its own limit. */
@Tag("slow")
class ManyGroupsTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    /** Stores each command under its first byte. */
    private static class Values implements StateMachine {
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
            Bytes value = Objects.requireNonNull(state).get(query.bytes());
            return Bytes.utf8("" + (value == null ? 0 : value.length()));
        }
    }

    private static Outcome put(Group group, int key, int bytes) {
        byte[] value = new byte[bytes];
        value[0] = (byte) key;
        return group.within(LONG).submit(value).join();
    }

    private static String length(Group group, int key) {
        return group.within(LONG)
                .query(Bytes.wrap(new byte[] {(byte) key}))
                .join()
                .orThrow()
                .toUtf8();
    }

    @Test
    void machinesThatBlockHoldUpNoOtherGroupAndNoChangeThatSparesThem() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        CompletableFuture<Void> firstReleased = released.copy();
        var builder = TestCluster.raft(1);
        for (int group = 0; group < 16; group++) {
            CompletableFuture<Void> own = group == 0 ? firstReleased : released;
            builder.host("g" + group, () -> new Values() {
                @Override
                public Bytes apply(Command command) {
                    if (command.bytes().length() == 2) {
                        own.join();
                    }
                    return super.apply(command);
                }
            });
        }
        try (TestCluster cluster = builder.start()) {
            // The first change concerns every group.
            cluster.set("limits.state-by-group", "g15=2MiB");
            List<CompletableFuture<Outcome>> blocked = IntStream.range(0, 15)
                    .mapToObj(group -> cluster.group("g" + group).within(LONG).submit(new byte[2]))
                    .toList();
            try {
                put(cluster.group("g15"), 1, 1).orThrow();
                eventually("a machine is reported", () -> cluster.node(1).conditions().stream()
                        .anyMatch(condition -> condition.code().equals(Condition.MACHINE_BLOCKED)));
                assertThat(blocked).noneMatch(CompletableFuture::isDone);

                // The first group decides all changes.
                firstReleased.complete(null);
                cluster.set("limits.state-by-group", "g15=1MiB");
                cluster.removeGroups(List.of("g15"));
                assertThat(blocked.subList(1, 15)).noneMatch(CompletableFuture::isDone);
            } finally {
                released.complete(null);
            }
            blocked.forEach(outcome -> outcome.join().orThrow());
        }
    }

    @Test
    void aGroupIsAddedUnderTheDefaultLimitsAndHeap() throws Exception {
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, Map.of())) {
            cluster.program = node -> node.host("g", Values::new);
            cluster.startAll();
            var settings = cluster.admin.set("groups", "g").settings();

            assertThat(ConfigKeys.bytes(settings, "limits.state-bytes")).isEqualTo(127 * MIB);
            assertThat(ConfigKeys.bytes(settings, "limits.state-bytes-per-client"))
                    .isEqualTo(127 * MIB / 2);
            put(cluster.running.get(1).group("g"), 1, 100).orThrow();
            assertThat(length(cluster.restart(1).group("g"), 1)).isEqualTo("100");
        }
    }

    @Test
    void aNewGroupTakesNoRoomThatAnotherOneUses() throws Exception {
        Map<String, String> settings =
                Map.of("groups", "g", "jvm.heap", "64MiB", "limits.state-bytes-per-client", "1GiB");
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, settings)) {
            cluster.program = node -> node.host("g", Values::new).host("h", Values::new);
            cluster.startAll();
            int key = 0;
            while (put(cluster.running.get(1).group("g"), key, 200_000) instanceof Outcome.Reply) {
                key++;
            }
            assertThatThrownBy(() -> cluster.admin.set("groups", "g,h")).hasMessageContaining("group g holds");
        }
    }

    @Test
    void aNinthGroupDividesTheHeapExactlyIfAStateForbidsHalving() throws Exception {
        Map<String, String> settings = Map.of(
                "groups",
                "a,b,c,d,e,f,g",
                "jvm.heap",
                "304MiB",
                "changes.kept-bytes",
                "1MiB",
                "limits.state-bytes",
                "7MiB");
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, settings)) {
            List<String> names = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j");
            cluster.program = node -> {
                names.forEach(name -> node.host(name, Values::new));
                return node;
            };
            cluster.startAll();
            for (int key = 0; key < 3; key++) {
                put(cluster.running.get(1).group("a"), key, 1_500_000).orThrow();
            }
            for (String name : List.of("h", "i", "j")) {
                assertThat(cluster.admin.addGroup(name, List.of()).settings().values())
                        .containsEntry("limits.state-bytes", name.equals("h") ? "6MiB" : "5MiB");
            }
        }
    }

    @Test
    void aStateWarnsBeforeItIsFullAndOneSettingGivesItRoom() throws Exception {
        Map<String, String> settings = Map.of(
                "groups",
                "g",
                "jvm.heap",
                "64GiB",
                "limits.state-bytes",
                "2MiB",
                "limits.state-bytes-per-client",
                "1MiB");
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, settings)) {
            cluster.program = node -> node.host("g", Values::new);
            cluster.startAll();
            HostedNode node = (HostedNode) cluster.running.get(1);
            put(node.group("g"), 1, 900_000).orThrow();
            put(node.group("g"), 2, 900_000).orThrow();
            eventually(
                    "the status warns",
                    () -> node.host.metrics(1).getStateWarning().contains("group g uses 85%"));
            assertThat(put(node.group("g"), 3, 900_000)).asString().contains("STATE_FULL");

            assertThatThrownBy(() -> cluster.admin.set("limits.state-bytes", "28GiB"))
                    .hasMessageContaining("-Xmx");
            assertThat(cluster.admin
                            .set("limits.state-bytes", "8MiB")
                            .settings()
                            .values())
                    .containsEntry("limits.state-bytes-per-client", "4MiB");
            put(node.group("g"), 3, 900_000).orThrow();
            assertThat(node.host.metrics(1).getStateWarning()).isEmpty();
        }
    }

    @Test
    void aGroupHasItsOwnLimitAlsoAfterARestartAndAChange() throws Exception {
        Map<String, String> settings = Map.of("groups", "small,large", "limits.state-by-group", "small=2MiB");
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, settings)) {
            cluster.program = node -> node.host("small", Values::new).host("large", Values::new);
            cluster.startAll();
            for (String group : List.of("small", "large")) {
                put(cluster.running.get(1).group(group), 1, 1_500_000).orThrow();
            }
            assertThat(put(cluster.running.get(1).group("small"), 2, 700_000))
                    .asString()
                    .contains("STATE_FULL", "group small", "2MiB (limits.state-by-group)");
            put(cluster.running.get(1).group("large"), 2, 700_000).orThrow();
            assertThat(length(cluster.restart(1).group("small"), 2)).isEqualTo("0");

            assertThatThrownBy(() -> cluster.admin.set("limits.state-by-group", "small=8GiB"))
                    .hasMessageContaining("jvm.heap");
            cluster.admin.set("limits.state-by-group", "small=8MiB,main=8MiB");
            put(cluster.running.get(1).group("small"), 2, 700_000).orThrow();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "g|each group once",
                "g=1KiB|1MiB to 64GiB",
                "g=2MiB,g=3MiB|once",
                "g=much|much",
                "h=2MiB|not a group"
            })
    void aWrongLimitOfAGroupIsNamed(String value, String message) {
        Map<String, String> settings = Map.of("groups", "g", "limits.state-by-group", value);
        assertThatThrownBy(() ->
                        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), 7400, settings, false).write())
                .isInstanceOf(ConfigRefused.class)
                .hasMessageContaining("limits.state-by-group")
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"raft, 3", "pbft, 4"})
    void aNewClusterTakesCommandsOfOneAndAHalfMebibytes(String protocol, int nodes) throws Exception {
        // Without the optimising compiler, encryption would take most of the time.
        Map<String, String> settings = Map.of("groups", "g", "tls", "false");
        try (PortCluster cluster = new PortCluster(directory, protocol, nodes, settings)) {
            cluster.program = node -> node.host("g", Values::new);
            cluster.startAll();
            cluster.stop(nodes);
            put(cluster.running.get(1).group("g"), 2, 3 * MIB / 2).orThrow();
            assertThat(put(cluster.running.get(1).group("g"), 0, 2 * MIB))
                    .asString()
                    .contains("limits.bundle-bytes");
            cluster.start(nodes);
            cluster.stop(1);
            put(cluster.running.get(nodes).group("g"), 3, 3 * MIB / 2).orThrow();
            assertThat(length(cluster.running.get(nodes).group("g"), 2)).isEqualTo("" + 3 * MIB / 2);
        }
    }
}
