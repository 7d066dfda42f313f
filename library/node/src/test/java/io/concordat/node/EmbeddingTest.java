package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.storage.internal.files.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the README promises to a program that embeds a node. */
@Tag("slow")
class EmbeddingTest {
    @TempDir
    Path home;

    @Test
    void theReadmesFiveLinesRun() throws Exception {
        byte[] bytes = {1, 2, 3};
        try (Node node = Concordat.node(home.resolve("data"))
                .raft("a=127.0.0.1:7400")
                .host("main", new Tally())
                .start()) {
            Outcome out = node.group("main").submit(bytes).get(60, SECONDS);
            assertThat(out).isEqualTo(new Outcome.Reply(Bytes.utf8("1")));
        }
    }

    /** Commands that are sent together travel in one bundle; their replies may need several frames. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void largeRepliesArriveOrAreReported(String protocol, @TempDir Path directory) throws Exception {
        StateMachine large = new StateMachine() {
            @Override
            public Bytes apply(Command command) {
                return Bytes.wrap(new byte[command.bytes().toUtf8().equals("too large") ? 5_000_000 : 100_000]);
            }

            @Override
            public Bytes query(Query query) {
                return Bytes.wrap(new byte[5_000_000]);
            }
        };
        new ClusterInit(
                        directory.resolve("c"),
                        protocol,
                        1,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10),
                        Map.of("groups", "large"),
                        false)
                .write();
        try (Node node = Concordat.node(directory.resolve("c/node-1"))
                .host("large", () -> large)
                .start()) {
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                outcomes.add(node.group("large").submit(Bytes.utf8("command " + i)));
            }
            for (CompletableFuture<Outcome> outcome : outcomes) {
                assertThat(outcome.get(20, SECONDS).orThrow().length()).isEqualTo(100_000);
            }
            Outcome dropped =
                    node.group("large").submit(Bytes.utf8("too large")).get(20, SECONDS);
            assertThat(dropped.toString()).contains("REPLY_DROPPED").contains("5000000");
            assertThat(dropped).as("it was executed").isInstanceOf(Outcome.Unknown.class);
            assertThat(node.group("large").query(Bytes.EMPTY).get(20, SECONDS).toString())
                    .contains("REPLY_DROPPED");
        }
    }

    @Test
    void whatWasExecutedIsThereAfterARestart() throws Exception {
        for (int start = 1; start <= 3; start++) {
            try (Node node = embedded(new Tally())) {
                assertThat(text(node.group("main")
                                .submit(Bytes.utf8("start " + start))
                                .get(60, SECONDS)))
                        .isEqualTo(Integer.toString(start));
                assertThat(text(node.group("main").query(Bytes.utf8("last")).get(60, SECONDS)))
                        .isEqualTo("start " + start);
            }
        }
    }

    @Test
    void commandsRunInTheOrderOfTheirSubmissionEachOnce() throws Exception {
        try (Node node = Concordat.inMemory().host("main", new Tally()).start()) {
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (int i = 1; i <= 5_000; i++) {
                outcomes.add(node.group("main").submit(Bytes.utf8("command " + i)));
            }
            for (int i = 1; i <= outcomes.size(); i++) {
                assertThat(text(outcomes.get(i - 1).get(20, SECONDS))).isEqualTo(Integer.toString(i));
            }
        }
    }

    /** Counts its names in a field, as machines with an index do. */
    private static final class Names implements StateMachine {
        private final TreeSet<Bytes> index = new TreeSet<>();
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
            own.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> index.add(key));
        }

        @Override
        public Bytes apply(Command command) {
            index.add(command.bytes());
            state.put(command.bytes(), Bytes.EMPTY);
            if (command.bytes().isEmpty()) {
                throw new IllegalArgumentException("a name is empty");
            }
            return Bytes.utf8(Integer.toString(index.size()));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(Integer.toString(index.size()));
        }
    }

    @Test
    void F06_F09_afterAFailedCommandANewMachineContinuesFromTheStateBefore() throws Exception {
        try (Node node = Concordat.inMemory().host("names", Names::new).start()) {
            Group names = node.group("names");
            assertThat(text(names.submit(Bytes.utf8("a")).get(60, SECONDS))).isEqualTo("1");
            assertThat(names.submit(Bytes.EMPTY).get(60, SECONDS))
                    .isInstanceOfSatisfying(Outcome.Refused.class, refused -> assertThat(refused.code())
                            .isEqualTo("FAILED"));
            assertThat(text(names.submit(Bytes.utf8("b")).get(60, SECONDS))).isEqualTo("2");
        }
    }

    @Test
    void callbacksMaySubmitAndWait() throws Exception {
        try (Node node = Concordat.inMemory().host("main", new Tally()).start()) {
            CompletableFuture<String> second = node.group("main")
                    .submit(Bytes.utf8("first"))
                    .thenApply(first ->
                            text(node.group("main").submit(Bytes.utf8("second")).join()));
            assertThat(second.get(60, SECONDS)).isEqualTo("2");
        }
    }

    @Test
    void oneNodeHostsSeveralGroupsEachWithItsOwnState() throws Exception {
        try (Node node = Concordat.inMemory()
                .host("a", new Tally())
                .host("b", new Tally())
                .start()) {
            node.group("a").submit(Bytes.utf8("x")).get(60, SECONDS);
            node.group("a").submit(Bytes.utf8("y")).get(60, SECONDS);
            assertThat(text(node.group("b").submit(Bytes.utf8("z")).get(60, SECONDS)))
                    .isEqualTo("1");
            assertThatThrownBy(() -> node.group("c")).hasMessageContaining("[a, b]");
        }
    }

    @Test
    void aDirectoryInUseOrOfOtherGroupsIsRefused() throws Exception {
        try (Node node = embedded(new Tally())) {
            assertThat(node.id()).isEqualTo(1);
            assertThatThrownBy(() -> embedded(new Tally()))
                    .isInstanceOfSatisfying(
                            StartRefused.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DIRECTORY_IN_USE));
        }
        assertThatThrownBy(() -> Concordat.node(home.resolve("data"))
                        .raft("a=h:1")
                        .host("other", new Tally())
                        .start())
                .isInstanceOfSatisfying(
                        StartRefused.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.WRONG_CONFIGURATION));
    }

    @Test
    void theKeyIsReadableByItsOwnerOnlyAndForeignDirectoriesStayUntouched() throws Exception {
        embedded(new Tally()).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("data/member.key"))))
                .isEqualTo("rw-------");
        Path foreign = Files.createDirectories(home.resolve("foreign"));
        Files.writeString(foreign.resolve("thesis.txt"), "precious");
        assertThatThrownBy(() -> Concordat.node(foreign)
                        .raft("a=h:1")
                        .host("main", new Tally())
                        .start())
                .hasMessageContaining("thesis.txt");
        assertThat(foreign.toFile().list()).containsExactly("thesis.txt");
    }

    @Test
    void aLostLogIsNotTakenForANewOne() throws Exception {
        try (Node node = embedded(new Tally())) {
            node.group("main").submit(Bytes.utf8("promised")).get(60, SECONDS);
        }
        DurableFiles.deleteTree(home.resolve("data/data"));
        assertThatThrownBy(() -> embedded(new Tally()))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("data is empty or missing", "Mount its volume");
    }

    @Test
    void theOnlyMemberRefusesToStartUntilTheVolumeOfItsLogIsBack() throws Exception {
        try (Node node = embedded(new Tally())) {
            node.group("main").submit(Bytes.utf8("promised")).get(60, SECONDS);
        }
        Path log = home.resolve("data/data/log");
        Path unmounted = Files.move(log, home.resolve("unmounted"));
        assertThatThrownBy(() -> embedded(new Tally())).hasMessageContainingAll("log is empty", "Mount its volume");

        Files.move(unmounted, log);
        try (Node node = embedded(new Tally())) {
            assertThat(node.group("main").submit(Bytes.utf8("again")).get(60, SECONDS))
                    .isInstanceOf(Outcome.Reply.class);
        }
    }

    @Test
    void F26_startReportsThatTheReplayOfTheLogHasFailed() throws Exception {
        try (Node node = embedded(new Tally())) {
            node.group("main").submit(Bytes.utf8("harmless")).get(60, SECONDS);
        }
        assertThatThrownBy(() -> embedded(new Exhausted()))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("the state machine has failed")
                .hasMessageContaining("no stack left")
                .hasMessageContaining("correct the cause");
        try (Node node = embedded(new Tally())) {
            assertThat(text(node.group("main").submit(Bytes.utf8("again")).get(60, SECONDS)))
                    .as("the directory is free and whole")
                    .isEqualTo("2");
        }
    }

    /** Fails in a way that may differ between replicas, which stops its own. */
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

    @Test
    void F39_unknownKeysAreRefusedAndLimitsApply() throws Exception {
        assertThatThrownBy(() -> Concordat.inMemory()
                        .host("main", new Tally())
                        .set("limits.bundel-bytes", "64KiB")
                        .start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("perhaps limits.bundle-bytes");
        assertThatThrownBy(() -> Concordat.inMemory()
                        .host("main", new Tally())
                        .set("listen", "127.0.0.1")
                        .start())
                .hasMessageContaining("no effect in a group of one");
        try (Node node = Concordat.inMemory()
                .host("main", new Tally())
                .set("limits.bundle-bytes", "16KiB")
                .start()) {
            assertThat(node.group("main").submit(new byte[20_000]).get(60, SECONDS))
                    .isInstanceOf(Outcome.Refused.class);
        }
    }

    @Test
    void wrongUseIsReportedPlainly() {
        assertThatThrownBy(() -> Concordat.inMemory().start()).hasMessageContaining("host(name, machine)");
        assertThatThrownBy(() -> Concordat.node(home).raft("127.0.0.1:7400")).hasMessageContaining("name=host:port");
        assertThatThrownBy(() -> Concordat.node(home).raft("a=h:1,b=h:2")).hasMessageContaining("concordat init");
        assertThatThrownBy(() -> Concordat.inMemory()
                        .host("main", new Tally())
                        .host("main", new Tally())
                        .start())
                .hasMessageContaining("twice");
    }

    private Node embedded(StateMachine machine) throws StartRefused {
        return Concordat.node(home.resolve("data"))
                .raft("a=127.0.0.1:7400")
                .host("main", machine)
                .start();
    }

    private static String text(Outcome outcome) {
        return outcome.orThrow().toUtf8();
    }
}
