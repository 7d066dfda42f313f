package io.concordat.engine.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.MemberProgress;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** The group decides ten entries in each step of 100 ms. */
class LaggardsTest {
    private static final long STEP = 100_000_000;
    private static final int PER_SECOND = 10;

    private final Laggards laggards = new Laggards();
    private long now = Long.MIN_VALUE / 2;
    private long decided = 1_000_000;

    /** Returns for how many seconds the member was waited for. {@code reports} gets the decided index. */
    private double run(int seconds, LongUnaryOperator reports) {
        int awaited = 0;
        for (int step = 0; step < seconds * PER_SECOND; step++) {
            awaited += step(List.of(new MemberProgress(2, reports.applyAsLong(decided + 10))))
                    .size();
        }
        return (double) awaited / PER_SECOND;
    }

    private List<Integer> step(List<MemberProgress> others) {
        now += STEP;
        decided += 10;
        return laggards.update(now, decided, others);
    }

    private void away(int seconds) {
        for (int step = 0; step < seconds * PER_SECOND; step++) {
            assertThat(step(List.of())).isEmpty();
        }
    }

    @Test
    void aMemberThatIsTwoSecondsBehindCostsNothing() {
        assertThat(run(60, index -> index - 200)).isZero();
    }

    @Test
    void aReturningMemberIsAwaitedUntilItIsCloseBehind() {
        away(150);
        long returnedAt = decided;

        // It gains 100 entries a second, and lacks 15,000.
        assertThat(run(200, index -> Math.min(index, index - 15_000 + (index - returnedAt))))
                .isBetween(149.0, 150.0);
    }

    @Test
    void R97_aMemberThatDoesNotGainIsAwaitedATenthOfTheTime() {
        away(5);

        assertThat(run(200, index -> 7)).isEqualTo(20);
        assertThat(run(2_000, index -> index / 2)).isBetween(200.0, 230.0);
    }

    @Test
    void aSnapshotThatArrivesLateRenewsThePatience() {
        away(5);
        run(60, index -> 7);
        long snapshot = decided - 5_000;

        assertThat(run(15, index -> snapshot)).isGreaterThanOrEqualTo(10);
    }

    @Test
    void aMemberThatReturnsASecondTimeGetsNewPatience() {
        away(5);
        run(60, index -> 7);
        away(30);

        assertThat(run(20, index -> 7)).isEqualTo(20);
    }

    @Test
    void R98_aMemberThatPretendsToGainGetsItsAllowanceAndATenthOfTheTime() {
        away(5);
        double awaited = 0;
        for (int round = 0; round < 300; round++) {
            awaited += run(9, index -> Long.MIN_VALUE) + run(1, index -> Long.MAX_VALUE);
        }

        assertThat(awaited).isBetween(450.0, 180 + 3_000 / 10.0 + 1);
    }
}
