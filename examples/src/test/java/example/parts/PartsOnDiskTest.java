package example.parts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Orders.Place;
import example.parts.Orders.Remind;
import example.parts.Orders.Reply;
import example.parts.Orders.Request;
import example.parts.Orders.Unsent;
import io.concordat.Concordat;
import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.ClusterRestore;
import io.concordat.node.RocksDbStores;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.simulation.internal.machines.SimulatedKeyedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Request ids, an outbox and timers move to disk at real members. */
@Tag("slow")
@Timeout(300)
@NullMarked
class PartsOnDiskTest {
    /** A backup by release 0.11 after {@link #fill}, with about half of the entries moved. It must never change. */
    private static final Path SAMPLE = Path.of("src/test/resources/half-moved-0.11.backup");

    private static final String GROUP = "orders";
    private static final int ORDERS = 200;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path home;

    private static StateMachine second() {
        return new Orders("2", Orders.RETENTION);
    }

    /** Has no timer once half of the entries have moved, so that a test need not race the move. */
    private static Supplier<StateMachine> pausing(Supplier<StateMachine> onDisk) {
        return () -> {
            StateMachine machine = onDisk.get();
            return (StateMachine) Proxy.newProxyInstance(
                    StateMachine.class.getClassLoader(),
                    new Class<?>[] {StateMachine.class},
                    (proxy, method, arguments) -> method.getName().equals("nextDeadline")
                                    && isHalf(machine.metrics().getOrDefault("disk.unmoved", 0L))
                            ? Long.MAX_VALUE
                            : method.invoke(machine, arguments));
        };
    }

    private static boolean isHalf(long unmoved) {
        return unmoved > 0 && unmoved < ORDERS + 50;
    }

    private static TypedGroup<Request, Reply> orders(Node node) {
        return node.group(GROUP, Orders.CODEC).within(PATIENCE);
    }

    private static long unmoved(Node node) {
        var metrics = ((HostedNode) node).metrics().get(GROUP);
        return metrics == null ? -1 : metrics.getMachineOrDefault("disk.unmoved", -1);
    }

    /** The timeout of the class limits it. */
    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static void fill(TypedGroup<Request, Reply> orders) throws Exception {
        orders.submit(new Remind()).get();
        placeAll(orders);
    }

    private static void placeAll(TypedGroup<Request, Reply> orders) {
        List<CompletableFuture<Reply>> replies = IntStream.rangeClosed(1, ORDERS)
                .mapToObj(i -> orders.submit(new Place("id" + i, i)))
                .toList();
        assertThat(replies)
                .extracting(reply -> reply.join().count())
                .isEqualTo(LongStream.rangeClosed(1, ORDERS).boxed().toList());
    }

