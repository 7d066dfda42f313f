package io.concordat.engine.internal.order.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerThreadsTest {
    private final Queue<Runnable> own = new ArrayDeque<>();
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final AtomicInteger busyPeers = new AtomicInteger();
    private final List<String> done = new ArrayList<>();

    private PeerThreads peer(int poolThreads) {
        return new PeerThreads(own::add, pool::add, poolThreads, busyPeers);
    }

    private void send(SerialExecutor group, String... frames) {
        List.of(frames).forEach(frame -> group.execute(() -> done.add(frame)));
    }

    private void flood(PeerThreads peer) {
        for (int group = 0; group < 100; group++) {
            send(peer.newQueue(Lane.REPLICATION), "batch");
        }
    }

    private static void run(Queue<Runnable> thread) {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }

    @Test
    void aFloodInManyGroupsLeavesTwoThreadsOfThePoolFree() {
        flood(peer(8));

        assertThat(own).hasSize(1);
        assertThat(pool).hasSize(6);
    }

    @Test
    void aPeerGivesThreadsBackWhenAnotherOneBecomesBusy() {
        flood(peer(8));
        flood(peer(8));
        for (int task = pool.size(); task > 0; task--) {
            pool.remove().run();
        }
        assertThat(pool).hasSize(6);

        run(pool);
        run(own);
        assertThat(done).hasSize(200);
        assertThat(busyPeers).hasValue(0);
    }

    @Test
    void connectionsTakeTurnsAndSoDoTheirGroups() {
        PeerThreads peer = peer(2);
        send(peer.newQueue(Lane.REPLICATION), "a1", "a2");
        send(peer.newQueue(Lane.REPLICATION), "b1", "b2");
        send(peer.newQueue(Lane.CONTROL), "vote");

        run(own);

        assertThat(done).containsExactly("a1", "vote", "b1", "a2", "b2");
        assertThat(pool).isEmpty();
    }

    @Test
    void aFailingCheckDoesNotStopThePeer() {
        SerialExecutor group = peer(2).newQueue(Lane.CONTROL);
        group.execute(() -> {
            throw new IllegalStateException("a bug");
        });
        send(group, "next");

        assertThatThrownBy(() -> run(own)).hasMessage("a bug");
        run(own);

        assertThat(done).containsExactly("next");
    }
}
