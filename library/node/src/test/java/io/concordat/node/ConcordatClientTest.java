package io.concordat.node;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.client.MemberStatus;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.files.ClientFile;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.protocol.Receipt;
import io.concordat.remote.ClusterStatus;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.remote.Receipts;
import io.concordat.remote.SavedSnapshot;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Status, administration, receipts, limits and closing, over real connections. */
@Timeout(120)
@Tag("slow")
class ConcordatClientTest {
    private static final Duration LONG = ofSeconds(30);
    private static final LockOptions LASTING =
            LockOptions.ofTtl(Duration.ofHours(1)).withTimeout(LONG);

    private final Path home;
    private final List<Node> members = new ArrayList<>();
    private final List<ConcordatClient> clients = new ArrayList<>();

    ConcordatClientTest(@TempDir Path home) {
        this.home = home;
    }

    private void init(String protocol, int nodes, Map<String, String> settings) throws Exception {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("groups", "g");
        new ClusterInit(home, protocol, nodes, List.of("127.0.0.1"), PortAllocator.freeRun(10 * nodes), all, false)
                .write();
    }

    private Node start(int node, String version) throws Exception {
        Node member = Concordat.node(home.resolve("node-" + node))
                .host("g", () -> new Tally(version))
                .start();
        members.add(member);
        return member;
    }

    private ConcordatClient connect(String identity) throws IOException {
        ConcordatClient client = ConcordatClient.connectWithText(
                Files.readString(home.resolve(identity)), Files.readString(home.resolve("cluster.toml")), LONG);
        clients.add(client);
        return client;
    }

