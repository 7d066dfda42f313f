package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.internal.Work;
import org.junit.jupiter.api.Test;

class WorkWindowTest {
    private static final int MIB = 1 << 20;
    private static final long MILLI = 1_000_000;

    private final WorkWindow window = new WorkWindow();
    private long now = -5_000 * MILLI;
    private long index;

    @Test
    void theLogHoldsHalfASecondOfTheStateMachineAndTheClientsOneSecond() {
        execute(100, 500);

        assertThat(window.capacity(Work.NONE)).isEqualTo(200);
        assertThat(window.fullBatch(MIB)).isEqualTo(new Work(50, MIB));
        window.decided(now, ++index, new Work(50, 0));
        window.proposed(now, ++index, new Work(49, 0));
        assertThat(window.hasRoom()).isTrue();
        window.proposed(now, ++index, new Work(1, 0));
        assertThat(window.hasRoom()).isFalse();
    }

    @Test
    void theAgreedBoundHoldsHoweverFastTheStateMachineSeems() {
        window.keepTo(1_000);
        execute(100_000, 100);
        window.decided(now, ++index, new Work(500, 0));
        window.proposed(now, ++index, new Work(400, 0));

        assertThat(window.fits(new Work(100, 0))).isTrue();
        assertThat(window.fits(new Work(101, 0))).isFalse();
        assertThat(window.fullBatch(MIB).commands()).isEqualTo(500);
        assertThat(window.capacity(Work.NONE)).isEqualTo(4_000);
    }

    @Test
    void idleTimeDoesNotCountAndOneLongBatchShowsASlowdown() {
        execute(1_000, 1);
        now += 60_000 * MILLI;
        execute(1_000, 1);
        assertThat(window.capacity(Work.NONE)).isEqualTo(1_000_000);

        execute(20, 1_000);
        assertThat(window.capacity(Work.NONE)).isEqualTo(20);
    }

    @Test
    void oneSlowCommandLeavesRoomForAsManyAsTheLastSecondHasHeld() {
        execute(999, 20);
        execute(1, 200);
        assertThat(window.capacity(Work.NONE)).isEqualTo(1_000);

        now += 1_000 * MILLI;
        execute(1, 200);
        assertThat(window.capacity(Work.NONE)).isEqualTo(5);
    }

    @Test
    void aFirstBurstGetsOnlyTheRoomThatDecisionsHaveProved() {
        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(WorkWindow.LEAST_BYTES / 2);

        decideAfter(250, MIB);
        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(2 * MIB);

        decideAfter(1, MIB);
        assertThat(window.nextBatch(64 * MIB).bytes())
                .as("a shaper may have let it pass")
                .isEqualTo(4 * MIB);
    }

    @Test
    void aSmallBatchTakesNoProvedRoomAwayButALateOneDoes() {
        decideAfter(250, MIB);
        decideAfter(1, 100);
        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(2 * MIB);

        decideAfter(4_000, MIB);
        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(MIB / 4);
    }

    @Test
    void roomThatIsNotUsedMustBeProvedAgain() {
        window.tick(now, false);
        decideAfter(1, MIB);
        window.tick(now + WorkWindow.BYTES_HORIZON_NANOS, false);
        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(4 * MIB);

        window.tick(now + 2 * WorkWindow.BYTES_HORIZON_NANOS, false);

        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(WorkWindow.LEAST_BYTES / 2);
    }

    @Test
    void aLongTripDoesNotPassForAQueue() {
        decideAfter(1_200, MIB);

        assertThat(window.nextBatch(64 * MIB).bytes()).isGreaterThan(MIB / 2);
    }

    @Test
    void onlyLinksThatHaveBeenFullForAWhileHaveABacklog() {
        Work pending = new Work(10, 10 * MIB);
        window.answered(now, 9 * WorkWindow.SLOW_NANOS);
        window.decided(now, ++index, new Work(1, MIB));
        window.tick(now, true);
        assertThat(window.backlogNanos(pending)).as("after a stall").isZero();

        window.tick(now + WorkWindow.BYTES_HORIZON_NANOS, true);
        assertThat(window.backlogNanos(pending)).isEqualTo(20_000 * MILLI);

        window.tick(now + 2 * WorkWindow.BYTES_HORIZON_NANOS, false);
        assertThat(window.backlogNanos(pending)).isZero();
    }

