package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.StartRefused;
import io.concordat.services.Services;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group of one whose code changes without a new version. */
@Tag("slow")
class BugFixTest {
    private final StoredTally.Store store = new StoredTally.Store(() -> {});

    @TempDir
    private Path home;

    private NodeBuilder appending(String letter, String saveTimeout) {
        return Concordat.node(home)
                .raft("one=127.0.0.1:1")
                .set("replay.save-timeout", saveTimeout)
                .set("client.timeout", "60s")
                .host("text", () -> new Appender(store, letter));
    }

    private static String appendOnce(NodeBuilder program) throws Exception {
        try (Node node = program.start()) {
            return node.group("text")
                    .submit(Bytes.utf8("append"))
                    .join()
                    .orThrow()
                    .toUtf8();
        }
    }

    @Test
    void eachReleaseContinuesFromTheStateOfTheStopBefore() throws Exception {
        assertThat(appendOnce(appending("a", "60s"))).isEqualTo("a");
        assertThat(appendOnce(appending("b", "60s"))).isEqualTo("ab");
        assertThat(appendOnce(appending("c", "60s"))).isEqualTo("abc");
    }

    @Test
    void withoutASavedStateTheStartIsRefusedUntilThatChangeIsAccepted() throws Exception {
        appendOnce(appending("a", "0s"));

        Throwable refusal = catchThrowable(() -> appendOnce(appending("b", "0s")));

        assertThat(refusal).isInstanceOf(StartRefused.class).hasMessageContaining("version()");
        String consent = refusal.getMessage().replaceFirst("(?s).*replay.accept = \"(.*?)\".*", "$1");
        assertThat(appendOnce(appending("b", "0s").set("replay.accept", consent)))
                .isEqualTo("bb");
        assertThatThrownBy(() -> appendOnce(appending("c", "0s").set("replay.accept", consent)))
                .isInstanceOf(StartRefused.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusalNamesTheCommandsThatCannotBeDecodedAndThePreviousCodeHasLostNothing(boolean asService)
            throws Exception {
        Bytes command = Bytes.concat(asService ? Services.prefix("count") : Bytes.EMPTY, Bytes.utf8("Stock"));
        Function<String, NodeBuilder> knowing = name -> Concordat.node(home)
                .raft("one=127.0.0.1:1")
                .set("replay.save-timeout", "0s")
                .set("client.timeout", "60s")
                .host(
                        "g",
                        () -> asService
                                ? new Services(new TreeMap<>(Map.of("count", new Count(name))))
                                : new Count(name));
        try (Node node = knowing.apply("Stock").start()) {
            node.group("g").submit(command).join().orThrow();
        }

        assertThatThrownBy(knowing.apply("Restock")::start)
                .hasMessageContainingAll("cannot decode 1 of", "unknown command Stock", "would be lost")
                .hasMessageMatching("(?s).*previous code.*copy its directory.*replay.accept.*");

        try (Node node = knowing.apply("Stock").start()) {
            assertThat(node.group("g").submit(command).join().orThrow().toUtf8())
                    .endsWith("++");
        }
    }

    private record OnlyCommand(String name) implements Codec<String> {
        @Override
        public Bytes encode(String command) {
            return Bytes.utf8(command);
        }

        @Override
        public String decode(Bytes bytes) throws MalformedException {
            if (!bytes.toUtf8().equals(name)) {
                throw new MalformedException("unknown command\n" + bytes.toUtf8());
            }
            return name;
        }
    }

    private static final class Count extends TypedStateMachine<String, String> {
        private StateMap<String> counts;

        Count(String command) {
            super(new Codec.Pair<>(new OnlyCommand(command), Codec.UTF8));
        }

        @Override
        public void open(KeyedState state) {
            counts = new StateMap<>(state, "counts", Codec.UTF8);
        }

        @Override
        protected String execute(String command, Command context) {
            counts.put(command, counts.getOrDefault(command, "") + "+");
            return counts.get(command);
        }

        @Override
        protected String answer(String query, Query context) {
            return counts.getOrDefault(query, "");
        }
    }

    /** The state at the change is still being written when the member stops. */
    private static String appendAroundAFixAfterAChange(String saveTimeout) {
        try (TestCluster cluster = TestCluster.raft(1)
                .allowDifferingStates()
                .set("snapshot.write-rate", "1KiB")
                .set("replay.save-timeout", saveTimeout)
                .host("text", () -> new KeyedAppender("a"))
                .start()) {
            cluster.group("text").submit(KeyedAppender.GROW).join().orThrow();
            cluster.set("snapshot.every-commands", "100000");
            cluster.group("text").submit(KeyedAppender.TEXT).join().orThrow();
            cluster.deploy(1, "text", List.of(() -> new KeyedAppender("b")));
            return cluster.group("text")
                    .submit(KeyedAppender.TEXT)
                    .join()
                    .orThrow()
                    .toUtf8();
        }
    }

    @Test
    void aStopSoonAfterAChangeOfTheClusterSavesTheState() {
        assertThat(appendAroundAFixAfterAChange("60s")).isEqualTo("ab");
    }

    @Test
    void commandsSoonAfterAChangeOfTheClusterAreCheckedToo() {
        assertThatThrownBy(() -> appendAroundAFixAfterAChange("0s")).hasMessageContaining("replay.accept");
    }

    @Test
    void aCommandThatWasAnsweredJustBeforeTheStopIsCheckedToo() {
        StuckInSnapshot first = new StuckInSnapshot();
        try (TestCluster cluster = TestCluster.raft(1)
                .allowDifferingStates()
                .set("snapshot.every-bytes", "64KiB")
                .set("replay.save-timeout", "0s")
                .host("text", () -> first)
                .start()) {
            cluster.group("text").submit(Bytes.wrap(new byte[64 << 10])).join().orThrow();
            assertThat(first.stuck).succeedsWithin(Duration.ofSeconds(60));

            assertThatThrownBy(() -> {
                        cluster.deploy(1, "text", List.of(() -> new KeyedAppender("b")));
                        cluster.group("text").submit(KeyedAppender.TEXT).join().orThrow();
                    })
                    .hasMessageContaining("replay.accept");
        }
    }

    /** Holds the executing thread from the reply to its first command until the stop interrupts it. */
    private static final class StuckInSnapshot extends KeyedAppender {
        final CompletableFuture<Void> stuck = new CompletableFuture<>();
        private boolean executed;

        StuckInSnapshot() {
            super("a");
        }

        @Override
        public Bytes apply(Command command) {
            executed = true;
            return super.apply(command);
        }

        @Override
        public Frozen freeze() {
            if (executed) {
                stuck.complete(null);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException("the node has stopped", e);
                }
            }
            return null;
        }
    }

    private static class KeyedAppender implements StateMachine {
        static final Bytes TEXT = Bytes.utf8("text");
        static final Bytes GROW = Bytes.utf8("grow");

        private final String letter;
        private KeyedState state;

        KeyedAppender(String letter) {
            this.letter = letter;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.bytes().equals(GROW)) {
                for (int key = 0; key < 32; key++) {
                    state.put(Bytes.utf8("filler " + key), Bytes.wrap(new byte[64 << 10]));
                }
            } else {
                state.put(TEXT, Bytes.concat(text(), Bytes.utf8(letter)));
            }
            return text();
        }

        @Override
        public Bytes query(Query query) {
            return text();
        }

        private Bytes text() {
            return Objects.requireNonNullElse(state.get(TEXT), Bytes.EMPTY);
        }
    }

    private record Appender(StoredTally.Store store, String letter) implements StateMachine {
        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes longer = Bytes.concat(store.value, Bytes.utf8(letter));
            store.value = longer;
            return longer;
        }

        @Override
        public Bytes query(Query query) {
            return store.value;
        }
    }
}
