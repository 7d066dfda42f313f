package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.Ran;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.NodeMetrics;
import io.concordat.node.RocksDbStore;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatClient;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What an operator is told about the troubles of an embedded program, and that the advice helps. */
@Tag("slow")
class OperatorAdviceTest {
    private static final Bytes NOTICE = Bytes.utf8("notice");
    private static final Bytes SENT = Bytes.utf8("sent");
    private static final Bytes PLAIN = Bytes.utf8("plain");
    private static final Bytes ADVISED = Bytes.utf8("advised");
    private static final String CURE = "freezeLastBatch()";

    private final Logger engine = (Logger) LoggerFactory.getLogger("io.concordat.engine");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    Path directory;

    /** Stores 300 kB under each command, except that {@link #SENT} removes the notice. */
    private static final class Notices implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().equals(SENT)) {
                state.remove(NOTICE);
            } else {
                state.put(command.bytes(), Bytes.wrap(new byte[300_000]));
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Replies whether another thread has seen the command's write. */
    private record Freezing(KeyedStore durableStore) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            Bytes key = Bytes.utf8("write " + command.index());
            boolean advised = command.bytes().equals(ADVISED);
            durableStore.state().put(key, key);
            Supplier<Bytes> look = () -> {
                try (View view = advised
                        ? durableStore.freezeLastBatch()
                        : durableStore.state().freeze()) {
                    return Bytes.utf8(view.get(key) == null ? "unseen" : "seen");
                }
            };
            return CompletableFuture.supplyAsync(look, task -> new Thread(task).start())
                    .join();
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @BeforeEach
    void readLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        engine.setLevel(Level.WARN);
        engine.addAppender(log);
    }

    @AfterEach
    void leaveLog() {
        engine.detachAppender(log);
        engine.setLevel(null);
    }

    @Test
    void aLockedOutProducerIsNamedAndTheAdvisedCommandLetsItContinue() throws Exception {
        init(Revisions.NEWEST);
        try (Node node = start(Notices::new)) {
            for (int i = 0; i < 4; i++) {
                submit(node, Bytes.utf8("catalogue " + i));
            }
            Path keys = directory.resolve("shop");
            operator("client", "add", "--name=shop", "--group=g", "--write", "", "--out=" + keys);
            try (ConcordatClient shop = ConcordatClient.connect(
                    keys.resolve("client.toml"), keys.resolve("cluster.toml"), Duration.ofSeconds(60))) {
                relay(shop, node, 3);
                assertThat(shop.group("g").submit(NOTICE).join()).asString().contains("STATE_FULL");
                eventually("the log names the key", () -> !logged("'shop' uses 85%")
                        .isEmpty());
                String warning = logged("'shop'").get(0);
                assertThat(operator("status").err()).contains(warning, "credited to whoever removes");

                operator(warning.replaceAll(".*`concordat (.*)`.*", "$1").split(" ", -1));

                relay(shop, node, 10);
                assertThat(operator("status").err()).doesNotContain("Room is running out");
            }
        }
    }

    @Test
    void aFailedLeaderTaskShowsInTheMetricsAndTheStatus() throws Exception {
        init(Revisions.NEWEST);
        try (Node node = start(Notices::new)) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            new NodeMetrics(node).bindTo(meters);
            AtomicBoolean down = new AtomicBoolean(true);
            node.whileLeading("g", fence -> {
                if (down.getAndSet(false)) {
                    throw new IOException("the receiver is down");
                }
            });
            var failures = meters.get("concordat.leader.task.failures")
                    .tag("group", "g")
                    .functionCounter();
            eventually("the failure is counted", () -> failures.count() == 1);
            assertThat(operator("status", "-o", "json").out()).containsOnlyOnce("\"leaderTaskFailures\":1");
        }
    }

    @Test
    void aForeignFreezeIsReportedBeforeAnUpgradeAndTheAdvisedCallKeepsItsResult() throws Exception {
        init(Revisions.SETTLED_VIEWS);
        try (RocksDbStore store = new RocksDbStore(directory.resolve("store"));
                Node node = start(() -> new Freezing(store))) {
            assertThat(submit(node, ADVISED)).isEqualTo("unseen");
            assertThat(logged(CURE)).isEmpty();
            assertThat(List.of(submit(node, PLAIN), submit(node, PLAIN))).containsOnly("unseen");
            assertThat(logged(CURE)).singleElement().asString().contains("members can diverge");

            assertThat(operator("upgrade", "--dry-run", "--strict").err()).contains("members can diverge", CURE);
            assertThat(operator("upgrade").err()).containsOnlyOnce(CURE);

            assertThat(List.of(submit(node, ADVISED), submit(node, PLAIN))).containsExactly("unseen", "seen");
            assertThat(operator("upgrade").err()).doesNotContain(CURE);
        }
    }

    @Test
    void aRestoreAndARecoveryWarnOnlyWhenTheyLeaveRevisionEight() throws Exception {
        init(Revisions.SETTLED_VIEWS);
        for (boolean leaves : List.of(true, false)) {
            try (RocksDbStore store = new RocksDbStore(directory.resolve("store-" + leaves))) {
                String backup = directory.resolve("backup-" + leaves).toString();
                try (Node node = start(() -> new Freezing(store))) {
                    submit(node, ADVISED);
                    operator("backup", backup);
                }
                Ran restored =
                        Ran.concordat("restore", backup, backup + "-restored").exits(0);
                assertThat(restored.err().contains(CURE)).isEqualTo(leaves);

                List<String> warnings = new ArrayList<>();
                ClusterRecovery.of(directory.resolve("node-1"))
                        .host("g", () -> new Freezing(store))
                        .onWarning(warnings::add)
                        .run();
                assertThat(warnings.toString().contains(CURE)).isEqualTo(leaves);
            }
        }
    }

    /** The group has its own limit, which scales the share of a key to 1 MiB. */
    private void init(int revision) throws IOException {
        Map<String, String> settings = Map.of("groups", "g", "limits.state-by-group", "g=2MiB");
        var cluster = new ClusterInit(
                        directory, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), settings, false)
                .write();
        for (String file : List.of("cluster.toml", "node-1/cluster.toml")) {
            Files.writeString(
                    directory.resolve(file), cluster.withRevision(revision).write());
        }
    }

    private Node start(Supplier<StateMachine> machine) throws Exception {
        return Concordat.node(directory.resolve("node-1"))
                .host("g", machine)
                .set("client.timeout", "60s")
                .start();
    }

    private static void relay(ConcordatClient producer, Node remover, int notices) {
        for (int i = 0; i < notices; i++) {
            producer.group("g").submit(NOTICE).join().orThrow();
            submit(remover, SENT);
        }
    }

    private static String submit(Node node, Bytes command) {
        return node.group("g").submit(command).join().orThrow().toUtf8();
    }

    private List<String> logged(String part) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(part))
                .toList();
    }

    private Ran operator(String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--cluster", directory.toString(), "--timeout", "60s"));
        return Ran.concordat(words.toArray(String[]::new)).exits(0);
    }
}