    private int endSessions(Bytes sessionOrKey) {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            return admin.endSessions("main", sessionOrKey);
        }
    }

    private static String count(Group group) {
        return group.submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }

    @AfterEach
    void stop() {
        clients.forEach(ConcordatClient::close);
        members.forEach(Node::close);
    }

    @Test
    void anInterruptedCloseLeavesNoSessionLockTokenOrThread() throws Exception {
        init("raft", 1, Map.of());
        Group services = start(1, "1").group("main").within(LONG);
        ConcordatClient client = connect("client.toml");
        client.limits().store("a", RateLimit.of(6_400, Duration.ofDays(1_000))).join();
        LocalLimiter limiter = client.limiter("");
        try (LocalLimiter again = client.limiter("")) {
            assertThat(again).isSameAs(limiter);
        }
        while (!limiter.tryTake("a")) {
            client.counters().get("a").get();
        }
        client.locks().close();
        assertThat(client.locks().isClosed()).isFalse();
        client.locks(LASTING).acquire("x");
        CompletableFuture<Thread> loop = new CompletableFuture<>();
        ServiceContext.of(((ClientGroup) client.group("main")).client())
                .schedule(0, () -> loop.complete(Thread.currentThread()));
        Thread thread = loop.get();

        Thread.currentThread().interrupt();
        client.close();
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(thread.isAlive()).isFalse();
        Bytes key = ClientFile.read(home.resolve("client.toml")).key().publicKey();
        assertThat(endSessions(key)).as("sessions left").isZero();
        assertThat(LockClient.of(services, LASTING).tryAcquire("x")).isPresent();
        assertThat(LimiterClient.of(services).take("a", 0).join().remaining()).isEqualTo(6_399);
    }

    @Test
    void aLockHasOneDeadlineInAnOutage() throws Exception {
        init("raft", 1, Map.of());
        ConcordatClient client = connect("client.toml");
        CompletableFuture<HeldLock> patient = client.locks(LASTING.withTimeout(ofMillis(10)))
                .acquireAsync(LockRequest.exclusive("x").within(ofSeconds(90)));
        LockClient hasty = client.locks(LASTING.withTimeout(Duration.ofDays(1)));
        assertThatThrownBy(() -> hasty.acquire("y", ofMillis(200))).hasMessageContaining("NO_QUORUM");
        ClusterStatus status = client.status().join();
        assertThat(status.available()).isFalse();
        assertThat(status.members()).hasSize(2).noneMatch(MemberStatus::reachable);
        start(1, "1");
        assertThat(patient.join().isHeld()).isTrue();
    }

    @Test
    void groupsShareAConnectionAndOneClientTooManyIsBusy() throws Exception {
        init("raft", 1, Map.of("limits.connections-per-client", "4"));
        start(1, "1");
        for (int i = 0; i < 3; i++) {
            connect("client.toml").counters().get("n").join().orThrow();
        }
        ConcordatClient first = connect("client.toml");
        assertThat(count(first.group("g"))).isEqualTo("1");
        assertThat(first.counters().add("n", 1).join().orThrow()).isEqualTo(1);
        ConcordatClient second = connect("client.toml");
        assertThat(second.status().join().members("g").get(0).error()).startsWith("BUSY");
        assertThat(second.group("g").within(ofMillis(50)).submit(Bytes.EMPTY).join())
                .asString()
                .contains("BUSY", "limits.connections-per-client");
        assertThat(first.counters().add("n", 1).thenRun(first::close)).succeedsWithin(LONG);
        assertThat(count(second.group("g"))).isEqualTo("2");
    }

    @Test
    void closingAfterTheSnapshotDoesNotPreventAnUpgrade() throws Exception {
        init("raft", 1, Map.of());
        Node member = start(1, "1");
        ConcordatClient admin = connect("admin.toml");
        count(member.group("g"));
        count(admin.group("g"));
        admin.counters().add("n", 1).join().orThrow();
        assertThatThrownBy(() -> admin.receipts("g")).hasMessageContaining("--protocol pbft");
        try (ConcordatAdmin ordinary = ConcordatAdmin.connect(home.resolve("client.toml"))) {
            assertThatThrownBy(ordinary::saveSnapshots).hasMessageContaining("WRONG_IDENTITY");
        }
        ConcordatAdmin operator = ConcordatAdmin.connect(home.resolve("admin.toml"));
        try (operator) {
            assertThat(operator.transferLeadership("g", 1).leader()).isEqualTo(1);
            assertThatThrownBy(() -> operator.transferLeadership("h", 1)).hasMessageContaining("USAGE");
            assertThat(operator.endSessions("g", Bytes.wrap(new byte[16]))).isZero();
            assertThat(operator.saveSnapshots())
                    .extracting(SavedSnapshot::group)
                    .containsExactly("main", "g");
        }
        assertThatThrownBy(operator::saveSnapshots).hasMessageContaining("closed");
        admin.close();
        member.close();
        assertThat(count(start(1, "2").group("g"))).isEqualTo("3");
    }

    @Test
    void pbftGivesReceiptsAndReportsAnEndedSessionToItsHolder() throws Exception {
        init("pbft", 4, Map.of());
        for (int node = 1; node <= 3; node++) {
            start(node, "1");
        }
        ConcordatClient client = connect("admin.toml");
        Receipts receipts = client.receipts("main");
        Receipts.Proved<CounterResult> proved =
                receipts.call(group -> CounterClient.of(group).add("n", 7)).join();
        assertThat(proved.result().orThrow()).isEqualTo(7);
        receipts.verify(proved.receipt());
        Receipt foreign = client.receipts("g").submit(Bytes.utf8("x")).join();
        assertThat(receipts.toJson(foreign)).contains("\"command\":\"78\"", "\"result\":\"31\"");
        assertThatThrownBy(() -> receipts.verify(foreign)).hasMessageContaining("VERIFICATION_FAILED");

        LockClient locks = client.locks(LASTING);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        locks.acquire("x").onLost(() -> lost.complete(null));
        assertThat(endSessions(locks.sessionId().join())).isEqualTo(1);
        assertThat(lost).succeedsWithin(LONG);
        assertThat(locks.tryAcquire("x")).isPresent();

        ClusterStatus status = client.status().get();
        while (!status.available()) {
            status = client.status().get();
        }
        assertThat(status.members("g")).extracting(MemberStatus::reachable).containsExactly(true, true, true, false);
    }
}
