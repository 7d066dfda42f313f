package example.parts;

import static example.parts.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Shipping.Order;
import example.parts.Shipping.Parcel;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The receiver of the manual gets each real message once, however the history of its cluster forks. */
@Tag("slow")
@Timeout(180)
class OriginsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    Path home;

    private final Map<String, Long> highest = new HashMap<>();
    private final List<String> shipped = new CopyOnWriteArrayList<>();

    private synchronized void receive(String origin, long number, Parcel parcel) {
        if (number > highest.getOrDefault(origin, 0L)) {
            highest.put(origin, number);
            shipped.add(parcel.id());
        }
    }

    private Path init(String name, int nodes) throws Exception {
        Path directory = home.resolve(name);
        int port = PortAllocator.freeRun(10 * nodes);
        new ClusterInit(directory, "raft", nodes, List.of("127.0.0.1"), port, Map.of("groups", "shop"), false).write();
        return directory;
    }

    private static Node member(Path cluster, int number) throws Exception {
        return Concordat.node(cluster.resolve("node-" + number))
                .host("shop", Shipping::new)
                .start();
    }

    private Node relaying(Node node) {
        Shipping.RELAY.start(node, "shop", this::receive);
        return node;
    }

    private static void order(Node node, String... ids) throws Exception {
        for (String id : ids) {
            node.group("shop", Shipping.CODEC)
                    .within(PATIENCE)
                    .call(new Order(id))
                    .get();
        }
    }

    private static void ship(Node node, String... ids) throws Exception {
        order(node, ids);
        var shop = node.group("shop", Shipping.CODEC).within(PATIENCE);
        eventually(
                "the outbox is empty",
                () -> shop.call(new Shipping.Unsent()).join().parcels().isEmpty());
    }

    @Test
    void aRestoreRepeatsNothingAndNeitherItNorANewClusterHidesAMessageOfTheOriginal() throws Exception {
        Path original = init("original", 1);
        try (Node node = member(original, 1);
                ConcordatAdmin admin = ConcordatAdmin.connect(original.resolve("admin.toml"))) {
            order(node, "tea");
            admin.backup(home.resolve("backup"));
            ship(relaying(node), "milk");

            ClusterRestore.from(home.resolve("backup"))
                    .basePort(PortAllocator.freeRun(10))
                    .into(home.resolve("copy"));
            try (Node copy = relaying(member(home.resolve("copy"), 1))) {
                ship(copy, "a test");
            }
            ship(node, "rice");
        }
        try (Node next = relaying(member(init("next", 1), 1))) {
            ship(next, "salt");
        }

        assertThat(shipped).containsExactly("tea", "milk", "a test", "rice", "salt");
    }

    @Test
    void aQuorumOnOlderCopiesNumbersUnderAnotherOrigin() throws Exception {
        Path live = init("live", 3);
        serve(live, "tea");
        Path copy = home.resolve("copy");
        try (Stream<Path> files = Files.walk(live)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(live.relativize(file)));
            }
        }

        serve(live, "milk", "rice");
        serve(copy, "salt");

        assertThat(shipped).containsExactly("tea", "milk", "rice", "salt");
    }

    private void serve(Path cluster, String... ids) throws Exception {
        try (Node first = relaying(member(cluster, 1));
                Node second = relaying(member(cluster, 2))) {
            ship(first, ids);
            ship(second);
        }
    }

    @Test
    void aDiscardNeedsAsManyAdministratorsAsAChange() throws Exception {
        Path cluster = init("joint", 1);
        try (Node node = member(cluster, 1);
                ConcordatAdmin first = ConcordatAdmin.connect(cluster.resolve("admin.toml"))) {
            order(node, "tea", "milk", "rice");
            Path key = Files.writeString(cluster.resolve("second.toml"), first.addClient("second", true));
            Files.setPosixFilePermissions(key, Files.getPosixFilePermissions(cluster.resolve("admin.toml")));
            first.set("admin.approvals", "2");

            try (ConcordatAdmin second = ConcordatAdmin.connect(key)) {
                for (int again = 0; again < 2; again++) {
                    assertThatThrownBy(() -> first.discardMessages("shop", "out", 2))
                            .hasMessageContaining("1 of 2");
                }
                assertThatThrownBy(() -> second.discardMessages("shop", "out", 3))
                        .hasMessageContaining("1 of 2");
                assertThatThrownBy(() -> second.discardMessages("shop", "out", 4))
                        .hasMessageContaining("is 3");
                assertThatThrownBy(() -> second.discardMessages("shop", "other", 1))
                        .hasMessageContaining("[out]");
                Shipping.awaitGauges(node, "shop", 1, 3);

                assertThat(second.discardMessages("shop", "out", 2)).isEqualTo(2);
            }
            ship(relaying(node));
        }
        assertThat(shipped).containsExactly("rice");
    }
}
