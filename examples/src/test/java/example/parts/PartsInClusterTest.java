package example.parts;

import static example.parts.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Orders.Place;
import example.parts.Orders.Reply;
import example.parts.Orders.Request;
import example.parts.Orders.Sent;
import example.parts.Orders.Several;
import example.parts.Orders.Unsent;
import io.concordat.api.DurableStore;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.TypedChanges;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import io.concordat.node.TestCluster;
import io.concordat.services.Services;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test has a group of its own in one cluster. */
@Tag("slow")
@Timeout(120)
class PartsInClusterTest {
    private static RocksDbStore store;
    private static TestCluster cluster;

    private final BlockingQueue<Long> received = new LinkedBlockingQueue<>();

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        store = new RocksDbStore(home);
        TestCluster.Builder builder = TestCluster.raft(1)
                .set("limits.state-bytes", "1MiB")
                .set("client.timeout", "60s")
                .hostType("tenant", name -> new Orders())
                .host("mounted", () -> new Services(new TreeMap<>(Map.of("orders", new Orders()))))
                .host("store", () -> new Orders() {
                    @Override
                    public DurableStore durableStore() {
                        return store;
                    }

                    @Override
                    public void open(KeyedState heap) {
                        super.open(store.state());
                    }
                });
        Stream.of("heap", "full", "failing", "interrupted", "unwired").forEach(name -> builder.host(name, Orders::new));
        cluster = builder.start();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        store.close();
    }

    private static TypedGroup<Request, Reply> withMessages(String name, int messages) {
        TypedGroup<Request, Reply> group = cluster.group(name, Orders.CODEC);
        group.submitAll(IntStream.range(0, messages)
                .mapToObj(i -> new Place("id" + i, 1))
                .toList());
        return group;
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "store"})
    void listenersAndTheReceiverGetOnlyWhatWasExecuted(String name) throws Exception {
        TypedGroup<Request, Reply> group = cluster.group(name, Orders.CODEC);
        BlockingQueue<Request> heard = new LinkedBlockingQueue<>();
        group.listen(0, new TypedChanges.Listener<>() {
            @Override
            public void applied(TypedChanges<Request, Reply> batch) {
                batch.changes().forEach(change -> heard.add(change.command()));
            }

            @Override
            public void changedWithoutCommand(long index) {}
        });

        Orders.RELAY.start(cluster.node(1), name, (origin, number, message) -> received.add(number));
        Place order = new Place("a", 1);
        Several partlyNew = new Several(List.of("a", "b", "a"));

        assertThatThrownBy(group.submit(new Place("a", -1))::join).hasMessageContaining("FAILED");
        assertThat(group.submit(order).get().count()).isEqualTo(1);
        assertThat(group.submit(order).get().count()).isEqualTo(1);
        assertThat(group.submit(new Place("a", 2)).get()).isEqualTo(Orders.REUSED);
        assertThat(received.take()).isEqualTo(1);
        group.submitAll(List.of(new Sent(0), partlyNew, partlyNew, new Orders.Remind()));
        cluster.advanceTime(Orders.RETENTION);
        assertThat(received.take()).as("the message of the timer").isEqualTo(2);
        assertThat(group.submit(order).get().count()).isEqualTo(3);

        for (Request executed : List.of(order, partlyNew, new Orders.Remind(), order)) {
            assertThat(heard.take()).isEqualTo(executed);
        }
    }

    @Test
    void aMountedServiceHidesItsRepeatsToo() throws Exception {
        Group group = cluster.group("mounted");
        BlockingQueue<Bytes> heard = new LinkedBlockingQueue<>();
        group.listen(0, batch -> batch.changes().forEach(change -> heard.add(change.command())));
        List<Bytes> commands = Stream.of("a", "a", "b")
                .map(id -> Bytes.concat(
                        Services.prefix("orders"),
                        Orders.CODEC.requests().asOf("1").encode(new Place(id, 0))))
                .toList();
        group.submitAll(commands, Outcome::orThrow);
        assertThat(List.of(heard.take(), heard.take())).isEqualTo(commands.subList(1, 3));
    }

    @Test
    void aFullStateAnswersRepeatsAndRecoversWhenIdsExpire() throws Exception {
        TypedGroup<Request, Reply> group = cluster.group("full", Orders.CODEC);
        List<Place> tooMany =
                IntStream.range(0, 8_000).mapToObj(i -> new Place("id" + i, 0)).toList();
        assertThatThrownBy(() -> group.submitAll(tooMany)).hasMessageContaining("STATE_FULL");
        assertThat(group.submit(tooMany.get(0)).get().count()).isEqualTo(1);
        Place writesMuch = new Place("large", 130_000);
        assertThatThrownBy(group.submit(writesMuch)::join).hasMessageContaining("STATE_FULL");

        cluster.advanceTime(Orders.RETENTION);

        group.submit(writesMuch).get();
        assertThat(group.query(new Unsent()).get().messages()).containsOnlyKeys(1L);
    }

    @Test
    void aFailureOfTheReceiverFailsTheTaskAndKeepsOnlyTheUndeliveredMessages() throws Exception {
        withMessages("failing", 4);
        LeaderTask task = Orders.RELAY.task(cluster.node(1), "failing", (origin, number, message) -> {
            if (number == 3) {
                throw new IOException("down");
            }
        });
        assertThatThrownBy(() -> task.run(1))
                .hasMessageContaining("at message 3")
                .hasRootCauseMessage("down");
        eventually("two are acknowledged", () -> unsent("failing").keySet().equals(Set.of(3L, 4L)));
    }

    @Test
    void aMessageStaysIfTheReceiverReturnsInterrupted() throws Exception {
        withMessages("interrupted", 2);
        LeaderTask task =
                Orders.RELAY.task(cluster.node(1), "interrupted", (origin, number, message) -> Thread.currentThread()
                        .interrupt());
        assertThatThrownBy(() -> task.run(1)).isInstanceOf(InterruptedException.class);
        assertThat(unsent("interrupted")).containsOnlyKeys(1L, 2L);
    }

    /** An idle member seals an acknowledgement on the relay's thread, so that is executed before this command. */
    private static Map<Long, String> unsent(String name) {
        TypedGroup<Request, Reply> ofMember = cluster.node(1).group(name, Orders.CODEC);
        ofMember.submit(new Sent(0)).join();
        return ofMember.query(new Unsent()).join().messages();
    }

    @Test
    void aGroupWithTheNameOfARemovedOneHasHigherNumbers() throws Exception {
        Node node = cluster.node(1);
        node.whileLeadingEach(
                "tenant", name -> Orders.RELAY.task(node, name, (origin, number, message) -> received.add(number)));
        cluster.createGroups("tenant", List.of("acme"));
        withMessages("acme", 1);
        long first = received.take();
        eventually("it is acknowledged", () -> unsent("acme").isEmpty());
        cluster.removeGroups(List.of("acme"));
        received.clear();
        cluster.createGroups("tenant", List.of("acme"));
        withMessages("acme", 1);
        assertThat(received.take()).isGreaterThan(first);
    }
}
