package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.Subscription;
import io.concordat.api.TypedChanges;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code FeedTallyTest} has the rules for liars and gaps, and the simulator runs listeners under faults. */
@Tag("slow")
class RemoteListenerTest {
    private static final Codec.Pair<Long, String> CODEC = new Codec.Pair<>(KeyCodec.LONG, Codec.UTF8);

    /** Replies with a text of the length that the command names. */
    private static final class Lengths extends TypedStateMachine<Long, String> {
        Lengths() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {}

        @Override
        protected String execute(Long length, Command context) {
            return "x".repeat(length.intValue());
        }

        @Override
        protected String answer(Long query, Query context) {
            return "";
        }
    }

    private static class Recorder implements TypedChanges.Listener<Long, String> {
        final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        volatile long last;

        @Override
        public void applied(TypedChanges<Long, String> batch) {
            last = batch.index();
            batch.changes()
                    .forEach(
                            each -> seen.add(each.command() + "=" + each.reply().length()));
        }

        void expect(String... changes) throws InterruptedException {
            for (String change : changes) {
                assertThat(seen.poll(60, SECONDS)).isEqualTo(change);
            }
        }
    }

    private static void submit(TypedGroup<Long, String> group, long... lengths) throws Exception {
        for (long length : lengths) {
            group.within(Duration.ofSeconds(60)).submit(length).get();
        }
    }

    private static void assertEnds(Subscription subscription, String... reasons) {
        assertThatThrownBy(() -> subscription.ended().get(60, SECONDS)).hasMessageContainingAll(reasons);
    }

    @Test
    void aListenerGetsEachChangeOnceThroughChangesOfLeaderMembersAndProtocol() throws Exception {
        Recorder listener = new Recorder();
        Subscription second;
        try (TestCluster cluster = TestCluster.raft(3).host("g", Lengths::new).start()) {
            TypedGroup<Long, String> group = cluster.group("g", CODEC);
            submit(group, 1);
            try (Subscription unused = group.listen(0, listener)) {
                cluster.group("g").submit(Bytes.utf8("unreadable")).get();
                submit(group, 700_000);
                int leader = cluster.leader("g");
                cluster.stop(leader);
                submit(group, 2);
                listener.expect("1=1", "700000=700000", "2=2");
                cluster.start(leader);
            }
            submit(group, 3);
            second = group.listen(listener.last, listener);
            cluster.addMember();
            submit(group, 4);
            cluster.set("protocol", "pbft");
            submit(group, 5, 100_000);
            listener.expect("3=3", "4=4", "5=5", "100000=100000");

            List<Long> read = new ArrayList<>();
            Codec.Pair<Long, Long> other = new Codec.Pair<>(KeyCodec.LONG, KeyCodec.LONG);
            assertEnds(
                    cluster.group("g", other).listen(0, batch -> read.add(batch.index())),
                    "codec cannot read a change of batch");
            assertThat(read).isEmpty();
        }
        second.ended().get(60, SECONDS);
        assertThat(listener.seen).isEmpty();
    }

    @Test
    void anIndexThatTheGroupHasNeverReachedEndsTheSubscription() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("g", Lengths::new).start()) {
            TypedGroup<Long, String> group = cluster.group("g", CODEC);
            Recorder listener = new Recorder();
            submit(group, 1);
            Subscription current = group.listen(0, listener);
            listener.expect("1=1");
            Subscription resumed = group.listen(listener.last, new Recorder());

            assertEnds(group.listen(5_000, listener), "USAGE", "never reached index 5000", "created again");

            assertThat(current.ended()).isNotDone();
            assertThat(resumed.ended()).isNotDone();
        }
    }

    @Test
    void aListenerThatBlocksHoldsNothingUpAndGetsAGap() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1)
                .set("changes.kept-bytes", "512KiB")
                .host("g", Lengths::new)
                .start()) {
            TypedGroup<Long, String> group = cluster.group("g", CODEC);
            CompletableFuture<Void> released = new CompletableFuture<>();
            AtomicInteger gaps = new AtomicInteger();
            Recorder slow = new Recorder() {
                @Override
                public void applied(TypedChanges<Long, String> batch) {
                    super.applied(batch);
                    released.join();
                    throw new IllegalStateException("this does not end the subscription");
                }

                @Override
                public void gap(long index) {
                    if (gaps.incrementAndGet() == 1) {
                        throw new IllegalStateException("the first reload fails");
                    }
                }
            };
            Subscription subscription = group.listen(0, slow);
            submit(group, 1);
            slow.expect("1=1");
            for (int i = 0; i < 40; i++) {
                submit(group, 100_000);
            }
            released.complete(null);
            eventually("the gap is reported again", () -> gaps.get() >= 2);
            submit(group, 2);
            eventually("later changes follow", () -> slow.seen.contains("2=2"));
            assertThat(slow.seen).hasSizeLessThan(30);
            assertThat(subscription.ended()).isNotDone();

            assertEnds(group.listen(0, batch -> {}), "does not override gap()");
        }
    }

    @Test
    void aListenerNeedsTheRightToReadTheWholeGroup(@TempDir Path home) throws Exception {
        try (PortCluster cluster = new PortCluster(home, "raft", 1, Map.of("log.sync", "false", "groups", "g"))) {
            cluster.program = node -> node.host("g", Lengths::new);
            cluster.startAll();
            TypedGroup<Long, String> writer =
                    new TypedGroup<>(cluster.running.get(1).group("g"), CODEC);
            String files = Files.readString(home.resolve("cluster.toml"));
            String reader = cluster.admin.addClient("reader", List.of(Right.read("g", "")));
            String revoked = cluster.admin.addClient("revoked", List.of(Right.read("g", "")));
            try (ConcordatClient first = ConcordatClient.connectWithText(reader, files, Duration.ofSeconds(60));
                    ConcordatClient second = ConcordatClient.connectWithText(revoked, files, Duration.ofSeconds(60))) {
                Recorder listener = new Recorder();
                Subscription narrowed = first.group("g", CODEC).listen(0, listener);
                Subscription ofRevoked = second.group("g", CODEC).listen(0, listener);
                submit(writer, 1);
                listener.expect("1=1", "1=1");
                assertEnds(first.group("main").listen(0, batch -> {}), "USAGE", "consists of services");

                cluster.admin.grant("reader", List.of(Right.read("g", "part/")));
                cluster.admin.withdraw("reader", "g", List.of(""));
                cluster.admin.revokeClient("revoked");
                submit(writer, 2);
                assertEnds(narrowed, "WRONG_IDENTITY", "no right to read the whole group");
                assertEnds(ofRevoked, "WRONG_IDENTITY");
                assertThat(listener.seen).isEmpty();
            }
        }
    }
}
