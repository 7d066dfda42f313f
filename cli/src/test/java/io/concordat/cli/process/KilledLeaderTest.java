package io.concordat.cli.process;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The story of the first five minutes, with processes that die: nothing acknowledged is lost. */
@Tag("process")
class KilledLeaderTest {
    @TempDir
    Path home;

    private Shell shell;

    @BeforeEach
    void init() throws Exception {
        shell = new Shell(home);
        shell.inProcess("init ./c --set jvm.heap=128MiB --base-port " + PortAllocator.freeRun(30))
                .exits(0);
    }

    @AfterEach
    void down() {
        new NodeProcesses(home.resolve("c")).stopAll();
    }

    @Test
    void theOthersGoOnAndItCatchesUp() throws Exception {
        upNamesANodeWithAnotherSettingAndStartsItOnceItIsCorrected();
        shell.inProcess("counter add hits 5 --cluster ./c --timeout 30s").exits(0);
        long leader = leader();
        long pid = pid(leader);
        assertThat(pid).isPositive();
        shell.run("kill -9 $(cat c/node-" + leader + "/pid)").exits(0);

        assertThat(shell.inProcess("counter get hits --cluster ./c --timeout 30s -o json")
                        .exits(0)
                        .object())
                .containsEntry("value", 5L);
        assertThat(shell.inProcess("counter add hits 2 --cluster ./c --timeout 30s -o json")
                        .exits(0)
                        .object())
                .containsEntry("value", 7L);
        assertThat(pid(leader)).as("ps sees that it is gone").isZero();
        assertThat(leader()).isNotEqualTo(leader);

        assertThat(shell.concordat("cluster up c -o json").exits(0).object()).containsEntry("started", List.of(leader));
        awaitEqualHashes();
        assertThat(shell.inProcess("cluster logs ./c " + leader + " -o json")
                        .exits(0)
                        .objects())
                .as("each of its two incarnations said ready")
                .filteredOn(line -> ((String) line.get("line")).startsWith("ready node=" + leader))
                .hasSize(2);

        aHalfDeadClusterGoesDownAndADeadOneToo(leader);
        shell.inProcess("health --cluster ./c --timeout 300ms").exits(3);
        shell.inProcess("verify ./c/node-" + leader).exits(0);
    }

    @Tag("nightly")
    @Test
    void aNodeWithoutItsDiskLogsOnceThatItsStateIsLostAndOnceThatItHasRecovered() throws Exception {
        shell.concordat("cluster up c").exits(0);
        shell.inProcess("counter add hits 5 --cluster ./c --timeout 30s").exits(0);
        long leader = leader();
        shell.run("kill -9 $(cat c/node-" + leader + "/pid)").exits(0);
        awaitGone(leader);
        shell.run("rm -r c/node-" + leader + "/data").exits(0);
        shell.inProcess("counter add hits 2 --cluster ./c --timeout 30s").exits(0);

        shell.concordat("cluster up c").exits(0);
        eventually("the lost state is recovered", () -> countLogLines(leader, "has recovered its state") > 0);
        assertThat(countLogLines(leader, "has recovered its state")).isEqualTo(1);
        assertThat(countLogLines(leader, "lost its disk state"))
                .as("however often its degree changes")
                .isEqualTo(1);
    }

    /** {@code cluster up} is done when every node has joined, and not when every process runs. */
    private void upNamesANodeWithAnotherSettingAndStartsItOnceItIsCorrected() throws Exception {
        Path file = home.resolve("c/node-3/cluster.toml");
        String equal = Files.readString(file);
        Files.writeString(file, equal.replace("[settings]", "[settings]\nlimits.name-bytes = \"16B\""));
        assertThat(shell.concordat("cluster up c").exits(8).err())
                .contains("node 3 has not joined: limits.name-bytes differs in cluster.toml: 16B at node 3");

        Files.writeString(file, equal);
        shell.inProcess("cluster down ./c/node-3").exits(0);
        assertThat(shell.concordat("cluster up c -o json").exits(0).object())
                .containsEntry("started", List.of(3L))
                .containsEntry("nodes", 3L);
    }

    private void aHalfDeadClusterGoesDownAndADeadOneToo(long survivor) throws Exception {
        for (long node = 1; node <= 3; node++) {
            if (node != survivor) {
                shell.run("kill -9 $(cat c/node-" + node + "/pid)").exits(0);
                awaitGone(node);
            }
        }
        assertThat(shell.inProcess("cluster down ./c -o json").exits(0).object())
                .containsEntry("stopped", List.of(survivor));
        assertThat(shell.inProcess("cluster down ./c -o json").exits(0).object())
                .containsEntry("stopped", List.of());
        for (Map<String, Object> node :
                shell.inProcess("cluster ps ./c -o json").exits(0).objects()) {
            assertThat(node.keySet()).containsExactly("node", "pid", "state", "client");
            assertThat(node).containsEntry("state", "stopped");
        }
        // The pid in a file may belong to another process by now, such as this test, which is older than the file.
        shell.run("echo " + ProcessHandle.current().pid() + " > c/node-1/pid; touch -d '1 hour ago' c/node-1/pid")
                .exits(0);
        assertThat(shell.inProcess("cluster ps ./c -o json").exits(0).objects().get(0))
                .as("the number is older than the process that has it")
                .containsEntry("state", "stopped");
    }

    private long leader() {
        List<Long> leaders = new ArrayList<>();
        eventually(
                "a node leads",
                () -> leaders.addAll(shell.inProcess("status --cluster ./c -o json").objects().stream()
                        .filter(node -> "leader".equals(node.get("role")))
                        .map(node -> (Long) node.get("node"))
                        .toList()));
        return leaders.get(0);
    }

    private long pid(long node) {
        return (Long) shell.inProcess("cluster ps ./c -o json")
                .exits(0)
                .objects()
                .get((int) node - 1)
                .get("pid");
    }

    private void awaitGone(long node) {
        eventually("a killed process ends", () -> pid(node) == 0);
    }

    /** Lines of the node's log that say so. */
    private long countLogLines(long node, String text) {
        return shell.inProcess("cluster logs ./c " + node + " -o json").exits(0).objects().stream()
                .filter(line -> ((String) line.get("line")).contains(text))
                .count();
    }

    private void awaitEqualHashes() {
        eventually("all three have the same state", () -> {
            List<Map<String, Object>> nodes =
                    shell.inProcess("status --cluster ./c -o json").exits(0).objects();
            return nodes.stream()
                                    .filter(n -> Boolean.TRUE.equals(n.get("reachable")))
                                    .count()
                            == 3
                    && nodes.stream().map(n -> n.get("stateHash")).distinct().count() == 1
                    && !nodes.get(0).get("stateHash").equals("");
        });
    }
}
