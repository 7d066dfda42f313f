package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class StaleQueryTest {
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final Duration LONG = Duration.ofMinutes(1);

    private final CompletableFuture<Void> halfway = new CompletableFuture<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @Test
    void everyRaftMemberShowsTheCallersWritesAcrossEpochs() throws Exception {
        try (TestCluster cluster = TestCluster.raft(2).host("g", Register::new).start()) {
            writeAndReadEverywhere(cluster, "first");
            long earlier = cluster.group("g").position();
            int added = cluster.addMember();
            assertThat(read(cluster.node(added).group("g"), earlier)).isEqualTo("first");
            writeAndReadEverywhere(cluster, "second");
        }
    }

    @Test
    void everyPbftMemberShowsTheCallersWritesAndNeedsNoQuorum() throws Exception {
        try (TestCluster cluster = TestCluster.pbft(4).host("g", Register::new).start()) {
            writeAndReadEverywhere(cluster, "first");
            writeAndReadEverywhere(cluster, "second");
            cluster.stop(1);
            cluster.stop(2);
            assertThat(read(cluster.group("g"), cluster.group("g").position())).isEqualTo("second");
        }
    }

    @Test
    void aLearnerTakesThePositionOfARemoteClientUntilItIsRemoved(@TempDir Path directory) throws Exception {
        try (PortCluster cluster = new PortCluster(directory, "raft", 1, Map.of("groups", "g", "jvm.heap", "256MiB"))) {
            cluster.program = node -> node.host("g", Register::new);
            cluster.startAll();
            Node learner = cluster.running.get(cluster.join());
            try (ConcordatClient client = ConcordatClient.connect(directory.resolve("client.toml"))) {
                Group remote = client.group("g");
                assertThat(read(learner.group("g"), write(remote, "first"))).isEqualTo("first");
                assertThatThrownBy(() -> remote.queryStale(VALUE, 0)).hasMessageContaining("no member of its own");
            }

            Group own = learner.group("g").within(LONG);
            CompletableFuture<Outcome> waiting = own.queryStale(VALUE, Long.MAX_VALUE);
            cluster.admin.remove(learner.id());
            assertRefused(waiting, "NOT_READY", "was removed");
            assertRefused(own.queryStale(VALUE, 0), "NOT_READY", "was removed");
        }
    }

    private static void writeAndReadEverywhere(TestCluster cluster, String value) {
        long position = write(cluster.group("g"), value);
        for (int member : cluster.members()) {
            assertThat(read(cluster.node(member).group("g"), position)).isEqualTo(value);
        }
    }

    @Test
    void aReadWaitsForItsPositionUntilTheDeadlineOrTheClose() throws Exception {
        Group group;
        CompletableFuture<Outcome> never;
        try (Node node = single()) {
            group = node.group("g").within(LONG);
            CompletableFuture<Outcome> next = group.queryStale(VALUE, write(group, "first") + 1);
            never = group.queryStale(VALUE, Long.MAX_VALUE);
            assertRefused(
                    group.within(Duration.ofMillis(1)).queryStale(VALUE, Long.MAX_VALUE),
                    "NOT_READY",
                    "did not reach position");
            write(group, "second");
            assertThat(next.get()).isInstanceOf(Outcome.Reply.class);
            assertThatThrownBy(() -> group.queryStale(VALUE, -1)).hasMessageContaining("the position is -1");
        }
        assertRefused(never, "NOT_READY", "has stopped");
        assertRefused(group.queryStale(VALUE, 0), "NOT_READY", "has stopped");
    }

    @Test
    void aCallerThatOverwritesItsReplyDoesNotChangeTheState() throws Exception {
        try (Node node = single()) {
            Group group = node.group("g").within(LONG);
            Bytes reply = group.queryStale(VALUE, write(group, "first")).get().orThrow();

            reply.backingArray()[reply.backingOffset()] = 0;

            assertThat(read(group, 0)).isEqualTo("first");
        }
    }

    @Test
    void aReadNeverSeesHalfACommand() throws Exception {
        try (Node node = single()) {
            Group group = node.group("g").within(LONG);
            CompletableFuture<Outcome> command = group.submit(Bytes.utf8("pause"));
            halfway.get();
            CompletableFuture<Outcome> read = group.queryStale(VALUE, 0);
            try {
                assertRefused(group.within(Duration.ofMillis(1)).queryStale(VALUE, 0), "NOT_READY", "in time");
            } finally {
                proceed.complete(null);
            }
            assertThat(read.get()).isEqualTo(command.get());
        }
    }

    @Test
    void exceptionsAndInterruptsConcernOnlyTheCaller() throws Exception {
        try (Node node = single()) {
            Group group = node.group("g").within(LONG);
            long position = write(group, "first");
            assertRefused(group.queryStale(Bytes.utf8("throw"), 0), "INTERNAL", "as asked");

            Thread.currentThread().interrupt();
            assertThat(read(group, position)).isEqualTo("first");
            assertThat(Thread.interrupted()).isTrue();

            Bytes caller = Bytes.utf8(Thread.currentThread().getName());
            while (!group.queryStale(Bytes.utf8("interrupt"), 0).get().orThrow().equals(caller)) {
                Thread.onSpinWait();
            }
            assertThat(Thread.interrupted()).isTrue();
            assertThat(read(group, write(group, "second"))).isEqualTo("second");
        }
    }

    @Test
    void aStateThatDiffersIsNotShown() throws Exception {
        try (TestCluster cluster = TestCluster.raft(2)
                .hostPerMember("g", member -> () -> new Register("at " + member))
                .allowDifferingStates()
                .start()) {
            write(cluster.group("g"), "first");
            Node node = cluster.node(1);
            eventually("the difference is found", () -> node.conditions().stream()
                    .anyMatch(each -> each.code().equals(Condition.STATES_DIFFER)));
            assertRefused(node.group("g").queryStale(VALUE, 0), "NOT_READY", "differs");
        }
    }

    private Node single() throws Exception {
        return Concordat.inMemory().host("g", Register::new).start();
    }

    private static long write(Group group, String value) {
        group.within(LONG).submit(Bytes.utf8(value)).join().orThrow();
        assertThat(group.position()).isPositive();
        return group.position();
    }

    private static String read(Group group, long position) {
        return group.within(LONG).queryStale(VALUE, position).join().orThrow().toUtf8();
    }

    private static void assertRefused(CompletableFuture<Outcome> read, String code, String reason) {
        assertThat(read.join()).isInstanceOfSatisfying(Outcome.Refused.class, refused -> {
            assertThat(refused.code()).isEqualTo(code);
            assertThat(refused.message()).contains(reason);
        });
    }

    private final class Register implements StateMachine {
        private final Bytes suffix;
        private KeyedState state;

        Register() {
            this("");
        }

        Register(String suffix) {
            this.suffix = Bytes.utf8(suffix);
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            state.put(VALUE, Bytes.utf8("half"));
            if (command.bytes().toUtf8().equals("pause")) {
                halfway.complete(null);
                proceed.join();
            }
            state.put(VALUE, Bytes.concat(command.bytes(), suffix));
            return command.bytes();
        }

        @Override
        public Bytes query(Query query) {
            return switch (query.bytes().toUtf8()) {
                case "throw" -> throw new StackOverflowError("as asked");
                case "interrupt" -> {
                    Thread.currentThread().interrupt();
                    yield Bytes.utf8(Thread.currentThread().getName());
                }
                default -> Objects.requireNonNullElse(state.get(VALUE), Bytes.EMPTY);
            };
        }
    }
}
