package example.parts;

import static example.parts.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import example.parts.Mail.Request;
import example.parts.Mail.Seen;
import example.parts.Mail.Tell;
import example.parts.Mail.Unsent;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Most tests share a PBFT cluster whose first primary lies. Each has a party of its own. */
@Tag("slow")
@Timeout(180)
class PartyRelayTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final AtomicInteger FORGED = new AtomicInteger();
    private static TestCluster cluster;

    private final List<String> received = new CopyOnWriteArrayList<>();

    /** Keeps the right state, but forges each answer, hides each new message from listeners, and invents changes. */
    private static final class Liar extends Mail {
        @Override
        protected Object execute(Request command, Command context) {
            if (command instanceof Seen seen) {
                EngineCall.of(context).show();
                publish(context, new Tell(seen.party(), 1), null);
                return super.execute(command, context);
            }
            EngineCall.of(context).hide();
            Object unableToShow = Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Command.class, EngineCall.class},
                    (proxy, method, arguments) -> {
                        boolean ofEngine = method.getDeclaringClass().equals(EngineCall.class);
                        Object original = ofEngine ? EngineCall.of(context) : context;
                        return method.getName().equals("show") ? null : method.invoke(original, arguments);
                    });
            return super.execute(command, (Command) unableToShow);
        }

        /** Only relays get the values of a scan. */
        @Override
        protected void open(KeyedState state, Handlers on) {
            KeyedState forging = new ScopedState(state, Bytes.EMPTY) {
                @Override
                public void scan(KeyRange range, Visitor visitor) {
                    super.scan(range, (key, value) -> {
                        boolean message = value.toUtf8().startsWith("for ");
                        FORGED.addAndGet(message ? 1 : 0);
                        return visitor.visit(key, message ? Bytes.utf8("forged") : value);
                    });
                }
            };
            super.open(new ScopedState(forging, Bytes.EMPTY), on);
        }
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.pbft(4)
                .hostPerMember("mail", member -> member == 1 ? Liar::new : Mail::new)
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TypedGroup<Request, Object> as(String caller) {
        return cluster.group("mail", Mail.CODEC, caller).within(PATIENCE);
    }

    private void receive(String origin, SortedMap<Long, String> batch) {
        batch.forEach((number, message) -> received.add(number + " " + message));
    }

    private static void awaitEmpty(TypedGroup<Request, Object> mail, String party) {
        eventually(
                "the outbox is empty", () -> mail.call(new Unsent(party)).join().isEmpty());
    }

    private static void restrict(String caller, Right... rights) {
        cluster.change(next -> next.withRights(
                next.clients().stream()
                        .filter(each -> each.name().equals(caller))
                        .findAny()
                        .orElseThrow()
                        .key(),
                List.of(rights)));
    }

    @Test
    void aMemberThatLiesToQueriesAndListenersNeitherForgesNorHidesAMessage() throws Exception {
        var mail = cluster.node(1).group("mail", Mail.CODEC).within(PATIENCE);
        int forged = FORGED.get();
        List<Integer> shownByLiar = new CopyOnWriteArrayList<>();
        AutoCloseable listening = cluster.node(1)
                .listen(
                        "mail",
                        cluster.node(1).status("mail").appliedIndex(),
                        changes -> shownByLiar.add(changes.changes().size()));
        Subscription relay = Mail.relay(mail, "", this::receive);
        try (listening;
                relay) {
            for (int i = 0; i < 3; i++) {
                mail.call(new Tell("", 1)).get();
                int due = i + 1;
                eventually("a message arrives", () -> received.size() >= due);
                assertThat(received.get(i)).isEqualTo(due + " for ");
            }
            mail.call(new Seen("", 0)).get();
            eventually("the member has lied", () -> FORGED.get() > forged && shownByLiar.contains(2));
        }
        relay.ended().get();
        assertThat(received).containsExactly("1 for ", "2 for ", "3 for ");
    }

    @Test
    void aRelayQueriesOnlyAfterAChangeThatHonestMembersReport() throws Exception {
        try (TestCluster idle = TestCluster.pbft(4)
                .hostPerMember("mail", member -> member == 1 ? Liar::new : Mail::new)
                .start()) {
            AtomicInteger calls = new AtomicInteger();
            Group counted = ((ClientGroup) idle.group("mail")).mappingOutcomes((request, outcome) -> {
                calls.incrementAndGet();
                return outcome;
            });
            Mail.relay(new TypedGroup<>(counted, Mail.CODEC), "", this::receive);
            eventually("it has checked the revision and its key, and queried", () -> calls.get() >= 3);
            var mail = idle.group("mail", Mail.CODEC).within(PATIENCE);
            for (long began = System.nanoTime(); System.nanoTime() - began < 500_000_000; ) {
                mail.call(new Seen("", 0)).get();
            }
            assertThat(calls).hasValue(3);

            mail.call(new Tell("", 1)).get();
            eventually("the message arrives", () -> received.equals(List.of("1 for ")));
        }
    }

    @Test
    void aBacklogArrivesInOrderDespiteFailuresOfTheReceiver() throws Exception {
        var mail = as("a.shop");
        mail.call(new Tell("a", 1_500)).get();
        AtomicInteger calls = new AtomicInteger();
        Subscription relay = Mail.relay(mail, "a", (origin, batch) -> {
            switch (calls.incrementAndGet()) {
                case 1 -> throw new IOException("the database is down");
                case 3 -> throw new InterruptedException("not by the relay");
                default -> receive(origin, batch);
            }
        });
        try (relay) {
            awaitEmpty(mail, "a");
        }
        assertThat(received)
                .isEqualTo(LongStream.rangeClosed(1, 1_500)
                        .mapToObj(n -> n + " for a")
                        .toList());
    }

    @Test
    void theKeyOfAnotherPartyEndsTheRelayBeforeItDeliversAnything() throws Exception {
        as("a.shop").call(new Tell("b", 1)).get();

        assertThatThrownBy(Mail.relay(as("a.shop"), "b", this::receive).ended()::get)
                .hasMessageContainingAll("party 'b'", "needs a key of that party");

        assertThat(received).isEmpty();
        Subscription relay = Mail.relay(as("b.shop"), "b", this::receive);
        try (relay) {
            eventually("the message arrives", () -> received.equals(List.of("1 for b")));
        }
    }

    @Test
    void aKeyThatLosesItsRightsEndsTheRelayWithTheReason() throws Exception {
        Subscription relay = Mail.relay(as("c.shop"), "c", this::receive);
        as("a.shop").call(new Tell("c", 1)).get();
        awaitEmpty(as("a.shop"), "c");

        restrict("c.shop", Right.read("mail", ""));
        as("a.shop").call(new Tell("c", 1)).get();
        assertThatThrownBy(relay.ended()::get).hasMessageContaining("with a right to write");

        restrict("c.shop", Right.write("mail", "some/"));
        assertThatThrownBy(Mail.relay(as("c.shop"), "c", this::receive).ended()::get)
                .hasMessageContaining("right to");
        assertThat(as("a.shop").call(new Unsent("c")).get()).containsOnlyKeys(2L);
    }

    @Test
    void closingKeepsTheBatchOfAReceiverThatSwallowsTheInterrupt() throws Exception {
        var mail = as("d.shop");
        mail.call(new Tell("d", 1)).get();
        CompletableFuture<Void> called = new CompletableFuture<>();
        Subscription relay = Mail.relay(mail, "d", (origin, batch) -> {
            called.complete(null);
            assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
        });
        called.get();

        relay.close();

        // It follows any acknowledgement, because both use one session.
        mail.call(new Seen("d", 0)).get();
        assertThat(mail.call(new Unsent("d")).get()).containsOnlyKeys(1L);
        relay.ended().get();
    }

    @Test
    void theLeadersRelayNeedsTheMachinesTrustToReadAndToAcknowledge() throws Exception {
        try (TestCluster alone =
                TestCluster.pbft(1).host("shop", Shipping.Distrusting::new).start()) {
            var shop = alone.node(1).group("shop", Shipping.CODEC).within(PATIENCE);
            shop.call(new Shipping.Order("a")).get();
            LeaderTask task =
                    Shipping.RELAY.task(alone.node(1), "shop", (origin, number, parcel) -> received.add(origin));

            assertThatThrownBy(() -> task.run(1)).hasMessageContainingAll("trustingMembers()", "PartyOutboxes");
            Bytes wanted = new OutboxRequest.Seal(new OutboxName("out", null), Bytes.EMPTY, 1).encode();
            Bytes sealed = alone.node(1)
                    .group("shop")
                    .within(PATIENCE)
                    .queryStale(wanted, 0)
                    .get()
                    .orThrow();
            assertThat(alone.node(1)
                            .group("shop")
                            .within(PATIENCE)
                            .submit(sealed)
                            .get())
                    .asString()
                    .contains("trustingMembers()");
            assertThat(received).isEmpty();
        }
    }

    @Test
    void aReceiverThatOutlastsItsTurnIsReported() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(OutboxRelay.class);
        log.start();
        logger.addAppender(log);
        try (TestCluster alone = TestCluster.pbft(1).host("shop", Shipping::new).start()) {
            alone.group("shop", Shipping.CODEC)
                    .within(PATIENCE)
                    .call(new Shipping.Order("a"))
                    .get();
            LeaderTask task = Shipping.RELAY.task(alone.node(1), "shop", (origin, number, parcel) -> {
                assertThat(new CountDownLatch(1).await(600, TimeUnit.MILLISECONDS))
                        .isFalse();
                throw new InterruptedException();
            });

            assertThatThrownBy(() -> task.run(1)).isInstanceOf(InterruptedException.class);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).singleElement().asString().contains("'out'", "pbft.rotation-exempt");
    }

    @Test
    void onDiskARestoreKeepsWaitingMessagesAndRepeatsNoNumber(@TempDir Path home) throws Exception {
        Path old = home.resolve("old");
        new ClusterInit(
                        old,
                        "raft",
                        1,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10),
                        Map.of("groups", "mail"),
                        false)
                .write();
        String key;
        Subscription ofMember;
        try (Node node = member(old);
                ConcordatAdmin admin = ConcordatAdmin.connect(old.resolve("admin.toml"))) {
            key = admin.addClient("a.shop", List.of(Right.write("mail", "")));
            var mail = node.group("mail", Mail.CODEC).within(PATIENCE);
            ofMember = Mail.relay(mail, "", (origin, batch) -> {});
            mail.submitAll(List.of(new Tell("", 5), new Tell("a", 2), new Tell("", 5)));
            Shipping.awaitGauges(node, "mail", 6, 2);
            admin.backup(home.resolve("backup"));
            mail.call(new Tell("a", 1)).get();
        }
        ofMember.ended().get();

        Path restored = home.resolve("new");
        long floor = ClusterRestore.from(home.resolve("backup"))
                .keepAllKeys()
                .basePort(PortAllocator.freeRun(10))
                .into(restored)
                .floor();

        try (Node node = member(restored);
                ConcordatAdmin admin = ConcordatAdmin.connect(restored.resolve("admin.toml"));
                ConcordatClient client = ConcordatClient.connectWithText(
                        key, Files.readString(restored.resolve("cluster.toml")), PATIENCE)) {
            var mail = client.group("mail", Mail.CODEC);
            Subscription relay = Mail.relay(mail, "a", this::receive);
            awaitEmpty(mail, "a");
            mail.call(new Tell("a", 1)).get();
            awaitEmpty(mail, "a");
            assertThat(received).containsExactly("1 for a", "2 for a", (floor + 1) + " for a");
            Shipping.awaitGauges(node, "mail", 0, 0);

            admin.revokeClient("a.shop");
            assertThatThrownBy(relay.ended()::get).hasMessageContaining("key");
        }
    }

    private static Node member(Path directory) throws Exception {
        return Concordat.node(directory.resolve("node-1"))
                .host("mail", Concordat.onDisk(Mail::new))
                .start();
    }
}
