package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.lang.Thread.State.TIMED_WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(90)
class WhileLeadingTest {
    private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();

    /** {@code count}: the commands that its member had executed when it began. */
    private record Run(int node, long fence, String count, CountDownLatch ended) {}

    private LeaderTask task(Node node, String group) {
        return fence -> {
            Bytes count =
                    node.group(group).queryStale(Bytes.utf8("count"), 0).get().orThrow();
            Run run = new Run(node.id(), fence, count.toUtf8(), new CountDownLatch(1));
            runs.add(run);
            try {
                new CountDownLatch(1).await();
            } finally {
                run.ended().countDown();
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aTaskOutlastsChangesAndMovesToTheNextLeaderWithAllCommands(String protocol) throws Exception {
        TestCluster.Builder builder = protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4);
        try (TestCluster cluster = builder.set("leader.move-after", "0s")
                .set("pbft.rotation-exempt", "tally,acme")
                .host("tally", Tally::new)
                .hostType("tenant", name -> new Tally())
                .start()) {
            cluster.group("tally").submit(Bytes.utf8("first")).get().orThrow();
            for (int member : cluster.members()) {
                cluster.node(member).whileLeading("tally", task(cluster.node(member), "tally"));
            }
            Run first = runs.take();
            assertThat(first.count()).isEqualTo("1");

            aTenantHasATaskUntilItIsRemoved(cluster);
            cluster.group("tally").submit(Bytes.utf8("second")).get().orThrow();
            assertThat(first.ended().getCount()).as("it still runs").isOne();

            Node leader = cluster.node(first.node());
            assertThatThrownBy(() -> leader.whileLeading("talley", fence -> {}))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("tally");
            cluster.stop(first.node());
            assertThat(first.ended().getCount()).as("the close has waited").isZero();
            assertThatThrownBy(() -> leader.whileLeading("tally", fence -> {})).hasMessage("the node is closed");

            Run second = runs.take();
            assertThat(second.node()).isNotEqualTo(first.node());
            assertThat(second.fence()).isGreaterThan(first.fence());
            assertThat(second.count()).isEqualTo("2");
        }
    }

    @Test
    void theTaskOfARemovedGroupNeitherReachesItsNamesakeNorOverlapsWithItsTask() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Semaphore mayReturn = new Semaphore(0);
        try (TestCluster cluster = tenants()) {
            Node node = cluster.node(1);
            node.whileLeadingEach("tenant", tenant -> fence -> {
                events.add("starts");
                mayReturn.acquireUninterruptibly();
                Outcome late = node.group(tenant).submit(Bytes.EMPTY).join();
                if (late instanceof Outcome.Refused) {
                    assertThatThrownBy(() -> node.status(tenant)).hasMessageContaining("of this task was removed");
                }
                events.add(late instanceof Outcome.Refused ? "is refused" : "writes");
            });
            assertThat(events.take()).isEqualTo("starts");
            cluster.removeGroups(List.of("acme"));
            cluster.createGroups("tenant", List.of("acme"));
            // Tenures begin in the order of their claims, so an earlier claim would have begun by now.
            for (int i = 0; i < 2; i++) {
                CountDownLatch later = new CountDownLatch(1);
                node.whileLeading("acme", fence -> later.countDown());
                later.await();
            }

            mayReturn.release(2);

            assertThat(List.of(events.take(), events.take(), events.take()))
                    .containsExactly("is refused", "starts", "writes");
        }
    }

    @Test
    void aCloseWaitsForTheTaskOfARemovedGroup() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        Semaphore mayReturn = new Semaphore(0);
        try (TestCluster cluster = tenants()) {
            AutoCloseable handle = cluster.node(1).whileLeading("acme", fence -> {
                started.countDown();
                mayReturn.acquireUninterruptibly();
            });
            started.await();
            cluster.removeGroups(List.of("acme"));
            // By the next change, the member has certainly followed the removal.
            cluster.createGroups("tenant", List.of("globex"));
            FutureTask<AutoCloseable> closing = new FutureTask<>(() -> {
                handle.close();
                return handle;
            });
            Thread closer = new Thread(closing);

            closer.start();

            eventually("the close waits or ends", () -> closing.isDone() || closer.getState() == TIMED_WAITING);
            boolean ended = closing.isDone();
            mayReturn.release();
            closing.get();
            assertThat(ended).as("ended while the task ran").isFalse();
        }
    }

    @Test
    void aMemberForgetsTheTaskOfARemovedGroup() throws Exception {
        try (TestCluster cluster = tenants()) {
            BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
            LeaderTask task = fence -> threads.add(Thread.currentThread());
            WeakReference<LeaderTask> kept = new WeakReference<>(task);
            cluster.node(1).whileLeading("acme", task);
            task = null;
            threads.take().join();

            cluster.removeGroups(List.of("acme"));

            eventually("the task is collected", () -> {
                System.gc();
                return kept.get() == null;
            });
        }
    }

    private static TestCluster tenants() {
        TestCluster cluster =
                TestCluster.raft(1).hostType("tenant", name -> new Tally()).start();
        cluster.createGroups("tenant", List.of("acme"));
        return cluster;
    }

    private void aTenantHasATaskUntilItIsRemoved(TestCluster cluster) throws Exception {
        assertThatThrownBy(() -> cluster.node(1).whileLeadingEach("tally", tenant -> fence -> {}))
                .hasMessage("this node hosts no type 'tally'; it hosts [tenant]");
        for (int member : cluster.members()) {
            cluster.node(member).whileLeadingEach("tenant", tenant -> task(cluster.node(member), tenant));
        }
        cluster.createGroups("tenant", List.of("acme"));
        Run ofTenant = runs.take();
        int number = cluster.configuration().group("acme").orElseThrow().id();
        assertThat(ofTenant.node()).as("the first in its order").isEqualTo(1 + number);
        cluster.removeGroups(List.of("acme"));
        ofTenant.ended().await();
    }
}
