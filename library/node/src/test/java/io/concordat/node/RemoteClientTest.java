package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.lock.HeldLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program without a member uses a cluster through its two files. */
@Tag("slow")
class RemoteClientTest {
    @TempDir
    Path home;

    private final TreeMap<Integer, Node> members = new TreeMap<>();

    @BeforeEach
    void start() throws Exception {
        new ClusterInit(
                        home.resolve("c"),
                        "raft",
                        3,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(30),
                        Map.of("groups", "ledger"),
                        false)
                .write();
        for (int node = 1; node <= 3; node++) {
            members.put(
                    node,
                    Concordat.node(home.resolve("c/node-" + node))
                            .host("ledger", Tally::new)
                            .start());
        }
    }

    @AfterEach
    void stop() {
        members.values().forEach(Node::close);
    }

    @Test
    void servicesAndOwnGroupsWorkAlsoAfterTheLeaderHasStopped() throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("c/client.toml"))) {
            Group ledger = client.group("ledger");
            assertThat(ledger.submit(Bytes.utf8("first")).get(20, SECONDS)).isEqualTo(reply("1"));
            assertThat(client.counters().add("orders", 5).get(20, SECONDS)).isEqualTo(new CounterResult.Value(5));
            client.limits().store("api/*", RateLimit.of(3, Duration.ofHours(1))).get(20, SECONDS);
            LocalLimiter limiter = client.limiter("api/");
            assertThat(Stream.generate(() -> limiter.decide("a", 1, Duration.ofSeconds(60)))
                            .limit(4))
                    .map(Object::toString)
                    .containsExactly("ADMITTED", "ADMITTED", "ADMITTED", "OVER_LIMIT");
            try (HeldLock held = client.locks().acquire("orders/42", Duration.ofSeconds(60))) {
                assertThat(held.fence()).isPositive();
            }

            Node first = members.firstEntry().getValue();
            eventually(
                    "node 1 has heard of the leader",
                    () -> first.status("ledger").leader() != 0);
            members.remove(first.status("ledger").leader()).close();
            assertThat(ledger.submit(Bytes.utf8("second")).get(20, SECONDS)).isEqualTo(reply("2"));
        }
    }

    @Test
    void aLongTimeToLiveIsShortenedToALimitThatTheClientLearnsLater() throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("c/client.toml"))) {
            client.setSessionTimeToLive(Duration.ofHours(1));
            try (ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("c/admin.toml"))) {
                admin.set("limits.session-life-seconds", "600");
            }
            Group ledger = client.group("ledger");
            Outcome first = ledger.submit(Bytes.utf8("first")).get(20, SECONDS);
            Outcome second = ledger.submit(Bytes.utf8("second")).get(20, SECONDS);
            assertThat(List.of(first, second)).hasOnlyElementsOfType(Outcome.Reply.class);
        }
    }

    @Test
    void sessionsAreRenewedAsOftenAsTheirTimeToLiveAsks() throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("c/client.toml"))) {
            Group ledger = client.group("ledger");
            assertThatThrownBy(() -> client.setSessionTimeToLive(Duration.ZERO))
                    .hasMessageContaining("at least a second");
            client.setSessionTimeToLive(Duration.ofSeconds(1));
            Node member = members.firstEntry().getValue();
            // A pause of the machine ends so short a session. The count then begins again in a new one.
            AtomicBoolean needsSession = new AtomicBoolean(true);
            ledger.onEvent(event -> {}, () -> needsSession.set(true));
            AtomicLong before = new AtomicLong();
            // With the default, so many renewals take longer than this waits.
            eventually("seven entries", () -> {
                if (needsSession.getAndSet(false)) {
                    ledger.submit(Bytes.utf8("first")).join();
                    before.set(member.status("ledger").appliedIndex());
                }
                return member.status("ledger").appliedIndex() >= before.get() + 7;
            });
        }
    }

    @Test
    void aGroupCanBeReadAtAChosenMemberAndWithAnotherDeadline() throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("c/client.toml"))) {
            Group ledger = client.group("ledger");
            ledger.submit(Bytes.utf8("first")).get(20, SECONDS);
            for (int node = 1; node <= 3; node++) {
                assertThat(ledger.readingAt(node).query(Bytes.utf8("last")).get(20, SECONDS))
                        .isEqualTo(reply("first"));
            }
            assertThatThrownBy(() -> ledger.readingAt(4)).hasMessageContaining("[1, 2, 3]");
            members.values().forEach(Node::close);
            Outcome late = ledger.within(Duration.ofMillis(200))
                    .submit(Bytes.utf8("no node runs"))
                    .get(60, SECONDS);
            assertThat(late).isNotInstanceOf(Outcome.Reply.class);
        }
    }

    @Test
    void aMissingFileIsNamed() {
        assertThatThrownBy(() -> ConcordatClient.connect(home.resolve("nowhere/client.toml")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nowhere/cluster.toml");
    }

    private static Outcome reply(String text) {
        return new Outcome.Reply(Bytes.utf8(text));
    }
}
