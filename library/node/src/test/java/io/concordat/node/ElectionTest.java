package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.services.lock.Election;
import io.concordat.services.lock.LockClient;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several processes want the same work; one does it. */
@Tag("slow")
class ElectionTest {
    private final TestCluster cluster = TestCluster.raft(3).services("lock").start();
    private final TreeMap<Integer, LockClient> clients = new TreeMap<>();
    private final TreeMap<Integer, Election> candidates = new TreeMap<>();
    private final BlockingQueue<Integer> elected = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> interrupted = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        candidates.values().forEach(Election::close);
        clients.values().forEach(LockClient::close);
        cluster.close();
    }

    private void join(int candidate) {
        LockClient locks = LockClient.of(cluster.group("main"), PatientLocks.OPTIONS);
        clients.put(candidate, locks);
        candidates.put(candidate, Election.join(locks, "cron", leadership -> {
            elected.add(candidate);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.add(candidate);
            }
        }));
    }

    @Test
    void oneLeadsAtATimeAndTheNextFollowsWhenItLeaves() throws Exception {
        for (int candidate = 1; candidate <= 3; candidate++) {
            join(candidate);
        }
        int first = elected.poll(20, SECONDS);
        assertThat(candidates.get(first).leads()).isTrue();
        assertThat(elected.poll(100, TimeUnit.MILLISECONDS))
                .as("a second leader")
                .isNull();

        candidates.remove(first).close();
        assertThat(interrupted.poll(20, SECONDS)).isEqualTo(first);
        int second = elected.poll(20, SECONDS);
        assertThat(second).isNotEqualTo(first);

        clients.get(second).close();
        assertThat(interrupted.poll(20, SECONDS))
                .as("leadership lost with its session")
                .isEqualTo(second);
        assertThat(elected.poll(20, SECONDS)).isNotIn(first, second);
    }

    @Test
    void aTaskThatFailsGivesTheLeadershipBack() throws Exception {
        CountDownLatch failures = new CountDownLatch(2);
        LockClient locks = LockClient.of(cluster.group("main"), PatientLocks.OPTIONS);
        clients.put(1, locks);
        candidates.put(1, Election.join(locks, "cron", leadership -> {
            failures.countDown();
            throw new AssertionError("the work fails");
        }));
        assertThat(failures.await(20, SECONDS)).isTrue();
        join(2);
        assertThat(elected.poll(20, SECONDS)).isEqualTo(2);
    }
}
