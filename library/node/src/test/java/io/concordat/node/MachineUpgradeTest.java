package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.Limits;
import io.concordat.error.StartRefused;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.Services;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A second version of a machine goes out member by member, while its timers run. */
@Tag("slow")
class MachineUpgradeTest {
    private static final Supplier<StateMachine> FIRST = MachineUpgradeTest::first;
    private static final Supplier<StateMachine> SECOND = MachineUpgradeTest::second;

    private static StateMachine first() {
        return new Ticker("1", 20);
    }

    private static StateMachine second() {
        return new Ticker("2", 30);
    }

    @ParameterizedTest
    @ValueSource(strings = "raft")
    void theOldVersionRunsUntilAllHaveTheNewOneAndItIsActivated(String protocol) {
        try (TestCluster cluster = (protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4))
                .host("g", FIRST)
                .start()) {
            Group group = cluster.group("g");
            assertThat(send(group, "a")).isEqualTo("1 in version 1");
            cluster.deploy(1, "g", List.of(FIRST, SECOND));
            cluster.upgrade();
            assertThat(send(group, "b")).as("one member has the new version").isEqualTo("2 in version 1");
            cluster.deploy("g", List.of(FIRST, SECOND));
            assertThat(send(group, "c")).isEqualTo("3 in version 1");

            cluster.upgrade();

            assertThat(send(group, "d")).isEqualTo("4 in version 2");
            assertThat(ask(group, "opened by 2")).isEqualTo("after 3");
            assertThat(ask(group, "a")).isEqualTo("version 1");
            eventually("the timer continues", () -> !ask(group, "ticks of 2").equals("0"));
            cluster.deploy("g", List.of(SECOND));
            assertThat(send(group, "e")).isEqualTo("5 in version 2");
            assertThat(ask(group, "opened by 2")).isEqualTo("after 3");
        }
    }

    /** The simulator upgrades machines under PBFT in each build. */
    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = "pbft")
    void theRolloutIsTheSameUnderPbft(String protocol) {
        theOldVersionRunsUntilAllHaveTheNewOneAndItIsActivated(protocol);
    }

    @Test
    void aMemberWithoutTheNeededVersionDoesNotStartAndNamesIt() {
        try (TestCluster cluster = TestCluster.raft(3).host("g", FIRST).start()) {
            send(cluster.group("g"), "a");
            cluster.deploy("g", List.of(FIRST, SECOND));
            cluster.upgrade();

            assertThatThrownBy(() -> cluster.deploy(1, "g", List.of(FIRST)))
                    .hasMessageContainingAll("group 'g'", "version '2'", "only [1]");
        }
    }

    @Test
    void aLearnerThatMissedTheRolloutStopsAndNamesTheVersion(@TempDir Path directory) throws Exception {
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, Map.of("groups", "g", "jvm.heap", "256MiB"))) {
            cluster.program = node -> node.host("g", FIRST).host("g", SECOND);
            cluster.startAll();
            cluster.program = node -> node.host("g", FIRST);
            int learner = cluster.join();
            cluster.stop(learner);
            cluster.admin.upgrade();

            cluster.start(learner);

            eventually("the learner has stopped", () -> !cluster.failures.isEmpty());
            assertThat(cluster.failures.get(0)).contains("version '2'");
        }
    }

    /** The snapshots lie on both sides of a tick, and the new version would not have been due between them. */
    @Test
    void aLaterDeadlineOfTheNewVersionHidesNoTimerOfTheOldOne(@TempDir Path directory) throws Exception {
        try (PortCluster cluster = new PortCluster(directory, "raft", 3, Map.of("groups", "g"));
                ConcordatClient admin = ConcordatClient.connect(directory.resolve("admin.toml"))) {
            cluster.program = node -> node.host("g", FIRST);
            cluster.startAll();
            Group group = admin.group("g");
            Administration snapshots = Administration.through(((ClientGroup) group).client());
            send(group, "a");
            for (int node = 1; node <= 3; node++) {
                String ticks = ask(group.readingAt(node), "ticks of 1");
                eventually("a further tick", () -> !ask(group, "ticks of 1").equals(ticks));
                snapshots.saveSnapshot(node, Duration.ofSeconds(60)).get();
            }
            cluster.program = node -> node.host("g", FIRST).host("g", () -> new Ticker("2", 3_600_000));
            for (int node = 1; node <= 3; node++) {
                cluster.restart(node);
            }

            cluster.admin.upgrade();

            String ticks = ask(group, "ticks of 1");
            for (int node = 1; node <= 3; node++) {
                cluster.restart(node);
                assertThat(ask(group.readingAt(node), "ticks of 1")).isEqualTo(ticks);
            }
            assertThat(send(group, "b")).isEqualTo("2 in version 2");
        }
    }

    @Test
    void aClusterThatNeverChangedKeepsTheVersionOfItsLog(@TempDir Path directory) throws Exception {
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, Map.of("groups", "g"))) {
            cluster.program = node -> node.host("g", SECOND);
            send(cluster.start(1).group("g"), "a");
            cluster.program = node -> node.host("g", FIRST).host("g", SECOND).host("g", () -> new Ticker("3", 20));

            assertThat(send(cluster.restart(1).group("g"), "b")).isEqualTo("2 in version 2");
        }
    }

    @Test
    void aGroupOfOneActivatesItsNewestVersionAndItsSettingsWhenItStarts(@TempDir Path home) throws Exception {
        try (Node node = alone(home).host("g", FIRST).start()) {
            send(node.group("g"), "a");
        }
        assertThatThrownBy(() -> alone(home).host("g", SECOND).start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("state machine was 1 and is 2", "both versions");
        try (Node node = alone(home).host("g", FIRST).host("g", SECOND).start()) {
            assertThat(send(node.group("g"), "b")).isEqualTo("2 in version 2");
        }
        try (Node node =
                alone(home).host("g", SECOND).set("limits.sessions", "50000").start()) {
            assertThat(send(node.group("g"), "c")).isEqualTo("3 in version 2");
            assertThat(ask(node.group("g"), "opened by 2")).isEqualTo("after 1");
            assertThat(node.configuration().settings().values()).containsEntry("limits.sessions", "50000");
        }
    }

    private static NodeBuilder alone(Path home) {
        return Concordat.node(home).raft("one=127.0.0.1:7400");
    }

    /** Public, with a public constructor, for the service loader. */
    public static final class TickerService implements ServiceProvider {
        private final Supplier<StateMachine> machines;

        public TickerService() {
            this(SECOND);
        }

        private TickerService(Supplier<StateMachine> machines) {
            this.machines = machines;
        }

        @Override
        public String name() {
            return "ticker";
        }

        @Override
        public StateMachine create(Limits limits) {
            return machines.get();
        }

        @Override
        public List<ServiceProvider> olderVersions() {
            return List.of(new TickerService(FIRST));
        }
    }

    @Test
    void aServiceMayOfferSeveralVersions(@TempDir Path classes) throws Exception {
        Path list = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(list.resolve(ServiceProvider.class.getName()), TickerService.class.getName());
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, usual)) {
            Thread.currentThread().setContextClassLoader(loader);
            try (TestCluster cluster =
                    TestCluster.raft(1).services("counter", "ticker").start()) {
                String command = Services.prefix("ticker").toUtf8() + "a";
                assertThat(send(cluster.group("main"), command)).endsWith("1 in version 1");

                assertThat(cluster.upgrade().group("main").orElseThrow().versions())
                        .containsExactly("2", "2");

                assertThat(send(cluster.group("main"), command)).endsWith("2 in version 2");
            }
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    private static String send(Group group, String command) {
        return group.within(Duration.ofSeconds(60))
                .submit(Bytes.utf8(command))
                .join()
                .orThrow()
                .toUtf8();
    }

    private static String ask(Group group, String key) {
        return group.within(Duration.ofSeconds(60))
                .query(Bytes.utf8(key))
                .join()
                .orThrow()
                .toUtf8();
    }
}
