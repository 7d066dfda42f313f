package io.concordat.cli.live;

import static io.concordat.cli.Eventually.timesOutWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.cli.Ran;
import io.concordat.files.ClusterFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands for operators cover all groups unless one is named. */
@Tag("slow")
class AllGroupsTest {
    private final Path home;
    private final List<Node> nodes = new ArrayList<>();
    private final CompletableFuture<Void> fourthMayExecute = new CompletableFuture<>();

    AllGroupsTest(@TempDir Path home) {
        this.home = home;
    }

    /** An empty command stores the number of the member, so that the states differ. */
    private final class Seats implements StateMachine {
        private final int member;
        private @Nullable KeyedState state;

        Seats(int member) {
            this.member = member;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            if (member == 4) {
                fourthMayExecute.join();
            }
            Objects.requireNonNull(state)
                    .put(Bytes.utf8("k"), command.bytes().isEmpty() ? Bytes.utf8("member " + member) : command.bytes());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            throw new IllegalArgumentException("not a query of this machine");
        }
    }

    private void start(String protocol, int members) throws Exception {
        Map<String, String> settings = Map.of("groups", "seats", "pbft.checkpoint-interval", "8", "tls", "false");
        new ClusterInit(
                        home,
                        protocol,
                        members,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10 * members),
                        settings,
                        false)
                .write();
        for (int id = 1; id <= members; id++) {
            int member = id;
            nodes.add(Concordat.node(home.resolve("node-" + id))
                    .host("seats", () -> new Seats(member))
                    .start());
        }
        run("health --timeout 30s").exits(0);
    }

    private Ran run(String command) {
        return Ran.json((command + " --cluster " + home).split(" ", -1));
    }

    @AfterEach
    void stop() {
        fourthMayExecute.complete(null);
        nodes.forEach(Node::close);
    }

    @Test
    void snapshotsTransfersAndStatusReachEveryGroup() throws Exception {
        start("raft", 3);
        assertThat(run("snapshot save --all --timeout 30s").exits(0).objects())
                .extracting(row -> row.get("group"))
                .containsExactly("main", "main", "main", "seats", "seats", "seats");
        Map<String, Object> led =
                run("leader transfer 2 --timeout 30s").exits(0).object();
        assertThat(led).containsEntry("leader", 2L);
        assertThat(String.valueOf(led.get("groups"))).contains("seats={leader=2");

        nodes.get(0).group("seats").submit(Bytes.EMPTY).join().orThrow();
        assertThat(run("status --group main").exits(0).objects()).hasSize(3);
        assertThat(run("status").exits(7).error().toString()).contains("group seats", "No state has a majority");
    }

    @Test
    void groupsOfATypeAreCreatedListedAndRemovedOnlyWithAConfirmation() throws Exception {
        new ClusterInit(home, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of("tls", "false"), false)
                .write();
        nodes.add(Concordat.node(home.resolve("node-1"))
                .hostType("hall", name -> new Seats(1))
                .start());
        run("group create --type shop a").exits(8);
        run("group create --type hall a b").exits(0);
        assertThat(run("group remove a").exits(2).error().toString()).contains("not confirmed");
        assertThat(run("group remove main --yes").exits(2).error().toString()).contains("cannot be removed");
        assertThat(run("group unregister hall").exits(2).error().toString()).contains("still has groups");
        assertThat(run("group remove a none --yes").exits(0).object()).containsEntry("removed", List.of("a"));
        run("group create --type hall a").exits(0);
        assertThat(run("group ls").exits(0).objects())
                .extracting(row -> row.get("group") + " " + row.get("number") + " " + row.get("type"))
                .containsExactly("main 0 null", "b 2 hall", "a 3 hall");
        nodes.get(0).group("a").submit(Bytes.utf8("seat")).join().orThrow();
        assertThat(run("status").exits(0).objects()).hasSize(3);
        long paid = nodes.get(0).status("a").commitIndex();
        nodes.get(0).close();
        String stopped = home.resolve("node-1").toString();
        Map<?, ?> logs =
                (Map<?, ?>) Ran.json("verify", stopped).exits(0).object().get("groups");
        assertThat(logs.keySet()).map(String::valueOf).containsExactlyInAnyOrder("main", "b", "a");
        assertThat((Long) ((Map<?, ?>) logs.get("a")).get("lastIndex")).isGreaterThanOrEqualTo(paid);
        assertThat(Ran.concordat("verify", stopped).out())
                .containsPattern("group main: .epoch=[1-9]")
                .doesNotContain("lastIndex: ");
    }

    @Test
    void manyGroupsAreVisitedOnFewConnections(@TempDir Path through) throws Exception {
        List<String> groups = IntStream.range(0, 47).mapToObj(n -> "g" + n).toList();
        Map<String, String> settings = Map.of("groups", String.join(",", groups), "tls", "false");
        new ClusterInit(home, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), settings, false).write();
        var builder = Concordat.node(home.resolve("node-1"));
        groups.forEach(group -> builder.host(group, () -> new Seats(1)));
        nodes.add(builder.start());
        run("health --timeout 30s").exits(0);

        int port = PortAllocator.freeRun(1);
        int real = ClusterFile.read(home.resolve("cluster.toml")).node(1).clientPort();
        Files.copy(home.resolve("client.toml"), through.resolve("client.toml"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(
                through.resolve("cluster.toml"),
                Files.readString(home.resolve("cluster.toml"))
                        .replace("client-port = " + real, "client-port = " + port));
        try (SilentProxy proxy = new SilentProxy(port, real, Long.MAX_VALUE)) {
            assertThat(Ran.json("status", "--timeout", "30s", "--cluster", through.toString())
                            .exits(0)
                            .objects())
                    .hasSize(48)
                    .allSatisfy(row -> assertThat(row).containsEntry("reachable", true));
            assertThat(proxy.connections()).isBetween(2, 8);
        }
    }

    @Test
    @Tag("nightly")
    void snapshotsOfAllPbftReplicasWaitForALaggingOne() throws Exception {
        start("pbft", 4);
        nodes.get(0).group("seats").submit(Bytes.utf8("x")).join().orThrow();
        timesOutWith("node 4 has not caught up", 3_000, this::run, "snapshot save --all --group seats")
                .exits(3);

        fourthMayExecute.complete(null);
        assertThat(run("snapshot save --all --timeout 30s").exits(0).objects()).hasSize(8);
    }
}
