package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.concordat.api.Group;
import io.concordat.client.MemberAddress;
import io.concordat.error.StartRefused;
import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.wire.Concurrency.LockRequest;
import io.concordat.etcd.internal.wire.Concurrency.LockResponse;
import io.concordat.etcd.internal.wire.Envoy.RateLimitRequest;
import io.concordat.etcd.internal.wire.Envoy.RateLimitResponse;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Maintenance.HashRequest;
import io.concordat.etcd.internal.wire.Maintenance.HashResponse;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckResponse;
import io.concordat.etcd.internal.wire.Maintenance.Member;
import io.concordat.etcd.internal.wire.Maintenance.MemberListResponse;
import io.concordat.etcd.internal.wire.Maintenance.MoveLeaderRequest;
import io.concordat.etcd.internal.wire.Maintenance.StatusResponse;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.Invitations;
import io.concordat.node.JoinTerms;
import io.concordat.node.JoinToken;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.RateLimit;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes on real ports, as {@code init --set services=...,etcd} makes them. */
@Timeout(180)
@Tag("slow")
class ClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(RawClient.WAIT_SECONDS);

    @TempDir
    Path home;

    private final Map<Integer, RunningNode> nodes = new TreeMap<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private int basePort;

    private void start(String protocol, int count) throws Exception {
        create(protocol, count, "limiter,etcd");
        nodes.keySet().forEach(this::awaitServing);
    }

    private void create(String protocol, int count, String services) throws Exception {
        basePort = PortAllocator.freeRun(10 * count);
        // The tests rely on their leader, also when the machine is busy.
        Map<String, String> settings =
                Map.of("services", services, "log.sync", "false", "raft.election-timeout", "1500ms");
        new ClusterInit(home, protocol, count, List.of("127.0.0.1"), basePort, settings, false).write();
        for (int node = 1; node <= count; node++) {
            startNode(node);
        }
    }

    private void startNode(int node) throws StartRefused {
        nodes.put(node, RunningNode.start(home.resolve("node-" + node), reason -> {}));
    }

    private int port(int node) {
        return basePort + 10 * (node - 1) + 3;
    }

    private RawClient client(int node) {
        RawClient client = new RawClient(port(node));
        clients.add(client);
        return client;
    }

    private void awaitServing(int node) {
        try (Exchange<HealthCheckResponse> health = client(node)
                .call(
                        "grpc.health.v1.Health/Watch",
                        Empty.getDefaultInstance(),
                        HealthCheckResponse.getDefaultInstance())) {
            assertThat(Stream.generate(health::nextText).limit(2).anyMatch("status: SERVING"::equals))
                    .isTrue();
        }
    }

    /** Repeats a call while the cluster is unavailable. The timeout of the test ends it. */
    private static String whenAvailable(Supplier<String> call) {
        return Stream.generate(call)
                .filter(answer -> !answer.startsWith("UNAVAILABLE"))
                .findFirst()
                .orElseThrow();
    }

    /** The endpoint learns of a new role a moment after its node. */
    private static void awaitStatus(RawClient node, Predicate<StatusResponse> wanted) {
        assertThat(Stream.generate(node::status).anyMatch(wanted)).isTrue();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        nodes.values().parallelStream().forEach(RunningNode::close);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void jetcdKeepsItsKeysLeasesAndWatchesWhenTheLeaderCrashes(String protocol) throws Exception {
        start(protocol, protocol.equals("raft") ? 3 : 4);
        aTokenIsValidAtAllNodesUntilTheKeyOfItsIssuerChanges();
        nodes.keySet().forEach(this::awaitServing);
        RawClient first = client(1);
        int leader = Stream.generate(() -> (int) first.status().getLeader())
                .filter(node -> node != 0)
                .findFirst()
                .orElseThrow();
        int follower = leader % nodes.size() + 1;
        Client jetcd =
                Client.builder().endpoints("http://127.0.0.1:" + port(follower)).build();
        clients.add(jetcd);
        assertThat(jetcd.getClusterClient().listMember().get().getMembers())
                .extracting(member -> member.getClientURIs().get(0).getPort())
                .isEqualTo(nodes.keySet().stream().map(this::port).toList());
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        WatchOption all = WatchOption.builder().isPrefix(true).withRevision(2).build();
        clients.add(0, jetcd.getWatchClient().watch(bytes("k/"), all, response -> events.addAll(response.getEvents())));

        long lease = jetcd.getLeaseClient().grant(600).get().getID();
        jetcd.getKVClient()
                .put(
                        bytes("k/1"),
                        bytes("v"),
                        PutOption.builder().withLeaseId(lease).build())
                .get();
        ByteSequence held =
                jetcd.getLockClient().lock(bytes("lock"), lease).get().getKey();
        List<RawClient> readers = nodes.keySet().stream().map(this::client).toList();
        for (int i = 0; i < 12; i++) {
            RawClient writer = readers.get(i % readers.size());
            long revision = writer.put("x", Texts.bytes("" + i));
            assertThat(writer.range("key: 'x' serializable: true")).contains("mod_revision: " + revision);
            assertThat(readers.get((i + 1) % readers.size()).range("key: 'x'")).contains("value: '" + i + "'");
        }
        assertThat(readers.stream()
                        .map(reader -> reader.ask(
                                        "Maintenance/HashKV",
                                        HashRequest.getDefaultInstance(),
                                        "revision: 10",
                                        HashResponse.getDefaultInstance())
                                .replaceAll("header \\{.*}", ""))
                        .distinct())
                .singleElement()
                .asString()
                .contains("hash_revision: 10");

        nodes.remove(leader).crash();
        RawClient survivor = client(follower);
        whenAvailable(() -> survivor.put("key: 'x'"));
        assertThat(jetcd.getKVClient()
                        .txn()
                        .If(new Cmp(held, Cmp.Op.GREATER, CmpTarget.version(0)))
                        .Then(Op.put(bytes("k/2"), bytes("v"), PutOption.DEFAULT))
                        .commit()
                        .get()
                        .isSucceeded())
                .isTrue();
        assertThat(jetcd.getLeaseClient().keepAliveOnce(lease).get().getTTL()).isEqualTo(600);
        jetcd.getLeaseClient().revoke(lease).get();
        assertThat(List.of(events.take(), events.take(), events.take()))
                .extracting(event ->
                        event.getEventType() + " " + event.getKeyValue().getKey())
                .containsExactly("PUT k/1", "PUT k/2", "DELETE k/1");
    }

    @Test
    void aNodeWithoutAQuorumSaysSoAndCatchesUpLater() throws Exception {
        start("raft", 3);
        RawClient client = client(1);
        Function<RawClient, String> toThree = node -> node.ask(
                "Maintenance/MoveLeader",
                MoveLeaderRequest.getDefaultInstance(),
                "targetID: 3",
                Done.getDefaultInstance());
        String notLeader = "FAILED_PRECONDITION etcdserver: not leader";
        List<RawClient> all = List.of(client, client(2), client(3));
        // Who leads is known only afterwards, so each node is asked in turn.
        assertThat(whenAvailable(() -> Stream.iterate(0, node -> (node + 1) % all.size())
                        .map(node -> toThree.apply(all.get(node)))
                        .filter(answer -> !answer.equals(notLeader))
                        .findFirst()
                        .orElseThrow()))
                .startsWith("header");
        all.forEach(node -> awaitStatus(node, status -> status.getLeader() == 3));
        assertThat(toThree.apply(client)).isEqualTo(notLeader);
        client.put("key: 'k'");
        Exchange<WatchResponse> strict = client.watch(true).send(RawClient.create("key: 'k'"));
        Exchange<WatchResponse> patient = client.watch(false).send(RawClient.create("key: 'k'"));
        strict.next();
        patient.next();
        nodes.remove(2).crash();
        nodes.remove(3).crash();
        String noLeader = "UNAVAILABLE etcdserver: no leader";
        assertThat(strict.nextText()).isEqualTo(noLeader);
        Exchange<LockResponse> lock = client.call(
                "v3lockpb.Lock/Lock",
                LockRequest.newBuilder().setName(Texts.bytes("lock")).build(),
                LockResponse.getDefaultInstance());
        assertThat(client.put("key: 'refused'")).isEqualTo(noLeader);
        assertThat(client.range("key: 'k' serializable: true")).endsWith("count: 1");
        assertThat(GatewayTest.post(port(1), "/health", null)).isEqualTo("503 {'health':'false'}");
        assertThat(GatewayTest.post(port(1), "/health?serializable=true", null)).startsWith("200");
        assertThat(client.watch(true).send(RawClient.create("key: 'k'")).nextText())
                .isEqualTo(noLeader);

        startNode(2);
        RawClient restarted = client(2);
        assertThat(whenAvailable(() -> restarted.range("key: 'k' serializable: true")))
                .endsWith("count: 1");
        assertThat(lock.nextText()).as("a lock waits for the next leader").contains("key: 'lock/");
        // On a slow machine the lease may end before the put, which then changes nothing.
        do {
            client.grant(1, 2);
        } while (restarted.put("key: 'k' lease: 1").contains("lease not found"));
        assertThat(patient.nextText()).contains("mod_revision: 4");
        assertThat(patient.nextText()).contains("type: DELETE");
    }

    @Test
    void aRunningClusterAddsTheServiceAndAWatchOutlastsLaterChanges() throws Exception {
        create("raft", 3, "counter");
        Group main = nodes.get(1).group("main").within(PATIENCE);
        main.submit(new byte[0]).get().orThrow();
        try (ConcordatAdmin connected = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            ConcordatAdmin admin = connected.within(PATIENCE);
            admin.set("services", "counter,etcd");
            // Each client connects anew, until the port is open.
            whenAvailable(() -> client(2).range("key: 'k'"));
            RawClient client = client(2);
            Exchange<WatchResponse> watch = client.watch(false).send(RawClient.create("key: 'k'"));
            long term = watch.next().getHeader().getRaftTerm();
            assertThat(client.put("k", ByteString.copyFrom(new byte[1_000_000])))
                    .isEqualTo(2);
            admin.set("etcd.retention-revisions", "1");
            client.put("k", ByteString.EMPTY);
            assertThat(watch.next().getEvents(0).getKv().getValue()).hasSize(1_000_000);
            assertThat(watch.next().getEvents(0).getKv().getVersion()).isEqualTo(2);
            assertThat(Stream.generate(() -> client.range("key: 'x' revision: 1"))
                            .anyMatch(answer -> answer.endsWith("has been compacted")))
                    .isTrue();
            assertThat(client.status().getRaftTerm()).isGreaterThan(term);
        }
    }

    private void aTokenIsValidAtAllNodesUntilTheKeyOfItsIssuerChanges() {
        try (UserClient first = new UserClient(port(1));
                UserClient second = new UserClient(port(2));
                UserClient third = new UserClient(port(3));
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            UsersTest.enable(first);
            second.token = first.token;
            third.token = first.token;
            UsersTest.ok(second, "Put", "key: 'k'");
            UsersTest.ok(third, "Range", "key: 'k' serializable: true");
            third.token = null;
            assertThat(third.ask("Put", "key: 'k'")).endsWith("user name is empty");

            admin.within(PATIENCE).rotateKey(1);
            assertThat(whenAvailable(() -> second.ask("Range", "key: 'k'"))).endsWith("invalid auth token");
            assertThat(whenAvailable(() -> first.logIn("root", "secret"))).isEqualTo("ok");
            second.token = first.token;
            UsersTest.ok(second, "Put", "key: 'k'");
            UsersTest.ok(first, "AuthDisable", "");
        }
    }

    /** Services cannot be removed again, and a node does not start without its port. */
    @Test
    void theServiceIsNeitherAddedNorMovedWhereItsPortCouldNotBeOpened() throws Exception {
        create("raft", 1, "counter");
        Path own = home.resolve("node-1/node.toml");
        String plain = Files.readString(own);
        restartWith(own, plain + "\netcd.client-ca = \"missing.crt\"\n");
        try (ConcordatAdmin connected = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            ConcordatAdmin admin = connected.within(Duration.ofSeconds(RawClient.WAIT_SECONDS));
            assertThatThrownBy(() -> admin.set("services", "counter,etcd"))
                    .hasMessageContainingAll("WRONG_CONFIGURATION", "node 1", "etcd.client-ca");

            restartWith(own, plain);
            try (ServerSocket taken = new ServerSocket(port(1), 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(() -> admin.set("services", "counter,etcd"))
                        .hasMessageContainingAll("WRONG_CONFIGURATION", taken.getLocalPort() + " cannot be opened");
            }
            assertThat(admin.set("services", "counter,etcd").epoch()).isEqualTo(1);
            whenAvailable(() -> client(1).range("key: 'k'"));

            int base = PortAllocator.freeRun(10);
            MemberAddress moved = new MemberAddress("127.0.0.1", base, base + 1);
            try (ServerSocket taken = new ServerSocket(base + 3, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(() -> admin.move(1, moved))
                        .hasMessageContainingAll("USAGE", taken.getLocalPort() + " cannot be opened");
            }
            assertThat(admin.move(1, moved).epoch()).isEqualTo(2);
        }
    }

    private void restartWith(Path own, String settings) throws Exception {
        nodes.get(1).close();
        Files.writeString(own, settings);
        startNode(1);
    }

    @Test
    void aRestoreRepeatsNoRevisionAndCancelsOldWatches(@TempDir Path other) throws Exception {
        start("raft", 1);
        client(1).put("k", Texts.bytes("saved"));
        try (ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            admin.within(PATIENCE).backup(other.resolve("backup"));
        }
        long lost = client(1).put("k", Texts.bytes("lost"));
        nodes.remove(1).close();
        home = other.resolve("restored");
        long floor = ClusterRestore.from(other.resolve("backup")).into(home).floor();
        startNode(1);
        awaitServing(1);

        RawClient client = client(1);
        assertThat(client.range("key: 'k'")).contains("revision: " + floor, "mod_revision: 2 ", "saved");
        Exchange<WatchResponse> old =
                client.watch(false).send(RawClient.create("key: 'k' start_revision: " + (lost + 1)));
        assertThat(old.next().getCreated()).isTrue();
        assertThat(old.next().getCompactRevision()).isEqualTo(floor);
        Exchange<WatchResponse> fresh = client.watch(false).send(RawClient.create("key: 'k' start_revision: " + floor));
        fresh.next();
        assertThat(client.put("k", ByteString.EMPTY)).isEqualTo(floor + 1);
        assertThat(fresh.next().getEvents(0).getKv().getModRevision()).isEqualTo(floor + 1);
    }

    @Test
    void aLearnerIsListedAsOneAndARemovedMemberSendsItsClientsAway() throws Exception {
        start("raft", 1);
        int port = PortAllocator.freeRun(10);
        try (ConcordatAdmin connected = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            ConcordatAdmin admin = connected.within(PATIENCE);
            JoinToken token = Invitations.invite(
                    admin,
                    new MemberAddress("127.0.0.1", port, port + 1),
                    "",
                    PATIENCE,
                    JoinTerms.learner().unrestricted());
            Invitations.join(token, home.resolve("node-2"), Map.of(), PATIENCE);
            startNode(2);
            RawClient joined = new RawClient(port + 3);
            clients.add(joined);
            whenAvailable(() -> joined.put("key: 'k'"));
            assertThat(joined.status().getIsLearner()).isTrue();
            Empty none = Empty.getDefaultInstance();
            assertThat(joined.call("Cluster/MemberList", none, MemberListResponse.getDefaultInstance())
                            .next()
                            .getMembersList())
                    .extracting(Member::getIsLearner)
                    .containsExactly(false, true);
            RawClient first = client(1);
            assertThat(first.ask(
                            "Maintenance/MoveLeader",
                            MoveLeaderRequest.getDefaultInstance(),
                            "targetID: 2",
                            Done.getDefaultInstance()))
                    .isEqualTo("FAILED_PRECONDITION etcdserver: bad leader transferee");

            Exchange<WatchResponse> watch = first.watch(false).send(RawClient.create("key: 'k'"));
            watch.next();
            admin.replace(1, 2);
            assertThat(watch.nextText()).startsWith("UNAVAILABLE");
            assertThat(whenAvailable(() -> joined.range("key: 'k'"))).endsWith("count: 1");
            awaitStatus(joined, status -> !status.getIsLearner());
        }
    }

    @Test
    void envoysCallsAtAllNodesShareTheLimits() throws Exception {
        start("raft", 3);
        LimiterClient.of(nodes.get(1).group("main"))
                .store("shop/user=*", RateLimit.of(3, Duration.ofHours(1)))
                .get();
        BiFunction<Integer, String, String> ask = (node, request) -> client(node)
                .ask(
                        "envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit",
                        RateLimitRequest.getDefaultInstance(),
                        request,
                        RateLimitResponse.getDefaultInstance())
                .replaceAll(" duration_until_reset \\{ seconds: [^}]*}", " reset");
        String ann = "domain: 'shop' descriptors { entries { key: 'user' value: 'ann' } }";
        String limit = "current_limit { requests_per_unit: 3 unit: HOUR }";
        assertThat(ask.apply(1, ann + " hits_addend: 2"))
                .isEqualTo("overall_code: OK statuses { code: OK " + limit + " limit_remaining: 1 reset }");
        assertThat(ask.apply(2, ann)).isEqualTo("overall_code: OK statuses { code: OK " + limit + " reset }");
        assertThat(ask.apply(3, ann + " descriptors { entries { key: 'path' value: '/' } }"))
                .isEqualTo("overall_code: OVER_LIMIT statuses { code: OVER_LIMIT " + limit
                        + " reset } statuses { code: OK }");
        String week = "limit { requests_per_unit: 1000003 unit: WEEK }";
        assertThat(ask.apply(
                        1,
                        "domain: 'shop' hits_addend: 1 descriptors { entries { key: 'a' } " + week
                                + " hits_addend { value: 1000 } }"))
                .isEqualTo("overall_code: OK statuses { code: OK current_" + week + " limit_remaining: 999003 reset }");
        assertThat(List.of(ask.apply(1, "domain: 'shop'"), ask.apply(1, "descriptors {}")))
                .allMatch(answer -> answer.startsWith("INVALID_ARGUMENT"));
    }
}
