package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program hosts members of a replicated cluster, and a state machine of its own, through the public API. */
@Tag("slow")
@Tag("smoke")
class MemberTest {
    @TempDir
    Path home;

    private final TreeMap<Integer, Node> members = new TreeMap<>();

    @AfterEach
    void close() {
        members.values().forEach(Node::close);
        members.clear();
    }

    @Test
    void F16_everyMemberOfARaftGroupExecutesCommandsAlsoWhenAnotherLeads() throws Exception {
        init("raft", 3);
        startAll(3);
        for (int node = 1; node <= 3; node++) {
            assertThat(submit(node, "from " + node)).isEqualTo(Integer.toString(node));
        }
        int leader = members.values().stream()
                .filter(node -> node.status("ledger").role().equals("leader"))
                .mapToInt(Node::id)
                .findFirst()
                .orElseThrow();
        members.remove(leader).close();
        assertThat(submit(members.firstKey(), "after the leader has stopped")).isEqualTo("4");
        members.put(leader, member(leader).start());
        assertThat(submit(leader, "after its return")).isEqualTo("5");
    }

    @Test
    void F16_everyMemberOfAPbftGroupExecutesCommands() throws Exception {
        init("pbft", 4);
        startAll(4);
        for (int node = 1; node <= 4; node++) {
            assertThat(submit(node, "from " + node)).isEqualTo(Integer.toString(node));
        }
    }

    @Test
    void F16_theServicesOfTheClusterStayBesideTheProgramsOwnGroup() throws Exception {
        init("raft", 1);
        startAll(1);
        try (LockClient locks = LockClient.of(members.get(1).group("main"), PatientLocks.OPTIONS);
                HeldLock held = locks.acquire("orders/42")) {
            assertThat(held.fence()).isPositive();
        }
        assertThatThrownBy(() -> members.get(1).group("other")).hasMessageContaining("[ledger, main]");
    }

    @Test
    void F16_aMemberThatHostsOtherGroupsThanTheClusterHasDoesNotStart() throws Exception {
        init("raft", 3);
        assertThatThrownBy(() -> Concordat.node(home.resolve("c/node-1")).start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("group 'ledger'")
                .hasMessageContaining("host(\"ledger\", …)");
        assertThatThrownBy(() -> Concordat.node(home.resolve("c/node-1"))
                        .host("legder", new Tally())
                        .start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("group 'ledger'", "[legder]");
        assertThatThrownBy(() -> member(1).host("main", new Tally()).start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("[counter, lock, limiter]");
    }

    @Test
    void F16_settingsAreAppliedOrRefusedWithTheNearestKey() throws Exception {
        init("raft", 1);
        assertThatThrownBy(() -> member(1).set("client.timeot", "1s").start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("client.timeout");
        assertThatThrownBy(() -> member(1).set("raft.election-timeout", "1s").start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("cluster.toml");
        assertThatThrownBy(() -> member(1).set("listen", "192.0.2.1").start())
                .as("an address this machine does not have")
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("192.0.2.1");
    }

    @Test
    void F01_membersWithOtherVersionsOfAStateMachineDoNotReplicateWithEachOther() throws Exception {
        init("raft", 3);
        for (int node = 1; node <= 3; node++) {
            members.put(
                    node,
                    Concordat.node(home.resolve("c/node-" + node))
                            .host("ledger", new Tally("version " + node))
                            .set("client.timeout", "5s")
                            .start());
        }
        assertThat(members.get(1).group("ledger").submit(Bytes.utf8("x")).get(20, SECONDS))
                .isInstanceOfSatisfying(Outcome.Refused.class, refused -> assertThat(refused.code())
                        .isIn("NO_QUORUM", "TIMEOUT"));
    }

    /** All nodes crash, and their directories are copied to new disks: none has a peer to recover from. */
    @Test
    void D2_aGroupServesAgainWhenTheOperatorAcceptsItsMovedDirectories() throws Exception {
        init("raft", 3);
        startAll(3);
        assertThat(submit(1, "before the crash")).isEqualTo("1");
        Path moved = home.resolve("moved");
        copy(home.resolve("c"), moved);
        close();
        Files.move(home.resolve("c"), home.resolve("lost"));
        Files.move(moved, home.resolve("c"));

        startAll(3);
        close();
        for (int node = 1; node <= 3; node++) {
            assertThat(RunningNode.acceptMoved(home.resolve("c/node-" + node))).containsExactly("main", "ledger");
        }
        startAll(3);
        assertThat(submit(1, "after the move")).isEqualTo("2");
    }

    /** A running node may rename a file that ends with ".next" at any moment. */
    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        if (!Files.isDirectory(from)) {
            return;
        }
        try (Stream<Path> all = Files.list(from)) {
            for (Path path : all.toList()) {
                if (!path.endsWith("LOCK") && !path.toString().endsWith(".next")) {
                    copy(path, to.resolve(path.getFileName()));
                }
            }
        }
    }

    private void init(String protocol, int nodes) throws IOException {
        new ClusterInit(
                        home.resolve("c"),
                        protocol,
                        nodes,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10 * nodes),
                        Map.of("groups", "ledger"),
                        false)
                .write();
    }

    private NodeBuilder member(int node) {
        return Concordat.node(home.resolve("c/node-" + node)).host("ledger", new Tally());
    }

    private void startAll(int nodes) throws StartRefused {
        for (int node = 1; node <= nodes; node++) {
            members.put(node, member(node).start());
        }
    }

    private String submit(int node, String command) throws Exception {
        return members.get(node)
                .group("ledger")
                .submit(Bytes.utf8(command))
                .get(20, SECONDS)
                .orThrow()
                .toUtf8();
    }
}
