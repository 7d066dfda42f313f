package io.concordat.cli.live;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What an operator finds in the log of a node. */
@Tag("slow")
class NodeLogTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.concordat.engine");

    private final BlockingQueue<ILoggingEvent> events = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }
    };

    @TempDir
    Path home;

    @BeforeEach
    void listen() {
        appender.start();
        LOGGER.setLevel(ch.qos.logback.classic.Level.INFO);
        LOGGER.addAppender(appender);
    }

    @AfterEach
    void detach() {
        LOGGER.detachAppender(appender);
        LOGGER.setLevel(null);
    }

    @Test
    void F26_aFailoverIsLoggedWithItsReasonAndTheNewLeader() throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("c"), 3)) {
            String leader = first("group main: node (\\d) leads term \\d+");
            // Until a follower has a message of this leader, it has none to give up.
            cluster.json("counter add x").exits(0);
            cluster.crash(Integer.parseInt(leader));
            first("group main: this node has left term \\d+ and asks for another leader: (.*node " + leader + " .*)");
            assertThat(first("group main: node ([^" + leader + "]) leads term \\d+"))
                    .isNotEqualTo(leader);
        }
    }

    @Test
    void F26_aViewChangeIsLoggedWithItsReasonAndTheNewPrimary() throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("c"), 4, "--protocol", "pbft")) {
            cluster.json("counter add x").exits(0);
            cluster.crash(1);
            cluster.json("counter add x --timeout 30s").exits(0);
            first("group main: this node has left view 0 and asks for another leader: (its primary, node 1, .*)");
            assertThat(first("group main: node (\\d) leads view 1")).isEqualTo("2");
        }
    }

    @Test
    void aPlannedTurnIsLoggedOnlyForDebugging() throws Exception {
        LOGGER.setLevel(ch.qos.logback.classic.Level.DEBUG);
        try (TestCluster cluster =
                new TestCluster(home.resolve("c"), 4, "--protocol", "pbft", "--set", "pbft.rotation-interval=1s")) {
            long deadline = System.nanoTime() + SECONDS.toNanos(60);
            while (!levelsOf("leads view").contains("DEBUG")) {
                assertThat(deadline - System.nanoTime())
                        .as("time left for a quiet turn")
                        .isPositive();
                cluster.json("counter add x --timeout 30s").exits(0);
            }
            assertThat(levelsOf("has had its turn")).containsOnly("DEBUG");
        }
    }

    private List<String> levelsOf(String text) {
        return events.stream()
                .filter(event -> event.getFormattedMessage().contains(text))
                .map(event -> event.getLevel().toString())
                .toList();
    }

    @Test
    void F26_theExceptionThatStopsANodeIsLoggedOnceWithItsStackTrace() throws Exception {
        CompletableFuture<String> failed = new CompletableFuture<>();
        try (Node node = Concordat.inMemory()
                .host("main", new Exhausted())
                .onFailure(failed::complete)
                .start()) {
            node.group("main").submit(Bytes.utf8("x"));
            assertThat(failed.get(20, SECONDS)).contains("no stack left");
        }
        List<ILoggingEvent> traced =
                events.stream().filter(e -> e.getThrowableProxy() != null).toList();
        assertThat(traced).hasSize(1);
        assertThat(traced.get(0)
                        .getThrowableProxy()
                        .getStackTraceElementProxyArray()[0]
                        .toString())
                .contains("Exhausted.apply");
    }

    private String first(String pattern) throws InterruptedException {
        java.util.regex.Pattern compiled = java.util.regex.Pattern.compile(pattern);
        while (true) {
            ILoggingEvent event = events.poll(30, SECONDS);
            assertThat(event).as("a line '%s' is logged", pattern).isNotNull();
            var found = compiled.matcher(event.getFormattedMessage());
            if (found.matches()) {
                return found.group(1);
            }
        }
    }

    private static final class Exhausted implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            throw new StackOverflowError("no stack left");
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
