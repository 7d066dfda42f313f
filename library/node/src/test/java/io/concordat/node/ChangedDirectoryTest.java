package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.error.StartRefused;
import io.concordat.files.AddressOverrides;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.services.counter.CounterClient;
import io.concordat.storage.internal.files.DurableFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What changes of the cluster do to the files and ports of a node. */
@Tag("slow")
class ChangedDirectoryTest {
    @TempDir
    Path directory;

    private PortCluster cluster;

    private void start(int nodes, Map<String, String> settings) throws Exception {
        cluster = new PortCluster(directory, "raft", nodes, settings);
        cluster.startAll();
    }

    @AfterEach
    void close() {
        cluster.close();
        assertThat(cluster.failures).isEmpty();
    }

    @Test
    void theDataFormatRisesOnlyWithAChangeThatPassesTheChecksOfAStart() throws Exception {
        start(1, Map.of());
        assertThatThrownBy(() -> cluster.admin.set("limits.state-bytes", "8GiB"))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("jvm.heap");
        assertThatThrownBy(() -> cluster.admin.change(next -> next.withSetting("raft.leese", "true")))
                .hasMessageContaining("perhaps raft.lease");
        assertThatThrownBy(() -> cluster.admin.change(next -> next.withSetting("raft.heartbeat-interval", "10s")))
                .hasMessageContaining("raft.election-timeout");
        assertThatThrownBy(() -> cluster.admin.change(next -> next.withRevision(99)))
                .hasMessageContaining("revision 99");
        assertThatThrownBy(() -> cluster.admin.set("limiter.keys", "no key")).hasMessageContaining("services");
        assertThatThrownBy(() -> cluster.admin.change(
                        next -> next.withMember(next.roster().members().get(0).withKey(Bytes.wrap(new byte[32])))))
                .hasMessageContaining("node.key");
        assertThatThrownBy(() -> cluster.admin.addLearner(Bytes.wrap(new byte[32]), new MemberAddress("a b", 1, 2)))
                .hasMessageContaining("a b");
        assertThat(cluster.home(1).resolve("data/IDENTITY")).content().startsWith("concordat-data 2\n");

        cluster.admin.set(
                "limiter.keys",
                ClientFile.read(directory.resolve("admin.toml"))
                        .key()
                        .publicKey()
                        .toHex());

        assertThat(cluster.home(1).resolve("data/IDENTITY")).content().startsWith("concordat-data 4\n");
        assertThat(add(cluster.restart(1))).isEqualTo(1);
    }

    @Test
    void anEditThatWouldBeIgnoredIsRefusedAndOneThatMatchesAnEpochIsNot() throws Exception {
        start(1, Map.of());
        cluster.admin.set("raft.lease", "true");
        cluster.stop(1);
        Path file = cluster.home(1).resolve(ClusterFile.NAME);
        String original = Files.readString(file);
        String key = ClientFile.read(directory.resolve("client.toml"))
                .key()
                .publicKey()
                .toHex();

        Files.writeString(file, original.replace(key, "ab".repeat(32)));
        assertThatThrownBy(() -> cluster.start(1))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("edited (clients)", "epoch 1");
        Files.writeString(file, original + "limits.sessions = \"50000\"\n");
        assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("edited (limits.sessions)");

        Files.writeString(file, original + "raft.lease = \"true\"\n");
        cluster.start(1);
        cluster.admin.set("limits.sessions", "60000");
        assertThat(add(cluster.restart(1))).isEqualTo(1);
    }

