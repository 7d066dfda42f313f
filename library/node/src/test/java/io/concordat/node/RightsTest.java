package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.files.ClusterFile;
import io.concordat.remote.ClientLines;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.Lease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restricted keys at a cluster with ports. {@code ServiceRightsTest} has the rules of each service. */
@Tag("slow")
class RightsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String REFUSED = "WRONG_IDENTITY";

    @TempDir
    Path home;

    private static String code(CompletableFuture<Outcome> call) {
        Outcome outcome = call.join();
        return outcome instanceof Outcome.Refused refused
                ? refused.code()
                : outcome instanceof Outcome.Reply ? "ok" : outcome.toString();
    }

    private static String add(Group group, String name) {
        return code(ServiceLink.of(group)
                .service("counter")
                .submit(CounterMessages.encode(new CounterCommand.Add(Bytes.utf8(name), 1), Bytes.EMPTY)));
    }

    private static String get(Group group, String name) {
        return code(ServiceLink.of(group).service("counter").query(CounterMessages.encodeGet(Bytes.utf8(name))));
    }

    private static ConcordatClient connect(String identity, Path cluster) throws Exception {
        return ConcordatClient.connectWithText(identity, Files.readString(cluster.resolve("cluster.toml")), PATIENCE);
    }

    @Test
    void aNewKeyNeedsNamedRightsAndKeepsThemThroughARotation() throws Exception {
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of("log.sync", "false"))) {
            cluster.startAll();
            EnrolledClient old = ClientLines.client(ClientLines.prepareClient(home.resolve("old"), "shop"));
            Bytes key = ClientLines.client(ClientLines.prepareClient(home.resolve("new"), ""))
                    .key();
            List<ThrowingCallable> withoutRights = List.of(
                    () -> cluster.admin.addClient(old),
                    () -> cluster.admin.addClient("shop", false),
                    () -> cluster.admin.changes().addClient(old, PATIENCE).join(),
                    () -> cluster.admin.change(
                            next -> next.withClients(Stream.concat(next.clients().stream(), Stream.of(old))
                                    .toList())));
            for (ThrowingCallable adding : withoutRights) {
                assertThatThrownBy(adding).hasMessageContaining("no right is named for the new client 'shop'");
            }
            assertThat(cluster.admin.configuration().epoch()).isZero();
            cluster.admin.addUnrestrictedClient(old);
            cluster.admin.change(
                    next -> next.withSetting("limiter.keys", old.key().toHex()));

            cluster.admin.rotateClient("shop", key);

            try (ConcordatClient shop = connect(Files.readString(home.resolve("new/client.toml")), cluster.directory)) {
                shop.limits().store("api", RateLimit.of(3, Duration.ofHours(1))).join();
                assertThat(shop.limits().take("api", 1).join().remaining()).isEqualTo(2);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"raft,2", "pbft,4"})
    void rightsChangeUnderAnOpenSessionAndOutlastARestore(String protocol, int nodes) throws Exception {
        Path backup = home.resolve("backup");
        String shop;
        try (PortCluster cluster = new PortCluster(home.resolve("c"), protocol, nodes, Map.of("log.sync", "false"))) {
            cluster.startAll();
            ConcordatAdmin admin = cluster.admin;
            shop = admin.addClient(
                    "shop", List.of(Right.write("main", "counter/a/"), Right.read("main", "counter/b/")));
            try (ConcordatClient client = connect(shop, cluster.directory)) {
                Group main = client.group("main");
                assertThat(List.of(add(main, "a/1"), get(main, "a/1"), get(main, "b/1")))
                        .containsOnly("ok");
                assertThat(List.of(
                                add(main, "b/1"),
                                get(main, "c"),
                                get(main.readingAt(1), "c"),
                                get(main.readingAt(2), "c")))
                        .containsOnly(REFUSED);

                admin.grant("shop", List.of(Right.read("main", "counter/a/"), Right.write("main", "counter/b/")));
                assertThat(List.of(add(main, "a/1"), add(main, "b/1"))).containsExactly(REFUSED, "ok");
                assertThat(client.counters().get("b/1").join().orThrow()).isEqualTo(1);
            }
            assertThatThrownBy(() -> admin.withdraw("shop", "main", List.of("counter/")))
                    .hasMessageContaining("main:counter/a/");
            admin.backup(backup);
        }
        Path again = home.resolve("again");
        ClusterRestore.from(backup)
                .keepKey("shop")
                .set("protocol", "raft")
                .nodes(1)
                .into(again);
        try (TicketCluster restored = new TicketCluster(again).startAll();
                ConcordatClient client = connect(shop, restored.directory)) {
            Group main = client.group("main");
            assertThat(List.of(add(main, "a/1"), add(main, "b/1"))).containsExactly(REFUSED, "ok");
        }
    }

    @ParameterizedTest
    @CsvSource({"10,ok", "11,WRONG_IDENTITY"})
    void fromRevisionElevenOnTakingTokensGivesNoRightToTheirLimit(int revision, String expected) throws Exception {
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of("log.sync", "false"))) {
            Path file = cluster.home(1).resolve(ClusterFile.NAME);
            Files.writeString(
                    file, ClusterFile.read(file).withRevision(revision).write());
            cluster.startAll();
            String tenant = cluster.admin.addClient(
                    "tenant", List.of(Right.write("main", "limiter/"), Right.write("main", "rate-limits/own/")));
            try (ConcordatClient client = connect(tenant, cluster.directory);
                    ConcordatClient operator = ConcordatClient.connect(cluster.directory.resolve("client.toml"))) {
                operator.limits()
                        .store("api/*", RateLimit.of(2, Duration.ofHours(1)))
                        .join();
                assertThat(client.limits().take("api/a", 2).join().allowed()).isTrue();
                ServiceLink limiter = ServiceLink.of(client.group("main")).service("limiter");
                RateLimit high = RateLimit.of(1_000, Duration.ofSeconds(1));
                limiter.submit(new Hits(Hits.Kind.REFUND, Bytes.utf8("api/a"), 2, null).encode())
                        .join()
                        .orThrow();
                assertThat(client.limits().take("api/a", 1).join().allowed()).isEqualTo(expected.equals("ok"));

                assertThat(waysToALimit(limiter, "api/b", high)).containsOnly(expected);
                assertThat(waysToALimit(limiter, "own/b", high)).containsOnly("ok");
            }
        }
    }

    private static List<String> waysToALimit(ServiceLink limiter, String text, RateLimit limit) throws Exception {
        Bytes name = Bytes.utf8(text);
        Renew renew = new Renew(Bytes.wrap(new byte[16]), 1, List.of(new Renew.Share(name, 0, 0, 1, limit)));
        List<String> codes = new ArrayList<>();
        for (Bytes request : List.of(
                new LimiterRequest.Store(name, limit).encode(),
                new LimiterRequest.Store(Bytes.utf8(text + "*"), null).encode(),
                new LimiterRequest.Take(name, 1, limit).encode(),
                renew.encode(),
                Lease.encode(renew))) {
            LimiterReply reply =
                    LimiterReply.decode(limiter.submit(request).join().orThrow());
            codes.add(
                    reply instanceof LimiterReply.Refused refused
                            ? refused.code().name()
                            : "ok");
        }
        return codes;
    }
}
