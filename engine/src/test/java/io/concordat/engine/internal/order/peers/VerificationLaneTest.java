package io.concordat.engine.internal.order.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.pacing.internal.Budget;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class VerificationLaneTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final Switch flow = new Switch();
    private final Budget common = new Budget(200);
    private final Budget held = common.part();
    private long now;
    private final InlineTime time = new InlineTime(new Hand());
    private final VerificationLane lane = new VerificationLane(pool::add, time, held, 100, false);
    private final VerificationLane urgent = new VerificationLane(pool::add, time, new Budget(1_000), 1_000, true);

    @Test
    void aFrameThatComesAloneIsCheckedOnTheSpot() {
        submit("a", 10);
        now += 1_000_000;
        submit("b", 10);
        assertThat(done).containsExactly("a", "b");
        assertThat(pool).isEmpty();
    }

    @Test
    void aLateFrameOfAClosedConnectionDoesNotLeaveTheNextOnePaused() {
        lane.submit(150, flow, () -> {});
        assertThat(flow.paused).isTrue();
        lane.submit(10, new Switch(), () -> {});

        lane.settled(160);

        assertThat(flow.paused).isFalse();
    }

    @Test
    void F12_aLargeFrameIsNotCheckedOnTheIoThread() {
        submit("large", VerificationLane.SMALL_BYTES + 1);
        assertThat(done).isEmpty();
        runPool();
        assertThat(done).containsExactly("large");
    }

    @Test
    void aBurstGoesToThePoolInOrderOnceItHasUsedTheInlineTime() {
        submit("a", 10);
        lane.submit(10, flow, () -> now += InlineTime.BURST_NANOS);
        submit("b", 10);
        submit("c", 10);
        now += 1_000_000;
        submit("late, but behind the others", 10);
        assertThat(done).containsExactly("a");
        runPool();
        assertThat(done).containsExactly("a", "b", "c", "late, but behind the others");
    }

    @Test
    void N30_aFloodOfManySendersTakesTwoThirdsOfTheIoThreadAtMost() {
        long[] inline = {0};
        for (int sender = 0; sender < 10_000; sender++) {
            now += 10_000;
            new VerificationLane(pool::add, time, new Budget(100), 100, false).submit(10, flow, () -> {
                now += 1_000_000;
                inline[0] += 1_000_000;
            });
        }

        assertThat(inline[0]).isBetween(2 * now / 3, 2 * now / 3 + InlineTime.BURST_NANOS);
    }

    @Test
    void N31_aHeartbeatDoesNotWaitInThePoolBehindAFlood() {
        lane.submit(10, flow, () -> now += 10 * InlineTime.BURST_NANOS);
        submit("flood", 10);
        urgent.submit(10, flow, () -> done.add("heartbeat"));
        urgent.submit(10, flow, () -> done.add("a flood of heartbeats"));

        assertThat(done).containsExactly("heartbeat");
    }

    @Test
    void votesOfAlternatingGroupsAreABacklogEvenOnASlowMachine() {
        lane.submit(10, flow, () -> now += 10 * InlineTime.BURST_NANOS);
        for (int group = 0; group < 20; group++) {
            now += 300_000;
            urgent.submit(new SerialExecutor(pool::add), 10, () -> false, flow, () -> {
                urgent.settled(10);
                now += 2_000_000;
                done.add("vote");
            });
        }

        assertThat(done).hasSize(1);
        runPool();
        assertThat(done).hasSize(20);
    }

    @Test
    void afterALongCheckOnlyTinyFramesAreCheckedInlineForAWhile() {
        int batch = VerificationLane.TINY_BYTES + 1;
        lane.submit(batch, flow, () -> now += 2 * VerificationLane.LONG_CHECK_NANOS);
        now += InlineTime.BURST_NANOS;
        submit("vote", 10);
        submit("batch", batch);
        assertThat(done).containsExactly("vote");

        runPool();
        now += 1_000_000_000;
        submit("later batch", batch);
        assertThat(done).containsExactly("vote", "batch", "later batch");
    }

    @Test
    void overTheBoundTheSocketIsNotReadUntilHalfIsTaken() {
        submit("a", 60);
        assertThat(flow.paused).isFalse();
        submit("b", 60);
        assertThat(flow.paused).isTrue();
        lane.settled(60);
        assertThat(flow.paused).as("60 of 100 still wait").isTrue();
        lane.settled(60);
        assertThat(flow.paused).isFalse();
        submit("c", 60);
        submit("d", 60);
        assertThat(flow.paused).as("again").isTrue();
    }

    @Test
    void whileOthersHoldEverythingASenderIsReadOneFrameAtATime() {
        Budget others = common.part();
        others.add(140);
        submit("a", 60);
        assertThat(flow.paused)
                .as("its own bound is not reached, the common one is")
                .isTrue();
        lane.settled(60);
        assertThat(flow.paused).as("nothing of its own waits").isFalse();
        others.giveBack(140);
        submit("b", 60);
        assertThat(flow.paused).isFalse();
        lane.settled(60);
        assertThat(common.taken()).as("at rest the account is empty").isZero();
    }

    @Test
    void aFailingCheckDoesNotStopTheLane() {
        submit("a", VerificationLane.SMALL_BYTES + 1);
        lane.submit(1, flow, () -> {
            throw new IllegalStateException("a bug");
        });
        submit("b", 1);
        runPool();
        assertThat(done).containsExactly("a", "b");
    }

    private void submit(String name, int bytes) {
        lane.submit(bytes, flow, () -> done.add(name));
    }

    private void runPool() {
        for (Runnable task = pool.poll(); task != null; task = pool.poll()) {
            try {
                task.run();
            } catch (IllegalStateException e) {
                assertThat(e).hasMessage("a bug");
            }
        }
    }

    private final class Hand implements Clock {
        @Override
        public long monotonicNanos() {
            return now;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }

    private static final class Switch implements Flow {
        private boolean paused;

        @Override
        public void pause() {
            paused = true;
        }

        @Override
        public void resume() {
            paused = false;
        }
    }
}