    @Test
    void aClusterThatHasMovedAsAWholeRunsAtTheAddressesOfItsFiles() throws Exception {
        start(2, Map.of());
        cluster.admin.move(2, cluster.address(3));
        cluster.stop(1);
        cluster.stop(2);
        for (int node = 1; node <= 2; node++) {
            Path file = cluster.home(node).resolve(ClusterFile.NAME);
            String text = Files.readString(file);
            for (int moved = 1; moved <= 2; moved++) {
                MemberAddress from = cluster.address(moved);
                MemberAddress to = cluster.address(moved + 4);
                text = text.replace("port = " + from.peerPort(), "port = " + to.peerPort())
                        .replace("port = " + from.clientPort(), "port = " + to.clientPort());
            }
            Files.writeString(file, text);
            cluster.start(node);
        }

        assertThat(((RunningNode) cluster.running.get(2)).entry().peerPort())
                .isEqualTo(cluster.address(6).peerPort());
        assertThat(add(cluster.running.get(1))).isEqualTo(1);
        // Clients must find the node that was moved before, too.
        cluster.running.get(1).transferLeadership("main", 2).join();
        assertThat(add(cluster.running.get(1))).isEqualTo(2);
    }

    @Test
    void anOverrideReachesAJoinedMemberAtAnAddressThatWasAgreedBefore() throws Exception {
        start(1, Map.of());
        cluster.admin.promote(cluster.join());
        cluster.admin.move(2, cluster.address(3));
        cluster.stop(1);
        cluster.stop(2);
        String override = "1 = '127.0.0.1:" + cluster.address(4).peerPort() + "'\n2 = '127.0.0.1:"
                + cluster.address(2).peerPort() + "'\n";
        for (Path each : List.of(directory, cluster.home(1), cluster.home(2))) {
            Files.writeString(each.resolve(AddressOverrides.NAME), override);
        }
        cluster.startAll();
        assertThat(add(cluster.start(2))).isEqualTo(1);

        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            assertThat(admin.move(2, cluster.address(2))
                            .roster()
                            .member(2)
                            .orElseThrow()
                            .peerPort())
                    .isEqualTo(((RunningNode) cluster.running.get(2)).entry().peerPort());
        }
    }

    @Test
    void aNodeThatCannotListenAsksWhetherItWasMoved() throws Exception {
        start(1, Map.of());
        int learner = cluster.join();
        cluster.stop(learner);
        try (ServerSocket taken = new ServerSocket(cluster.address(learner).peerPort())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> cluster.admin.move(1, new MemberAddress("localhost", port, port + 5)))
                    .hasMessageContaining("cannot listen on localhost:" + port);
            cluster.admin.move(learner, cluster.address(3));

            assertThat(((RunningNode) cluster.start(learner)).entry().peerPort())
                    .isEqualTo(cluster.address(3).peerPort());
        }
    }

    @Test
    void aMovedNodeOpensItsNewPortsAndFreesTheOldOnes() throws Exception {
        start(1, Map.of("http.enabled", "true"));
        cluster.admin.move(1, cluster.address(2));

        int http = cluster.address(2).peerPort() + 2;
        eventually("the HTTP port has moved", () -> status(http).contains("\"node\":1"));
        for (int i = 0; i < 3; i++) {
            int old = cluster.address(1).peerPort() + i;
            eventually("port " + old + " is free", () -> isFree(old));
        }
        assertThat(((RunningNode) cluster.restart(1)).entry().peerPort())
                .isEqualTo(cluster.address(2).peerPort());
        assertThat(add(cluster.running.get(1))).isEqualTo(1);
    }

    @Test
    void aRotatedKeyReplacesTheOldOneAndOutlivesALostDisk() throws Exception {
        start(3, Map.of());
        cluster.admin.rotateKey(1);
        Bytes key = cluster.admin.rotateKey(1).roster().member(1).orElseThrow().key();
        eventually("only the new key is left", () -> keys(cluster.home(1)).equals(List.of(key)));
        assertThat(add(cluster.running.get(1))).isEqualTo(1);

        cluster.stop(1);
        DurableFiles.deleteTree(cluster.home(1).resolve("data"));
        eventually("the node has recovered", cluster.start(1)::ready);
        cluster.stop(2);

        assertThat(add(cluster.running.get(1))).isEqualTo(2);
    }

    /** A container may get its configuration anew at each start; then only the data directory lasts. */
    @Test
    void theDataDirectoryAloneCarriesEpochsAndKeys() throws Exception {
        start(1, Map.of());
        Path home = cluster.home(1);
        String firstKey = Files.readString(home.resolve("node.key"));
        Configuration rotated = cluster.admin.rotateKey(1);
        cluster.stop(1);
        try (Stream<Path> files = Files.list(home)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("epochs|node-.*\\.key")) {
                    Files.delete(file);
                }
            }
        }
        Files.writeString(home.resolve("node.key"), firstKey);

        assertThat(cluster.start(1).configuration()).isEqualTo(rotated);
        assertThat(add(cluster.running.get(1))).isEqualTo(1);
    }

    @Test
    void oneDamagedCopyOfTheEpochsIsRepairedAndTwoAreRefused() throws Exception {
        start(1, Map.of());
        cluster.admin.upgrade();
        cluster.stop(1);
        Path copy = cluster.home(1).resolve("epochs");
        String whole = Files.readString(copy);
        Files.writeString(copy, whole.substring(0, whole.length() / 2));
        cluster.start(1);
        assertThat(copy).hasContent(whole);
        cluster.stop(1);

        Files.writeString(copy, "");
        Files.writeString(cluster.home(1).resolve("data/epochs"), "");
        assertThatThrownBy(() -> cluster.start(1)).hasMessageContainingAll("epochs is damaged", "another node");

        Files.delete(copy);
        Files.delete(cluster.home(1).resolve("data/epochs"));
        assertThat(add(cluster.start(1))).isEqualTo(1);
        eventually("the logs have restored the file", () -> Files.exists(copy));
    }

    @Test
    void anAddedGroupAppearsInClientsListenersMetersAndStatus() throws Exception {
        cluster = new PortCluster(
                directory,
                "raft",
                1,
                Map.of("services", "lock", "http.enabled", "true", "limits.state-bytes", "16MiB"));
        cluster.program = node -> node.host("later", Tally::new);
        Node node = cluster.start(1);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new NodeMetrics(node).bindTo(registry);
        BlockingQueue<Configuration> heard = new LinkedBlockingQueue<>();
        node.onConfigurationChange(heard::add);
        node.group("main");
        assertThatThrownBy(() -> node.group("later")).hasMessageContaining("[main]");

        Configuration added = cluster.admin.set("groups", "later");

        assertThat(heard.poll(60, TimeUnit.SECONDS)).isEqualTo(added);
        BlockingQueue<Long> changes = new LinkedBlockingQueue<>();
        node.listen("later", 0, batch -> changes.add(batch.index()));
        assertThat(node.group("later").submit(Bytes.utf8("x")).get().orThrow().toUtf8())
                .isEqualTo("1");
        assertThat(changes.poll(60, TimeUnit.SECONDS)).isPositive();
        eventually(
                "the group has meters",
                () -> registry.find("concordat.commands").tag("group", "later").meter() != null);
        assertThat(status(cluster.address(1).peerPort() + 2)).contains("\"group\":\"later\"");
        cluster.admin.set("services", "lock,counter");
        assertThat(add(node)).isEqualTo(1);
    }

    private static long add(Node node) throws Exception {
        return CounterClient.of(node.group("main")).add("x", 1).get().orThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static String status(int port) {
        try {
            return HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/status"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    /** The distinct public keys of all key files of a node; empty while one is being replaced. */
    private static List<Bytes> keys(Path home) {
        try (Stream<Path> beside = Files.list(home);
                Stream<Path> inData = Files.list(home.resolve("data"))) {
            return Stream.concat(beside, inData)
                    .filter(file -> file.toString().endsWith(".key"))
                    .map(ChangedDirectoryTest::key)
                    .distinct()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static Bytes key(Path file) {
        try {
            return Ed25519Key.read(file).publicKey();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