    @Test
    void aLeaderLeavesUndecidedWhatItsDecisionsHaveProved() {
        window.proposed(now, ++index, new Work(1, MIB));
        assertThat(window.hasRoom()).isFalse();

        now += 500 * MILLI;
        window.decided(now, index, new Work(1, MIB));
        window.proposed(now, ++index, new Work(1, MIB));
        assertThat(window.hasRoom()).isTrue();
        window.proposed(now, ++index, new Work(1, MIB));
        assertThat(window.hasRoom()).isFalse();
    }

    @Test
    void aSlowGroupExpectsBatchesOfHalfOfWhatItHasDecidedLately() {
        window.tick(now, true);
        window.decided(now, 1, new Work(1, MIB));
        assertThat(window.fullBatch(MIB).bytes()).isEqualTo(MIB / 2);

        window.tick(now + 1 + WorkWindow.BYTES_HORIZON_NANOS, false);
        assertThat(window.fullBatch(MIB).bytes()).isEqualTo(WorkWindow.LEAST_BYTES / 2);
    }

    @Test
    void aSlowDiskLimitsTheBytesAsAThinLinkDoes() {
        window.proposed(now, 1, new Work(1, MIB));

        window.tick(now + 1 + WorkWindow.SLOW_NANOS, false);

        assertThat(window.hasRoom()).isFalse();
        assertThat(window.capacity(new Work(64, MIB))).isEqualTo(8);
    }

    @Test
    void theTimeThatEvenAnEmptyBatchTakesDoesNotSlowTheGrowth() {
        decideAfter(900, 100);
        decideAfter(900, 100);

        decideAfter(950, MIB);

        assertThat(window.nextBatch(64 * MIB).bytes()).isEqualTo(4 * MIB);
    }

    @Test
    void theLimitOfBytesEndsWhenTheGroupHasNotBeenSlowForAWhile() {
        window.answered(now, 2 * WorkWindow.SLOW_NANOS);
        assertThat(window.fullBatch(MIB).bytes()).isLessThan(MIB);

        window.tick(now + WorkWindow.SLOW_MEMORY_NANOS, false);

        assertThat(window.fullBatch(MIB).bytes()).isEqualTo(MIB);
    }

    @Test
    void proposalsOfAnEarlierTermTakeNoRoomAndAreNotTimed() {
        assertThat(queuedMillisAfterDecisionsOf(5, 125)).isPositive();
        window.tick(now, true);
        window.proposed(now, ++index, new Work(1_000, MIB));

        window.leaderChanged();

        assertThat(window.hasRoom()).isTrue();
        window.decided(now + 1_000 * MILLI, index, Work.NONE);
        assertThat(window.queuedNanos()).isZero();
    }

    @Test
    void aLinkThatIsAlwaysSlowIsNoQueue() {
        assertThat(queuedMillisAfterDecisionsOf(150, 160, 150)).isZero();
    }

    @Test
    void whatTheLastDecisionTookBeyondTheFastestIsQueueing() {
        assertThat(queuedMillisAfterDecisionsOf(5, 125)).isEqualTo(120);
        assertThat(queuedMillisAfterDecisionsOf(5)).isZero();
    }

    @Test
    void aLinkThatHasBecomeSlowIsNoQueueAfterSomeTime() {
        assertThat(queuedMillisAfterDecisionsOf(5, 150)).isEqualTo(145);
        now += WorkWindow.FASTEST_MEMORY_NANOS;
        assertThat(queuedMillisAfterDecisionsOf(150)).isZero();
    }

    private void decideAfter(long millis, long bytes) {
        window.proposed(now, ++index, new Work(1, bytes));
        now += millis * MILLI;
        window.decided(now, index, new Work(1, bytes));
    }

    private void execute(int commands, long millis) {
        window.decided(now, ++index, new Work(commands, commands));
        now += millis * MILLI;
        window.executed(now, index, 0);
    }

    private long queuedMillisAfterDecisionsOf(long... millis) {
        for (long each : millis) {
            window.proposed(now, ++index, Work.NONE);
            now += each * MILLI;
            window.decided(now, index, Work.NONE);
        }
        return window.queuedNanos() / MILLI;
    }
}