    private static void assertWhole(TypedGroup<Request, Reply> orders) throws Exception {
        placeAll(orders);
        assertThat(orders.query(new Unsent()).get().messages())
                .hasSize(ORDERS)
                .allSatisfy((number, text) -> assertThat(text).hasSize(number.intValue()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aFullStateMovesThroughARestartANewMemberAndALaterVersion(String protocol) throws Exception {
        TestCluster.Builder members = protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4);
        try (RocksDbStores stores = new RocksDbStores(home)) {
            IntFunction<Supplier<StateMachine>> paused = member -> pausing(stores.onDisk("m" + member, Orders::new));
            try (TestCluster cluster = members.set("limits.state-bytes", "1MiB")
                    .hostPerMember(GROUP, member -> new MachineVersions(List.of(Orders::new, paused.apply(member))))
                    .start()) {
                TypedGroup<Request, Reply> orders =
                        cluster.group(GROUP, Orders.CODEC).within(PATIENCE);
                fill(orders);
                AtomicLong placed = new AtomicLong(ORDERS);
                Callable<Reply> large = () ->
                        orders.submit(new Place("large" + placed, 128 << 10)).get();
                assertThatThrownBy(() -> {
                            while (true) {
                                placed.set(large.call().count());
                            }
                        })
                        .hasMessageContaining("STATE_FULL");

                cluster.upgrade();
                await(() -> isHalf(unmoved(cluster.node(1))));
                int learner = cluster.addLearner();
                await(() -> isHalf(unmoved(cluster.node(learner))));
                assertThatThrownBy(() -> orders.submit(new Place("bad", -1)).get())
                        .hasMessageContaining("FAILED");
                assertWhole(orders);
                assertThat(large.call().count()).isEqualTo(placed.incrementAndGet());

                for (int member : cluster.members()) {
                    cluster.deploy(
                            member,
                            GROUP,
                            List.of(
                                    Orders::new,
                                    paused.apply(member),
                                    stores.onDisk("m" + member, PartsOnDiskTest::second)));
                    await(cluster.node(member)::ready);
                }
                assertThat(cluster.upgrade().group(GROUP).orElseThrow().versions())
                        .containsExactly("2+disk");
                for (int member : cluster.members()) {
                    await(() -> unmoved(cluster.node(member)) == 0);
                }
                placeAll(orders);
                cluster.advanceTime(Orders.RETENTION);
                SortedMap<Long, String> received = new ConcurrentSkipListMap<>();
                cluster.members()
                        .forEach(member -> Orders.RELAY.start(
                                cluster.node(member), GROUP, 500, (origin, batch) -> received.putAll(batch)));
                await(() -> orders.query(new Unsent()).join().messages().isEmpty());
                assertThat(received).hasSize((int) placed.get() + 1).containsEntry(placed.get() + 1, "reminder");
            }
        }
    }

    @Test
    void listenersHearOfNoStepAndTheFileOfFormatsStaysTheSame() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home.resolve("stores"));
                TestCluster cluster = TestCluster.raft(1)
                        .host(GROUP, new MachineVersions(List.of(Orders::new, stores.onDisk(GROUP, Orders::new))))
                        .start()) {
            Node node = cluster.node(1);
            fill(orders(node));
            Path formats = home.resolve("formats");
            cluster.assertCompatibleRecords(GROUP, formats);
            String before = Files.readString(formats);
            AtomicInteger signals = new AtomicInteger();
            AtomicInteger commands = new AtomicInteger();
            node.listen(GROUP, 0, new Changes.Listener() {
                @Override
                public void applied(Changes batch) {
                    commands.addAndGet(batch.changes().size());
                }

                @Override
                public void changedWithoutCommand(long index) {
                    signals.incrementAndGet();
                }
            });

            cluster.upgrade();
            await(() -> unmoved(node) == 0);
            orders(node).submit(new Remind()).get();
            await(() -> commands.get() == ORDERS + 2);
            assertThat(signals).as("only for the upgrade").hasValue(1);
            cluster.assertCompatibleRecords(GROUP, formats);
            assertThat(formats).hasContent(before);
        }
    }

    @Test
    void aGroupRefusesCommandsWhileItsStoreIsLowOnSpaceAndOtherGroupsContinue() throws Exception {
        SimulatedKeyedStore store = new SimulatedKeyedStore();
        try (TestCluster cluster = TestCluster.raft(1)
                .host(GROUP, () -> new MachineOnDisk(GROUP, new Orders(), () -> store))
                .host("other", Orders::new)
                .start()) {
            Node node = cluster.node(1);
            Callable<Boolean> low = () -> node.conditions().toString().contains("free space for the durable store");
            orders(node).submit(new Place("first", 1)).get();
            store.runLow(true);
            await(low);
            CompletableFuture<Reply> waiting = orders(node).submit(new Place("second", 1));

            fill(node.group("other", Orders.CODEC).within(PATIENCE));
            assertThat(waiting).isNotDone();
            assertThat(cluster.group(GROUP, Orders.CODEC)
                            .within(PATIENCE)
                            .query(new Unsent())
                            .get()
                            .messages())
                    .hasSize(1);

            store.runLow(false);
            assertThat(waiting.get().count()).isEqualTo(2);
            await(() -> !low.call());
        }
    }

    @Test
    void aMoveIsRefusedUntilItsVolumeHasRoom() throws Exception {
        SimulatedKeyedStore store = new SimulatedKeyedStore();
        List<Supplier<StateMachine>> versions =
                List.of(Orders::new, () -> new MachineOnDisk(GROUP, new Orders(), () -> store));
        try (TestCluster cluster =
                TestCluster.raft(1).host(GROUP, new MachineVersions(versions)).start()) {
            store.runLow(true);
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("the volume of its durable store lacks");
            fill(orders(cluster.node(1)));
            store.runLow(false);
            // A restart forgets the refusal, which a member keeps for a while after a slow trial.
            cluster.deploy(GROUP, versions);
            cluster.upgrade();
            assertWhole(orders(cluster.node(1)));
        }
    }

    private Node start(Supplier<StateMachine> machines) throws Exception {
        return Concordat.node(home.resolve("c/node-1")).host(GROUP, machines).start();
    }

    private void restoreSample() throws IOException {
        ClusterRestore.from(SAMPLE).basePort(PortAllocator.freeRun(10)).into(home.resolve("c"));
    }

    @Test
    void theHalfMovedSampleIsRestoredAndRecoveredAndCompletesItsMove() throws Exception {
        restoreSample();
        try (RocksDbStores stores = new RocksDbStores(home.resolve("restored"))) {
            Supplier<StateMachine> paused = pausing(stores.onDisk(GROUP, Orders::new));
            try (Node node = start(paused)) {
                assertWhole(orders(node));
                await(() -> isHalf(unmoved(node)));
            }
            Path survivor = home.resolve("c/node-1");
            assertThatThrownBy(() -> ClusterRecovery.of(survivor)
                            .host(GROUP, Orders::new)
                            .run())
                    .hasMessageContainingAll("lacks the checkpoint", "--stores");
            ClusterRecovery.of(survivor).host(GROUP, paused).run();
        }
        try (RocksDbStores stores = new RocksDbStores(home.resolve("recovered"));
                Node node = start(stores.onDisk(GROUP, Orders::new))) {
            await(() -> unmoved(node) == 0);
            assertWhole(orders(node));
            assertThat(orders(node).submit(new Place("new", 1)).get().count()).isEqualTo(ORDERS + 1);
        }
    }

    private List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    /** Keeps its last command. */
    private static final class Note implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            state.put(Bytes.utf8("note"), command.bytes());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private void init() throws IOException {
        new ClusterInit(
                        home.resolve("c"),
                        "raft",
                        1,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10),
                        Map.of("groups", GROUP),
                        false)
                .write();
    }

    @Test
    void theStepsOfTheManualEraseAMovedValueFromEveryFile() throws Exception {
        String secret = "qZ7#vK2!mW9@xR4$";
        init();
        try (RocksDbStores stores = new RocksDbStores(home.resolve("stores"));
                Node node = start(new MachineVersions(List.of(Note::new, stores.onDisk(GROUP, Note::new))));
                ConcordatAdmin connected = ConcordatAdmin.connect(home.resolve("c/admin.toml"))) {
            ConcordatAdmin admin = connected.within(PATIENCE);
            Group notes = node.group(GROUP).within(PATIENCE);
            notes.submit(Bytes.utf8(secret)).get().orThrow();
            admin.saveSnapshots();
            awaitFilesWith(secret, files -> files.toString().contains("snapshots"));
            admin.upgrade();
            await(() -> unmoved(node) == 0);
            admin.saveSnapshots();
            notes.submit(Bytes.utf8("replaced")).get().orThrow();
            awaitFilesWith(secret, files -> files.toString().contains("checkpoints"));

            stores.of(GROUP).purge(PATIENCE);
            for (int i = 0; i < 2; i++) {
                notes.submit(Bytes.utf8("any")).get().orThrow();
                admin.saveSnapshots();
            }
            awaitFilesWith(secret, List::isEmpty);
        }
    }

    private void awaitFilesWith(String text, Predicate<List<Path>> expected) throws Exception {
        await(() -> {
            try {
                return expected.test(filesWith(text));
            } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
                return false;
            }
        });
    }
}
