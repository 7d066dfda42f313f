package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.remote.ClientLines;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.services.limiter.RateLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
        ClusterRestore.from(backup).set("protocol", "raft").nodes(1).into(again);
        try (TicketCluster restored = new TicketCluster(again).startAll();
                ConcordatClient client = connect(shop, restored.directory)) {
            Group main = client.group("main");
            assertThat(List.of(add(main, "a/1"), add(main, "b/1"))).containsExactly(REFUSED, "ok");
        }
    }
}
