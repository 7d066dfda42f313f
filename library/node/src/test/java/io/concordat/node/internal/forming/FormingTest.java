package io.concordat.node.internal.forming;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Changes;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Subscription;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.EnrolledClient;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.net.GuestTransport;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.Invitations;
import io.concordat.node.Tally;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.node.internal.restore.SuccessorCluster;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs form a cluster from a list of peers and a secret, on real ports. */
@Tag("slow")
class FormingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path home;

    private final TreeMap<String, Node> members = new TreeMap<>();
    private final int port = PortAllocator.freeRun(50);
    private final String peers = peer("a") + "," + peer("b") + "," + peer("c");
    private Path secret;

    @BeforeEach
    void writeSecret() throws IOException {
        secret = secret("secret", "0123456789abcdef0123456789abcdef\n");
    }

    @AfterEach
    void close() {
        members.values().forEach(Node::close);
    }

    @Test
    void threeMembersStartInOneThreadAndKeepTheirCluster() throws Exception {
        start("c", member("c").set("raft.lease", "true"));
        assertThat(members.get("c").conditions()).extracting(Condition::code).containsExactly(Condition.FORMING);
        start("b", member("b").set("raft.lease", "true"));
        start("a", member("a").set("raft.lease", "true"));
        assertThat(List.of(submit("a"), submit("b"), submit("c"))).containsExactly("1", "2", "3");
        assertThat(members.get("b").configuration().roster().members())
                .extracting(ClusterMember::name)
                .containsExactly("a", "b", "c");
        assertThat(members.get("b").configuration().clients())
                .extracting(EnrolledClient::name)
                .containsExactlyInAnyOrder(EnrolledClient.SECRET, "member-a", "member-b", "member-c");
        assertThat(members.get("b").configuration().settings().flag("raft.lease", false))
                .isTrue();
        try (ConcordatClient client = ConcordatClient.connectToPeers("127.0.0.1:" + (port + 10), secret, TIMEOUT)) {
            assertThat(client.counters().add("x", 2).join().orThrow()).isEqualTo(2);
        }
        Path other = secret("other", "fedcba9876543210fedcba9876543210");
        assertThatThrownBy(() -> ConcordatClient.connectToPeers(peers, other, TIMEOUT))
                .isInstanceOfSatisfying(
                        ClientException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.WRONG_IDENTITY))
                .hasMessageContaining("the secrets differ");

        close();
        refused(Concordat.node(home.resolve("a")).peers(peers).self("b").secret(secret), "of the member a, not of b");
        refused(member("a").set("form.cluster-id", "00".repeat(16)), "belongs to cluster " + id("a"));
        start("b", member("b"));
        start("c", Concordat.node(home.resolve("c")).host("ledger", Tally::new).set("client.timeout", "60s"));
        assertThat(submit("c")).isEqualTo("4");
    }

    @Test
    void aJvmThatIsTooSmallForTheChosenStateIsRefusedWithTheHeapThatItNeeds() throws Exception {
        refused(member("a").set("limits.state-bytes", "28GiB"), "-Xmx61439m");
    }

    @Test
    void aNodeThatHasItsClusterNoLongerSaysThatItHasNone() throws Exception {
        FormingPlan plan = FormingPlan.of(
                Map.of("form.peers", peer("a"), "form.self", "a", "form.secret-file", secret.toString()));
        try (Forming forming = Forming.open(home.resolve("a"), plan, new TreeMap<>())) {
            assertThat(forming.run()).isTrue();
            assertThat(forming.progress())
                    .hasToString("a is node 1 of cluster " + id("a") + ": it starts, and waits for a quorum");
        }
    }

    @Test
    void aNodeThatStaysALearnerServesReadersAndListenersEvenWithoutTheVoters() throws Exception {
        refused(member("a").set("form.learner", "true"), "among the founders, which all vote");
        start("a", member("a").peers(peer("a")));
        assertThat(submit("a")).isEqualTo("1");
        try (ConcordatClient client = ConcordatClient.connectToPeers(peer("a"), secret, TIMEOUT)) {
            Group ledger = client.group("ledger");
            start("d", member("d").peers(peer("a")).self(peer("d")).set("form.learner", "true"));
            eventually("the replica is ready", () -> members.get("d").ready());
            assertThat(voters("d")).containsExactly("a");
            assertThat(submit("d")).isEqualTo("2");
            Group own = members.get("d").group("ledger");
            long last = own.position();
            Outcome current = own.query(Bytes.EMPTY).get();
            assertThat(current).isInstanceOf(Outcome.Reply.class);

            // This client has not heard of the replica yet.
            Group replica = ledger.readingAt(members.get("d").id());
            assertThat(replica.query(Bytes.EMPTY).get()).isEqualTo(current);
            members.remove("a").close();
            assertThat(replica.queryStale(Bytes.EMPTY, own.position()).get()).isEqualTo(current);
            List<Changes> changes = new CopyOnWriteArrayList<>();
            try (Subscription unused = replica.listen(last - 1, changes::add)) {
                eventually("the replica sends the change", () -> changes.size() == 1);
            }
            assertThat(replica.within(Duration.ofMillis(300)).query(Bytes.EMPTY).get())
                    .as("a linearizable read needs the voters")
                    .isNotInstanceOf(Outcome.Reply.class);
        }
    }

    @Test
    void anEmptyLoneFounderStopsOrReturnsWhenItsOldMembersReachIt() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(name, ofLoneFounder(name));
            submit(name);
        }
        eventually("all vote", () -> voters("b").size() == 3 && voters("c").size() == 3);
        String earlier = id("a");
        close();
        Files.move(home.resolve("a"), home.resolve("lost"));
        List<String> failures = new CopyOnWriteArrayList<>();
        start("a", ofLoneFounder("a").onFailure(failures::add));
        assertThat(submit("a")).as("nobody has reached it").isEqualTo("1");

        Reminder forged = new Reminder(Bytes.fromHex(earlier), Peer.parse(peer("b")), "a", true);
        try (GuestTransport stranger = new GuestTransport(
                ClusterSecret.read(secret("other", "fedcba9876543210fedcba9876543210")),
                Ed25519Key.generate(new SecureRandom()),
                null)) {
            assertThatThrownBy(
                            () -> stranger.ask(InetSocketAddress.createUnresolved("127.0.0.1", port), forged.encode())
                                    .join())
                    .hasMessageContaining("the secrets differ");
        }
        assertThat(submit("a")).isEqualTo("2");

        start("b", ofLoneFounder("b"));
        start("c", ofLoneFounder("c"));
        eventually("it stops", () -> !failures.isEmpty());
        assertThat(failures).singleElement().asString().contains("form.cluster-id=" + earlier);
        assertThat(members.get("a").conditions()).extracting(Condition::code).containsExactly(Condition.FAILED);
        members.remove("a").close();
        refused(ofLoneFounder("a"), "still has it as a member of the cluster " + earlier);
        start("a", ofLoneFounder("a").set("form.cluster-id", id("a")));
        assertThat(submit("a")).as("the operator has chosen this cluster").isEqualTo("3");

        members.remove("a").close();
        Files.move(home.resolve("a"), home.resolve("second"));
        start("a", ofLoneFounder("a"));
        assertThat(submit("a")).isEqualTo("4");
        assertThat(id("a")).isEqualTo(earlier);

        try (ConcordatAdmin admin = ConcordatAdmin.connectToPeers(peer("b"), secret, TIMEOUT)) {
            admin.remove(admin.configuration().roster().members().stream()
                    .filter(member -> member.name().equals("a"))
                    .findAny()
                    .orElseThrow()
                    .node());
        }
        members.remove("a").close();
        Files.move(home.resolve("a"), home.resolve("removed"));
        start("a", ofLoneFounder("a"));
        assertThat(submit("a")).as("a founder that was removed joins again").isEqualTo("5");
    }

    private NodeBuilder ofLoneFounder(String name) {
        return member(name).peers(peer("a")).self(peer(name));
    }

    @Test
    void aWipedFirstFounderFormsNoSecondCluster() throws Exception {
        startFounders();
        String id = id("a");
        close();
        DurableFiles.deleteTree(home.resolve("a"));
        DurableFiles.deleteTree(home.resolve("b"));
        start("a", member("a"));
        start("b", member("b"));
        waitsFor("a", "a has no cluster yet: c: connection refused");
        start("c", member("c"));
        waitsFor("a", "it cannot join cluster " + id);
        assertThat(home.resolve("a/cluster.toml")).doesNotExist();
        assertThat(home.resolve("b/cluster.toml")).doesNotExist();
    }

    @Test
    void aWipedFounderReplacesItselfAFurtherNodeJoinsAndPbftRevokesTheSecret() throws Exception {
        startFounders();
        members.get("a").close();
        DurableFiles.deleteTree(home.resolve("a"));
        start("a", member("a"));
        start("d", member("d").self(peer("d")));
        eventually("the new member is ready", () -> members.get("d").ready());
        assertThat(List.of("b", "c", "d")).as("ready only as a voter").anyMatch(name -> voters(name)
                .contains("d"));
        assertThat(List.of(submit("a"), submit("d"))).containsExactly("4", "5");
        assertThat(id("a")).isEqualTo(id("b"));
        eventually("both vote", () -> voters("b").equals(List.of("a", "b", "c", "d")));
        eventually("both have finished", () -> Stream.of("a", "d")
                .noneMatch(name -> Files.exists(home.resolve(name).resolve("joining"))));
        assertThat(members.get("a").id()).isGreaterThan(3);
        eventually(
                "the key of the wiped founder is gone",
                () -> members.get("b").configuration().clients().size() == 5);

        Path operator = home.resolve("operator.toml");
        try (ConcordatAdmin admin = ConcordatAdmin.connectToPeers(peers, secret, TIMEOUT)) {
            assertThatThrownBy(() -> admin.set("protocol", "pbft")).hasMessageContaining("revokes the secret");
            assertThatThrownBy(() -> admin.change(next -> next.withProtocol("pbft")))
                    .hasMessageContaining("pbft cannot keep the key 'cluster-secret'");
            SecretFile.create(operator, admin.addClient("operator", true));
        }
        try (ConcordatAdmin admin = ConcordatAdmin.connect(operator, home.resolve("b/cluster.toml"), TIMEOUT)) {
            assertThat(admin.set("protocol", "pbft").clients()).noneMatch(EnrolledClient::isOfSecret);
        }
        assertThat(submit("a")).isEqualTo("6");
        eventually("all run pbft", () -> members.values().stream()
                .allMatch(node -> node.configuration().roster().byzantine()));
        assertThatThrownBy(() -> ConcordatClient.connectToPeers(peers, secret, TIMEOUT))
                .hasMessageContaining("has revoked this secret");
        start("e", member("e").self(peer("e")).set("form.learner", "true"));
        waitsFor("e", "`concordat member add --name e --host 127.0.0.1:" + (port + 40) + "`");
        assertThat(members.get("e").conditions().toString()).doesNotContain("--promote", "member replace");
        members.remove("e").close();

        try (ConcordatAdmin admin = ConcordatAdmin.connect(operator, home.resolve("b/cluster.toml"), TIMEOUT)) {
            replaceWithoutTheSecret(admin, "c");
            assertThat(SuccessorCluster.rightful(secret, admin.configuration(), admin.history()))
                    .as("under raft, after a recovery, the secret has its power again")
                    .isEqualTo(secret);
            assertThat(SuccessorCluster.rightful(
                            secret, admin.configuration(), admin.history().upTo(1)))
                    .as("but not one that was revoked without a switch")
                    .isNull();
        }
    }

    /** The four voters of PBFT allow no removal, and the successor has the address of the lost member. */
    private void replaceWithoutTheSecret(ConcordatAdmin admin, String name) throws Exception {
        int lost = members.get(name).id();
        Path identity = home.resolve(name).resolve(ClientFile.NAME);
        Bytes lostKey = ClientFile.read(identity).key().publicKey();
        members.get(name).close();
        DurableFiles.deleteTree(home.resolve(name));
        start(name, member(name));
        waitsFor(name, "concordat member replace " + name);

        Invitations.join(Invitations.replace(admin, lost, TIMEOUT), home.resolve(name), Map.of(), TIMEOUT);
        eventually(
                "the successor votes",
                () -> admin.configuration().roster().member(lost).isEmpty());
        assertThat(admin.configuration().roster().voters())
                .extracting(ClusterMember::name)
                .containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(admin.clients())
                .contains(new EnrolledClient(
                        "member-" + name, ClientFile.read(identity).key().publicKey(), false))
                .extracting(EnrolledClient::key)
                .doesNotContain(lostKey);
        assertThat(submit(name)).isEqualTo("7");
        assertThat(home.resolve(name).resolve("forming.key")).doesNotExist();
    }

    @Test
    void aJoinerChangesNothingIfItsNamesakeRunsOrItLacksAMachine() throws Exception {
        start("a", member("a").peers(peer("a")));
        assertThat(submit("a")).isEqualTo("1");
        String alias = "z=127.0.0.1:" + port;
        start("twin", member("twin").peers(alias).self("a=127.0.0.1:" + (port + 10)));
        waitsFor("twin", "is also called a, and it runs");
        CompletableFuture<String> failure = new CompletableFuture<>();
        NodeBuilder bare = Concordat.node(home.resolve("c")).peers(peer("a")).self(peer("c"));
        start("c", bare.secret(secret).onFailure(failure::complete));
        assertThat(failure.get(60, TimeUnit.SECONDS)).contains("'ledger', for which this member has no state machine");
        assertThat(members.get("c").conditions()).extracting(Condition::code).containsExactly(Condition.FAILED);
        assertThat(members.get("a").configuration().epoch()).isZero();
    }

    @Test
    void whatKeepsFoundersApartIsNamed() throws Exception {
        String far = peers + ",d=no such host";
        refused(member("a").peers(far), "the peer 'd=no such host'");
        start("a", member("a").set("form.timeout", "10ms"));
        start("b", member("b").secret(secret("other", "fedcba9876543210fedcba9876543210")));
        start("c", member("c").peers(peer("c") + "," + peer("a")).host("more", Tally::new));
        waitsFor("a", "b: the secrets differ");
        waitsFor("a", "c: groups is 'main,ledger,more' there and 'main,ledger' here");
        waitsFor("c", "peers is '" + peers + "' there and '" + peer("c") + "," + peer("a") + "' here");
        assertThatThrownBy(() -> members.get("a").group("ledger"))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("a has no cluster yet: b: ");
        assertThatThrownBy(() -> ConcordatClient.connectToPeers(peer("e"), secret, Duration.ofMillis(300)))
                .isInstanceOfSatisfying(
                        ClientException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_QUORUM));
        refused(member("a"), "is in use by process");
        refused(Concordat.node(home.resolve("x")).peers(peers).self("a").secret(secret), "cannot listen on");

        members.get("a").close();
        assertThat(members.get("a").conditions()).extracting(Condition::code).containsExactly(Condition.CLOSED);
        assertThatThrownBy(() -> members.get("a").id()).hasMessage("the node is closed");
        close();
        startFounders();
    }

    @Test
    void mistakesAreRefusedBeforeAnythingIsWritten() throws Exception {
        refused(
                member("a").self("z"),
                "this node is called 'z', but no peer has that name; expected: one of [a, b, c]");
        refused(member("a").self("a=127.0.0.1:" + (port + 40)), "the name 'a' stands for");
        refused(member("a").peers("a=h:7400,b=h:7401"), "would share a port");
        refused(member("a").peers("a=h:7400,h:7500"), "has no name");
        refused(member("a").peers("a=h:65535"), "needs its port and the next one");
        refused(member("a").peers("a=h:7400,b="), "a host is empty");
        refused(member("a").peers("a=0.0.0.0:7400"), "names no machine");
        refused(Concordat.node(home.resolve("a")).peers(peers).self("a"), "missing: secret");
        refused(member("a").secret(home.resolve("none")), "no secret: ");
        refused(member("a").secret(secret("short", "changeme\n")), "too short: 8 bytes, not 32 or more");
        refused(member("a").secret(secret("large", "x".repeat(5_000))), "too large");
        refused(member("a").set("protocol", "pbft"), "config set protocol pbft");
        refused(member("a").set("tls", "false"), "tls=false");
        refused(member("a").set("services", "counter,nothing"), "nothing");
        refused(member("a").set("groups", "other"), "no state machine");
        refused(member("a").set("form.cluster-id", "7"), "is not a cluster id");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-r--r--"));
        refused(member("a"), "may be read by every user");
        assertThat(home.resolve("a")).doesNotExist();
    }

    @Test
    void limitsThatCannotHoldFormNoCluster() throws Exception {
        start("a", member("a").peers(peer("a")).set("etcd.quota", "2GiB"));
        assertThatThrownBy(() -> members.get("a").id()).hasMessageContaining("etcd.quota = 2048MiB has the effect of");
        start("b", member("b").peers(peer("b")).set("limits.peer-frame-bytes", "256KiB"));
        assertThatThrownBy(() -> members.get("b").id()).hasMessageContaining("must each be at least");
    }

    @Test
    void aKeyThatHasRunGetsNoNewData() throws Exception {
        start("a", member("a").peers(peer("a")));
        assertThat(submit("a")).isEqualTo("1");
        close();
        Files.delete(home.resolve("a/node.toml"));
        DurableFiles.deleteTree(home.resolve("a/data"));
        refused(member("a").peers(peer("a")), "node.key] but no node.toml; nothing was touched");
    }

    @Test
    void aStoreThatWasInterruptedIsRepeatedWithTheSameKey() throws Exception {
        start("a", member("a"));
        close();
        String key = Files.readString(home.resolve("a/forming.key"));
        for (String file : List.of("node.key", "cluster.toml", "client.toml", "data/IDENTITY")) {
            Files.writeString(home.resolve("a").resolve(file), "half");
        }
        start("a", member("a").peers(peer("a")));
        assertThat(submit("a")).isEqualTo("1");
        assertThat(home.resolve("a/node.key")).hasContent(key);
        assertThat(home.resolve("a/forming.key")).doesNotExist();
    }

    @Test
    void aWaitingNodeKeepsTheKeysOfAnInterruptedJoin() throws Exception {
        start("a", member("a"));
        close();
        Files.writeString(home.resolve("a/joining"), "00 4\n");
        Files.writeString(home.resolve("a/node.key"), "enrolled already");

        start("a", member("a").peers(peer("a")));
        waitsFor("a", "`concordat join` has begun");
        assertThat(home.resolve("a/node.key")).hasContent("enrolled already");
    }

    private String peer(String name) {
        return name + "=127.0.0.1:" + (port + 10 * (name.charAt(0) - 'a'));
    }

    private Path secret(String name, String content) throws IOException {
        SecretFile.create(home.resolve(name), content);
        return home.resolve(name);
    }

    private NodeBuilder member(String name) {
        return Concordat.node(home.resolve(name))
                .peers(peers)
                .self(name)
                .secret(secret)
                .host("ledger", Tally::new)
                .set("client.timeout", "60s");
    }

    private void start(String name, NodeBuilder member) throws StartRefused {
        members.put(name, member.start());
    }

    private void startFounders() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(name, member(name));
        }
        assertThat(List.of(submit("a"), submit("b"), submit("c"))).containsExactly("1", "2", "3");
    }

    private String submit(String name) throws Exception {
        return members.get(name)
                .group("ledger")
                .submit(Bytes.utf8(name))
                .get()
                .orThrow()
                .toUtf8();
    }

    private String id(String name) {
        return ClusterFile.read(home.resolve(name).resolve(ClusterFile.NAME))
                .id()
                .toHex();
    }

    private List<String> voters(String name) {
        return members.get(name).configuration().roster().voters().stream()
                .map(ClusterMember::name)
                .sorted()
                .toList();
    }

    private void waitsFor(String name, String reason) {
        eventually(reason, () -> members.get(name).conditions().toString().contains(reason));
    }

    private static void refused(NodeBuilder member, String reason) {
        assertThatThrownBy(member::start).isInstanceOf(StartRefused.class).hasMessageContaining(reason);
    }
}
