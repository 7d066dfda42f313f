package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.change.ClusterMember;
import io.concordat.client.ClientException;
import io.concordat.client.MemberAddress;
import io.concordat.config.Settings;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.NewMember;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.protocol.Receipt;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.remote.Receipts;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes from Java, and the clients that follow them, over real connections. */
@Timeout(180)
@Tag("slow")
class ConcordatAdminTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path home;
    private final Map<Integer, Node> members = new TreeMap<>();
    private final List<ConcordatClient> clients = new ArrayList<>();
    private ClusterFile first;
    private ConcordatAdmin admin;

    ConcordatAdminTest(@TempDir Path home) {
        this.home = home;
    }

    private void start(int nodes) throws Exception {
        int ports = PortAllocator.freeRun(10 * nodes);
        first = new ClusterInit(home, "raft", nodes, List.of("127.0.0.1"), ports, Map.of(), false).write();
        for (int node = 1; node <= nodes; node++) {
            members.put(node, Concordat.node(home.resolve("node-" + node)).start());
        }
        admin = ConcordatAdmin.connect(home.resolve("admin.toml")).within(LONG);
    }

    /** A client that knows only epoch 0. */
    private ConcordatClient connect(String identity) {
        ConcordatClient client = ConcordatClient.connectWithText(identity, first.write(), LONG);
        clients.add(client);
        return client;
    }

    private ConcordatClient connect() throws IOException {
        return connect(Files.readString(home.resolve("client.toml")));
    }

    @AfterEach
    void stop() {
        clients.forEach(ConcordatClient::close);
        admin.close();
        members.values().forEach(Node::close);
    }

    @Test
    void aLockAndEveryCommandLastOverBothSwitches() throws Exception {
        start(4);
        ConcordatClient client = connect();
        HeldLock lock = client.locks(LockOptions.ofTtl(LONG).withTimeout(LONG)).acquire("x");
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicLong added = new AtomicLong();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (running.get()) {
                        assertThat(client.counters().add("n", 1).join().orThrow())
                                .isEqualTo(added.incrementAndGet());
                        Eventually.pace();
                    }
                },
                task -> new Thread(task).start());
        try {
            admin.set("protocol", "pbft");
            Receipts receipts = connect().receipts("main");
            Receipt receipt = receipts.call(group -> CounterClient.of(group).add("proved", 1))
                    .join()
                    .receipt();
            assertThat(receipts.toJson(receipt)).contains("concordat-receipt/2", "\"epoch\":1,");

            CompletableFuture<?> renewed = admin.changes().renew(LONG);
            while (!renewed.isDone()) {
                receipts.verify(receipts.call(group -> CounterClient.of(group).add("proved", 1))
                        .join()
                        .receipt());
            }
            renewed.join();

            admin.set("protocol", "raft");
            long before = added.get();
            eventually("commands continue", () -> added.get() > before || load.isDone());
            receipts.verify(receipt);
        } finally {
            running.set(false);
        }
        load.join();

        assertThat(lock.isHeld()).isTrue();
        assertThat(connect().locks().tryAcquire("x")).isEmpty();
    }

    @Test
    void theFileOfEpochsLeadsToAClusterWithoutItsFirstMember() throws Exception {
        start(1);
        connect().counters().add("n", 7).join().orThrow();
        Ed25519Key key = Ed25519Key.generate(new SecureRandom());
        int port = PortAllocator.freeRun(2);
        ClusterMember added = admin.addLearner(key.publicKey(), new MemberAddress("127.0.0.1", port, port + 1));
        NewMember files = new NewMember(2, key, ClientFile.read(home.resolve("client.toml")), Settings.NONE);
        NewHome.join(home.resolve("new"), first, admin.history(), files);
        members.put(added.node(), Concordat.node(home.resolve("new")).start());

        admin.replace(1, added.node());
        members.remove(1).close();
        admin.rotateKey(added.node());
        assertThat(admin.members()).hasSize(1);
        eventually("it has caught up", () -> admin.members().stream()
                .anyMatch(each -> each.epoch() == 3 && each.lag() == 0));
        admin.close();

        assertThat(EpochsFile.read(home, first).epoch()).isEqualTo(3);
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("client.toml"))) {
            assertThat(client.counters().get("n").join().orThrow()).isEqualTo(7);
            assertThat(client.status().join().leader("main")).isEqualTo(2);
        }
        CounterClient outdated = CounterClient.of(connect().group("main").within(Duration.ofMillis(500)));
        eventually(
                "the refusal names the cure",
                () -> outdated.get("n").join().toString().contains("copy the file epochs"));
    }

    @Test
    void keysGroupsAndSettingsChangeWhileClientsRun() throws Exception {
        start(3);
        ConcordatClient shop = connect(admin.addUnrestrictedClient("shop"));
        assertThat(shop.counters().add("n", 1).join().orThrow()).isEqualTo(1);

        assertThatThrownBy(() -> admin.set("limits.state-bytes", "1GiB"))
                .hasMessageContainingAll("nodes [1, 2, 3]", "jvm.heap");
        admin.set(Map.of("limits.state-bytes", "64MiB", "limits.entry-cache-bytes", "16MiB"));
        admin.addGroup("more", List.of("counter"));
        assertThat(CounterClient.of(connect().group("more")).add("n", 5).join().orThrow())
                .isEqualTo(5);

        assertThat(admin.set("limits.sessions", "50000").epoch()).isEqualTo(4);
        assertThat(admin.set("limits.sessions", "50000").epoch()).isEqualTo(4);
        assertThat(admin.unset("limits.sessions").settings().text("limits.sessions", ""))
                .isEqualTo("100000");
        assertThatThrownBy(() -> admin.set("limits.sesions", "1"))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("perhaps limits.sessions");
        assertThatThrownBy(() -> admin.set("log.sync", "false")).hasMessageContaining("node.toml");
        assertThatThrownBy(() -> admin.set("services", "lock")).hasMessageContaining("can only be extended");
        assertThatThrownBy(() -> admin.set("protocol", "pbft")).hasMessageContaining("at least 4 voters");

        admin.revokeClient("shop");
        assertThat(shop.counters().add("n", 1).join().toString()).contains("WRONG_IDENTITY", "revoked");
    }
}
