package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.Payments.Reply;
import example.Payments.Request;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxRequest.Acknowledge;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(180)
class PaymentsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static Request.Transfer pay(String id) {
        return new Request.Transfer(id, Payments.WORLD, "ann", 5, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theNextLeaderAnswersRepeatsAndDeliversWhatIsLeft(String protocol) throws Exception {
        TestCluster.Builder members = protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4);
        try (TestCluster cluster = members.host("payments", Payments::new).start()) {
            var payments = cluster.group("payments", Payments.CODEC).within(PATIENCE);
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            CompletableFuture<Integer> hanging = new CompletableFuture<>();
            for (int member : cluster.members()) {
                Payments.RELAY.start(cluster.node(member), "payments", (origin, number, transfer) -> {
                    if (number == 2 && hanging.complete(member)) {
                        new CountDownLatch(1).await();
                    }
                    received.add(number + " " + transfer.id());
                });
            }
            payments.submitAll(List.of(pay("a"), pay("b")));

            cluster.stop(hanging.get());

            assertThat(payments.call(pay("b")).get()).isEqualTo(new Reply.Booked(2));
            assertThat(payments.call(pay("c")).get()).isEqualTo(new Reply.Booked(3));
            List<String> arrivals = new ArrayList<>();
            while (!arrivals.contains("3 c")) {
                arrivals.add(received.take());
            }
            assertThat(arrivals.stream().distinct()).containsExactly("1 a", "2 b", "3 c");
        }
    }

    @Test
    void aDeclinedTransferStaysDeclined() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).host("payments", Payments::new).start()) {
            var payments = cluster.group("payments", Payments.CODEC).within(PATIENCE);
            var rent = new Request.Transfer("rent", "ann", "bob", 5, "");
            payments.submitAll(List.of(rent, pay("a")));
            assertThat(payments.call(rent).get()).isEqualTo(new Reply.Declined("ann has 0 cents"));
            assertThat(payments.call(pay("")).get()).isEqualTo(new Reply.Declined("a transfer needs an id"));
        }
    }

    @Test
    @Tag("smoke")
    void aShopCannotDiscardNoticesAndARestoreRepeatsNoNumber(@TempDir Path home) throws Exception {
        Path old = home.resolve("old");
        Path backup = home.resolve("backup");
        new ClusterInit(
                        old,
                        "raft",
                        1,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10),
                        Map.of("groups", "payments"),
                        false)
                .write();
        try (Node node = member(old);
                ConcordatAdmin admin = ConcordatAdmin.connect(old.resolve("admin.toml"));
                ConcordatClient client = ConcordatClient.connectWithText(
                        admin.addClient("shop", List.of(Right.write("payments", "accounts/"))),
                        Files.readString(old.resolve("cluster.toml")),
                        PATIENCE)) {
            var shop = client.group("payments", Payments.CODEC);
            var own = node.group("payments", Payments.CODEC).within(PATIENCE);
            assertThat(own.call(pay("a")).get()).isEqualTo(new Reply.Booked(1));
            assertThat(shop.call(pay("a")).get()).isInstanceOf(Reply.Declined.class);
            Bytes unsealed = new Acknowledge(new OutboxName("notices", null), Bytes.EMPTY, 1, Bytes.EMPTY).encode();
            assertThat(client.group("payments").submit(unsealed).get())
                    .asString()
                    .contains("WRONG_IDENTITY", "only a voter");
            assertThatThrownBy(shop.call(new Request.Trail(0))::join).hasMessageContaining("no right to read");
            admin.backup(backup);
            assertThat(shop.call(pay("lost")).get()).isEqualTo(new Reply.Booked(2));
        }

        long floor = ClusterRestore.from(backup)
                .basePort(PortAllocator.freeRun(10))
                .into(home.resolve("new"))
                .floor();

        try (Node node = member(home.resolve("new"))) {
            var own = node.group("payments", Payments.CODEC).within(PATIENCE);
            assertThat(own.call(pay("a")).get()).isEqualTo(new Reply.Booked(1));
            own.call(pay("b")).get();
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            Payments.RELAY.start(
                    node, "payments", (origin, number, transfer) -> received.add(number + " " + transfer.id()));
            assertThat(List.of(received.take(), received.take())).containsExactly("1 a", (floor + 1) + " b");
        }
    }

    private static Node member(Path cluster) throws Exception {
        return Concordat.node(cluster.resolve("node-1"))
                .host("payments", Payments::new)
                .start();
    }
}
