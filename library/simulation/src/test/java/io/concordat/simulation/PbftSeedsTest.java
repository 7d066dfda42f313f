package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * PBFT under all faults, without Byzantine replicas. To replay a failed seed: {@code sim --protocol pbft --seed S
 * --trace}.
 */
@Tag("seeds")
@Tag("smoke")
class PbftSeedsTest {
    @Test
    void fourReplicasKeepEveryPromiseUnderAllFaults() {
        Simulation.of(new PbftFactory())
                .nodes(4)
                .time(Duration.ofSeconds(10))
                .seeds(1, Seeds.last(2, 8))
                .run()
                .orThrow();
    }

    @Test
    void sevenReplicasKeepEveryPromiseUnderAllFaults() {
        Simulation.of(new PbftFactory())
                .nodes(7)
                .time(Duration.ofSeconds(Seeds.last(2, 5)))
                .seeds(1, Seeds.last(1, 2))
                .run()
                .orThrow();
    }

    @Tag("nightly")
    @Test
    void manySeedsKeepEveryPromise() {
        Simulation.of(new PbftFactory()).nodes(4).seeds(1_000, 1_400).run().orThrow();
    }

    @Test
    void aCalmClusterAnswersEverything() {
        SimulationResult calm = Simulation.of(new PbftFactory())
                .nodes(4)
                .faults("none")
                .time(Duration.ofSeconds(5))
                .run(1);

        assertThat(calm.violations()).isEmpty();
        assertThat(calm.unknown()).isZero();
        assertThat(calm.replied()).isGreaterThan(100);
    }

    /** The recovery needs up to three checkpoints, which an idle group fills with empty slots. */
    @Test
    void aReplicaRecoversItsStateInTimeAlthoughAllTimersAreLate() {
        Simulation.of(new PbftFactory())
                .nodes(4)
                .timerDelay(Duration.ofMillis(400))
                .settings(Settings.of(Map.of("pbft.checkpoint-interval", "64")))
                .faults("wipe")
                .time(Duration.ofSeconds(3))
                .seeds(1, Seeds.last(1, 4))
                .run()
                .orThrow();
    }
}
