package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Changes;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program follows what its member executes. */
@Tag("slow")
class ChangesTest {
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private volatile long last;

    private final Changes.Listener listener = new Changes.Listener() {
        @Override
        public void applied(Changes changes) {
            last = changes.index();
            changes.changes()
                    .forEach(change -> seen.add(
                            change.command().toUtf8() + "=" + change.reply().toUtf8()));
        }

        @Override
        public void gap(long index) {
            seen.add("gap to " + index);
        }
    };

    private List<String> next(int count) throws InterruptedException {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            found.add(seen.poll(20, SECONDS));
        }
        return found;
    }

    @Test
    void everyMemberReportsTheSameChangesInOrder() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(3).host("ledger", Tally::new).start()) {
            for (int member = 1; member <= 3; member++) {
                AutoCloseable unused = cluster.node(member).listen("ledger", 0, listener);
                cluster.group("ledger")
                        .submit(Bytes.utf8("command " + member))
                        .get(20, SECONDS)
                        .orThrow();
                List<String> expected = new ArrayList<>();
                for (int i = 1; i <= member; i++) {
                    expected.add("command " + i + "=" + i);
                }
                assertThat(next(member)).isEqualTo(expected);
                unused.close();
            }
        }
    }

    @Test
    void aSnapshotGivesAGapOnlyToAListenerThatHasMissedAChange(@TempDir Path home) throws Exception {
        try (PortCluster cluster = new PortCluster(home, "raft", 1, Map.of("groups", "ledger"))) {
            cluster.program = node -> node.host("ledger", Tally::new);
            Node first = cluster.start(1);
            AutoCloseable unused = first.listen("ledger", 0, listener);
            first.group("ledger").submit(Bytes.utf8("a")).get().orThrow();
            assertThat(next(1)).containsExactly("a=1");
            long stored = last;
            for (int restart = 1; restart <= 2; restart++) {
                cluster.admin.renew();
                cluster.admin.saveSnapshots();
                cluster.restart(1);
            }

            Node node = cluster.running.get(1);
            node.group("ledger").submit(Bytes.utf8("b")).get().orThrow();
            unused = node.listen("ledger", stored, listener);
            assertThat(next(1)).containsExactly("b=2");
            unused = node.group("ledger").listen(stored, listener);
            assertThat(next(1)).containsExactly("b=2");
            unused = node.listen("ledger", stored - 1, listener);
            assertThat(next(2)).containsExactly("gap to " + stored, "b=2");
        }
    }

    @Test
    void aProgramContinuesAfterARestartBehindTheLastIndexItHasSeen(@TempDir Path home) throws Exception {
        try (Node node = Concordat.node(home)
                .raft("a=127.0.0.1:1")
                .host("ledger", Tally::new)
                .start()) {
            AutoCloseable unused = node.listen("ledger", 0, listener);
            node.group("ledger").submit(Bytes.utf8("first")).get(20, SECONDS).orThrow();
            assertThat(next(1)).containsExactly("first=1");
            unused.close();
            node.group("ledger").submit(Bytes.utf8("second")).get(20, SECONDS).orThrow();
        }
        try (Node node = Concordat.node(home)
                .raft("a=127.0.0.1:1")
                .host("ledger", Tally::new)
                .start()) {
            AutoCloseable unused = node.listen("ledger", last, listener);
            assertThat(next(1)).containsExactly("second=2");
            unused.close();
        }
        assertThat(seen).isEmpty();
    }

    @Test
    void aSlowListenerGetsAGapAndThenTheChangesThatAreKept() throws Exception {
        ChangeFeed feed = new ChangeFeed(1_000);
        CountDownLatch slow = new CountDownLatch(1);
        CountDownLatch called = new CountDownLatch(1);
        AutoCloseable unused = feed.listen(0, new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                called.countDown();
                try {
                    slow.await();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
                listener.applied(changes);
            }

            @Override
            public void gap(long index) {
                listener.gap(index);
            }
        });
        Changes.Change change = new Changes.Change(Bytes.utf8("x"), Bytes.wrap(new byte[300]));
        feed.applied(new Changes(1, 0, List.of(new Changes.Change(Bytes.utf8("first"), Bytes.EMPTY))));
        called.await();
        for (int index = 2; index <= 9; index++) {
            feed.applied(new Changes(index, 0, List.of(change)));
        }
        slow.countDown();
        assertThat(next(2)).containsExactly("first=", "gap to 7");
        assertThat(next(2)).allMatch(text -> text.startsWith("x="));
        assertThat(last).isEqualTo(9);

        feed.restarted(20);
        assertThat(next(1)).containsExactly("gap to 20");
        unused.close();
        feed.applied(new Changes(21, 0, List.of(change)));
        assertThat(seen).isEmpty();
    }
}
