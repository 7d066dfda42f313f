package example.parts;

import static example.parts.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Shipping.Order;
import example.parts.Shipping.Parcel;
import example.parts.Shipping.Request;
import example.parts.Shipping.Sent;
import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.api.OutcomeException;
import io.concordat.api.StateOutbox;
import io.concordat.api.TypedGroup;
import io.concordat.api.internal.FailedAfterProgress;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.node.RocksDbStores;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The relay of a single member. Each test has a group of its own. */
@Tag("slow")
@Timeout(180)
class RelayTest {
    private static RocksDbStores stores;
    private static TestCluster cluster;
    private static Node node;

    private final List<Long> received = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(@TempDir Path home) {
        stores = new RocksDbStores(home);
        TestCluster.Builder builder =
                TestCluster.raft(1).set("client.timeout", "60s").host("disk", stores.onDisk("disk", Shipping::new));
        Stream.of("heap", "ahead", "querying", "mistakes").forEach(name -> builder.host(name, Shipping::new));
        builder.host("twice", MakesItAgain::new)
                .host("twice-on-disk", stores.onDisk("twice-on-disk", MakesItAgain::new));
        cluster = builder.start();
        node = cluster.node(1);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        stores.close();
    }

    private static TypedGroup<Request, Object> withMessages(String name, int count) {
        TypedGroup<Request, Object> group = node.group(name, Shipping.CODEC);
        group.submitAll(LongStream.rangeClosed(1, count)
                .mapToObj(i -> new Order("x".repeat(100) + i))
                .toList());
        return group;
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void theGaugesShowABacklogUntilItHasArrivedInBatches(String name) throws Exception {
        withMessages(name, 2_500);

        Shipping.awaitGauges(node, name, 1, 2_500);
        List<Integer> sizes = new CopyOnWriteArrayList<>();

        Shipping.RELAY.start(node, name, 300, (origin, batch) -> {
            sizes.add(batch.size());
            received.addAll(batch.keySet());
            batch.clear();
        });

        Shipping.awaitGauges(node, name, 0, 0);
        assertThat(received).isEqualTo(LongStream.rangeClosed(1, 2_500).boxed().toList());
        assertThat(sizes).startsWith(300).allMatch(size -> size >= 1 && size <= 300);
    }

    @Test
    void aFailedBatchStaysAndOnlyADeliveryResetsThePauses() {
        String name = "ahead";
        withMessages(name, 5);
        LeaderTask task = Shipping.RELAY.task(node, name, 2, (origin, batch) -> {
            if (batch.containsKey(4L)) {
                throw new IOException("down");
            }
        });

        assertThatThrownBy(() -> task.run(1)).isInstanceOf(FailedAfterProgress.class);
        Shipping.awaitGauges(node, name, 3, 3);
        assertThatThrownBy(() -> task.run(2))
                .isNotInstanceOf(FailedAfterProgress.class)
                .hasMessageContaining("at message 3");
    }

    @Test
    void anUnreadableMessageHoldsUpNoEarlierOneAndCanBeDiscardedAsAdvised(@TempDir Path home) throws Exception {
        Codec<Parcel> stricter = new Codec<>() {
            @Override
            public Bytes encode(Parcel parcel) {
                return Shipping.PARCELS.encode(parcel);
            }

            @Override
            public Parcel decode(Bytes bytes) throws MalformedException {
                Parcel parcel = Shipping.PARCELS.decode(bytes);
                if (parcel.id().endsWith("3")) {
                    throw new IllegalArgumentException("intended");
                }
                return parcel;
            }
        };
        try (Node alone = Concordat.node(home)
                        .raft("one=127.0.0.1:" + PortAllocator.freeRun(2))
                        .openPorts()
                        .host("shop", Shipping::new)
                        .start();
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            alone.group("shop", Shipping.CODEC)
                    .within(Duration.ofMinutes(1))
                    .submitAll(
                            Stream.of("1", "2", "3", "4", "5").map(Order::new).toList());
            LeaderTask task = OutboxRelay.of("out", stricter)
                    .task(alone, "shop", 100, (origin, batch) -> received.addAll(batch.keySet()));

            assertThatThrownBy(() -> task.run(1))
                    .hasMessageContainingAll("read message 3", "outbox discard", "--through 3");
            admin.discardMessages("shop", "out", 3);
            alone.whileLeading("shop", task);

            eventually("the last message arrives", () -> received.contains(5L));
        }
        assertThat(received).containsExactly(1L, 2L, 4L, 5L);
    }

    @Test
    void anAcknowledgementKeepsItsPlaceBehindABacklogThatOutlastsTheTimeout(@TempDir Path home) throws Exception {
        CompletableFuture<Boolean> backlogEnds = new CompletableFuture<>();

        try (Node alone = Concordat.node(home)
                .raft("one=127.0.0.1:" + PortAllocator.freeRun(2))
                .set("client.timeout", "100ms")
                .host("shop", () -> new Shipping() {
                    @Override
                    List<Parcel> pack(Order order) {
                        return order.id().equals("slow") && backlogEnds.join() ? List.of() : super.pack(order);
                    }
                })
                .start()) {
            var hasty = alone.group("shop", Shipping.CODEC);
            var patient = hasty.within(Duration.ofMinutes(2));
            patient.call(new Order("a")).get();
            LeaderTask task = Shipping.RELAY.task(alone, "shop", (origin, number, parcel) -> {
                var unused = patient.call(new Order(number == 1 ? "slow" : "a"));
                received.add(number);
            });
            AtomicInteger runs = new AtomicInteger();
            alone.whileLeading("shop", fence -> {
                runs.incrementAndGet();
                task.run(fence);
            });
            try {
                eventually("the relay delivers", () -> !received.isEmpty());
                for (int i = 0; i < 3; i++) {
                    assertThatThrownBy(hasty.call(new Sent(0))::join).hasCauseInstanceOf(OutcomeException.class);
                }
            } finally {
                backlogEnds.complete(true);
            }
            patient.call(new Order("b")).get();

            eventually("the next message arrives", () -> received.contains(2L));
            Shipping.awaitGauges(alone, "shop", 0, 0);
            assertThat(received).containsExactly(1L, 2L);
            assertThat(runs).hasValue(1);
        }
    }

    @Test
    void theGaugeCountsTheBacklogAcrossRestores() throws Exception {
        DirectCalls calls = new DirectCalls();
        OpenOutboxes outboxes = OpenCall.fill(
                        new Schema(Schema.Host.WRITING, () -> "1"), () -> calls.activate(new Orders()))
                .outboxes();
        for (long i = 1; i <= 200; i++) {
            calls.floor = (i / 70) << 40;
            calls.submit(new Orders.Place("id" + i, 1));
            assertThat(outboxes.metrics()).isEqualTo(Map.of("outbox.out.oldest", 1L, "outbox.out.waiting", i));
        }
    }

    @Test
    void mistakesInTheWiringAreNamed() {
        withMessages("mistakes", 1);
        OutboxRelay.Receiver<Parcel> receiver = (origin, number, parcel) -> received.add(number);
        var misnamed = OutboxRelay.of("other", Shipping.PARCELS);

        assertThatThrownBy(() -> misnamed.task(node, "mistakes", receiver).run(1))
                .hasMessageContainingAll("'other'", "[out]");
        assertThatThrownBy(() -> Shipping.RELAY.start(node, "mistakes", 0, (origin, batch) -> {}))
                .hasMessageContaining("at least 1");
        assertThatThrownBy(node.group("mistakes", Shipping.CODEC).call(new Sent(1))::join)
                .hasMessageContaining("FAILED");
        Shipping.awaitGauges(node, "mistakes", 1, 1);
        assertThat(received).isEmpty();
    }

    @Test
    void anOlderCopyContinuesAboveTheNumbersOfTheOriginal(@TempDir Path home) throws Exception {
        String member = "one=127.0.0.1:" + PortAllocator.freeRun(2);
        Path live = home.resolve("live");
        Path copy = home.resolve("copy");
        Map<String, Long> numbersById = new ConcurrentHashMap<>();
        shipAlone(live, member, "a", numbersById);
        try (Stream<Path> files = Files.walk(live)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(live.relativize(file)));
            }
        }

