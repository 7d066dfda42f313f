package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.node.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Readers on real threads, as a program sees them. */
@Tag("slow")
@NullMarked
class ConcurrentReadsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Codec.Pair<String, String> CODEC = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final CompletableFuture<String> warning = new CompletableFuture<>();
    private final AtomicBoolean hangs = new AtomicBoolean(true);
    private final Semaphore reportsBegun = new Semaphore(0);
    private final Logger engine = (Logger) LoggerFactory.getLogger("io.concordat.engine.internal.execution.readers");
    private final Logger machines = (Logger) LoggerFactory.getLogger("io.concordat.engine.internal.execution");
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warning.complete(event.getFormattedMessage());
        }
    };

    @ConcurrentReads
    @SuppressWarnings("NullAway.Init")
    private class Note extends TypedStateMachine<String, String> {
        private StateMap<String> notes;

        Note() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {
            notes = new StateMap<>(state, "notes", Codec.UTF8);
        }

        @Override
        protected String execute(String command, Command context) {
            notes.put("last", command);
            return command;
        }

        @Override
        protected String answer(String query, Query context) {
            if (query.equals("hang") && hangs.getAndSet(false)) {
                released.join();
            }
            if (query.equals("report")) {
                reportsBegun.release();
                released.join();
            }
            return switch (query) {
                case "thread" -> Thread.currentThread().getName();
                case "hours" ->
                    Long.toString(Duration.ofNanos(context.clusterNanos()).toHours());
                case "throw" -> throw new IllegalStateException("planned");
                default -> notes.getOrDefault("last", "");
            };
        }
    }

    private final class Heir extends Note {}

    @ConcurrentReads
    private final class Freezing extends Note {
        @Override
        public Frozen freeze() {
            return out -> {};
        }
    }

    @ConcurrentReads
    private final class OpeningAStore extends Note {
        @Override
        public DurableStore durableStore() {
            throw new AssertionError("the refusal needs no store");
        }
    }

    @AfterEach
    void release() {
        released.complete(true);
        for (Logger logger : List.of(engine, machines)) {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
    }

    private void listenTo(Logger logger) {
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
    }

    @Test
    void aReaderThatHangsIsNamedAndDelaysNoCommandHandoverOrStop() throws Exception {
        listenTo(engine);
        try (TestCluster cluster = TestCluster.raft(3)
                .host("notes", Note::new)
                .host("plain", Heir::new)
                .start()) {
            TypedGroup<String, String> notes = cluster.group("notes", CODEC).within(PATIENCE);
            assertThat(notes.query("thread").get()).contains("-reader-");
            assertThat(cluster.group("plain", CODEC)
                            .within(PATIENCE)
                            .query("thread")
                            .get())
                    .doesNotContain("-reader-");
            CompletableFuture<String> hanging = notes.query("hang");
            assertThat(warning.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .contains("group notes", "hung in a query", "-reader-");

            notes.submit("written").get();
            assertThat(notes.query("last").get()).isEqualTo("written");
            cluster.deploy("notes", List.of(Note::new, Concordat.onDisk(Note::new)));
            cluster.upgrade();

            assertThat(hanging).succeedsWithin(PATIENCE);
            assertThat(notes.query("last").get()).isEqualTo("written");
            cluster.advanceTime(Duration.ofHours(5));
            assertThat(notes.query("hours").get()).isEqualTo("5");
            assertThatThrownBy(notes.query("throw")::get).hasMessageContaining("planned");
            assertThat(cluster.exceptions("notes"))
                    .extracting(Throwable::getMessage)
                    .containsOnly("planned");
            cluster.assertEqualStates();
        }
    }

    @Test
    void sevenPbftMembersTakeWritesDuringAReportAndAnswerFromItsSlot() throws Exception {
        try (TestCluster cluster = TestCluster.pbft(7).host("notes", Note::new).start()) {
            TypedGroup<String, String> notes = cluster.group("notes", CODEC).within(PATIENCE);
            notes.submit("before").get();
            CompletableFuture<String> report = notes.query("report");
            assertThat(reportsBegun.tryAcquire(7, PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            notes.submit("during").get();
            assertThat(notes.query("last").get()).isEqualTo("during");
            released.complete(true);

            assertThat(report.get()).isEqualTo("before");
        }
    }

    @Test
    void theNodeLimitsItsQueriesButEachGroupRunsOne() throws Exception {
        try (Node node = Concordat.inMemory()
                .set("readers.queries", "1")
                .host("busy", Note::new)
                .host("idle", Note::new)
                .start()) {
            TypedGroup<String, String> busy = node.group("busy", CODEC).within(PATIENCE);
            CompletableFuture<String> report = busy.query("report");
            assertThat(reportsBegun.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            assertThat(node.group("idle", CODEC)
                            .within(PATIENCE)
                            .query("thread")
                            .get())
                    .contains("-reader-");
            assertThatThrownBy(busy.within(Duration.ofMillis(300)).query("last")::get)
                    .hasMessageContaining("in time");
            released.complete(true);
            assertThat(report).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void aSubclassThatLosesTheAnnotationIsNamed() throws Exception {
        listenTo(machines);
        try (Node node = Concordat.inMemory().host("notes", Heir::new).start()) {
            node.group("notes", CODEC).within(PATIENCE).submit("written").get();

            assertThat(warning.getNow("")).contains("Heir does not inherit @ConcurrentReads", "Note");
        }
    }

    @Test
    void aMachineThatCannotHaveReadersIsRefusedAtHosting() {
        Note shared = new Note();
        assertRefused(Concordat.inMemory().host("notes", shared), "one instance", "HostedMachine");
        assertRefused(Concordat.inMemory().host("notes", Freezing::new), "freeze()", "in maps");
        assertRefused(Concordat.inMemory().host("notes", OpeningAStore::new), "durableStore()", "Concordat.onDisk");
        assertThatThrownBy(TestCluster.raft(1).host("notes", Note::new).hostType("tenant", name -> shared)::start)
                .hasStackTraceContaining("one instance");
    }

    @Test
    void aTypeWhoseMachineDiffersByGroupIsRefusedInTheTrial() {
        try (TestCluster cluster = TestCluster.raft(1)
                .host("notes", Note::new)
                .hostType("tenant", name -> name.equals("odd") ? new Freezing() : new Note())
                .start()) {
            assertThatThrownBy(() -> cluster.createGroups("tenant", List.of("odd")))
                    .hasMessageContaining("@ConcurrentReads");
            assertThat(cluster.createGroups("tenant", List.of("usual")).group("odd"))
                    .isEmpty();
        }
    }

    private static void assertRefused(NodeBuilder builder, String cause, String cure) {
        assertThatThrownBy(builder::start).hasMessageContainingAll("@ConcurrentReads", cause, cure);
    }
}
