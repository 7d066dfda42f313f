package io.concordat.simulation.internal.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.services.limiter.RateLimit;
import io.concordat.simulation.SimulationResult.Violation;
import org.junit.jupiter.api.Test;

class RateAdmissionsTest {
    private static final long SECOND = 1_000_000_000;
    private static final RateLimit LIMIT = new RateLimit(1, SECOND, 10);

    private long now;
    private final Checks checks = new Checks(() -> now);
    private final RateAdmissions admissions = new RateAdmissions(checks, () -> now);

    @Test
    void aQuietTimeDoesNotExcuseMoreThanABurst() {
        admissions.asks("a", 1, LIMIT).run();
        now = 100 * SECOND;
        admissions.asks("a", 10, LIMIT).run();
        admissions.asks("b", 10, LIMIT).run();
        assertThat(checks.violations()).isEmpty();

        admissions.asks("a", 2, LIMIT).run();

        assertThat(checks.violations()).extracting(Violation::invariant).containsExactly("limit-holds");
    }

    @Test
    void answersThatArriveTogetherMayHaveBeenDecidedApart() {
        Runnable delayed = admissions.asks("a", 10, LIMIT);
        now = 10 * SECOND;

        admissions.asks("a", 10, LIMIT).run();
        delayed.run();

        assertThat(checks.violations()).isEmpty();
    }
}