        shipAlone(live, member, "b", numbersById);
        shipAlone(copy, member, "c", numbersById);

        assertThat(numbersById).containsEntry("a", 1L).containsEntry("b", 2L);
        assertThat(numbersById.get("c")).isGreaterThan(2);
    }

    private static void shipAlone(Path home, String member, String id, Map<String, Long> known) throws Exception {
        try (Node alone =
                Concordat.node(home).raft(member).host("shop", Shipping::new).start()) {
            Shipping.RELAY.start(alone, "shop", (origin, number, parcel) -> known.putIfAbsent(parcel.id(), number));
            alone.group("shop", Shipping.CODEC)
                    .within(Duration.ofMinutes(1))
                    .call(new Order(id))
                    .get();
            eventually("the message arrives", () -> known.containsKey(id));
        }
    }

    /** As a later version whose superclass keeps the outbox in a local variable. */
    private static final class MakesItAgain extends Shipping {
        @Override
        protected void open(KeyedState state, Handlers on) {
            super.open(state.scoped(Bytes.utf8("shop")), on);
            var unused = new StateOutbox<>(state.scoped(Bytes.utf8("shop")), "out", PARCELS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"twice", "twice-on-disk"})
    void anOutboxThatIsMadeAgainKeepsItsRelayAndItsGauges(String group) throws Exception {
        withMessages(group, 3);
        Shipping.awaitGauges(node, group, 1, 3);
        AutoCloseable relay = Shipping.RELAY.start(node, group, (origin, number, parcel) -> received.add(number));
        try (relay) {
            Shipping.awaitGauges(node, group, 0, 0);
        }
        assertThat(received).containsExactly(1L, 2L, 3L);
    }
}
