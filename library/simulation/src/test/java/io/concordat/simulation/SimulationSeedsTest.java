package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.plan.FaultKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole clusters under all faults. To replay a failed seed: {@code sim --protocol raft --seed S --trace}. */
@Tag("seeds")
@Tag("smoke")
class SimulationSeedsTest {
    @Test
    void threeReplicasKeepEveryPromiseUnderAllFaults() {
        List<String> all =
                Arrays.stream(FaultKind.values()).map(FaultKind::word).toList();
        SimulationReport report = Seeds.until(
                Simulation.of(new RaftFactory()).time(Duration.ofSeconds(Seeds.last(10, 20))),
                Seeds.last(4, 40),
                80,
                soFar -> soFar.faults().fired().keySet().containsAll(all));

        assertThat(report.faults().fired().keySet()).containsAll(all);
    }

    @Test
    void fiveReplicasKeepEveryPromiseUnderAllFaults() {
        Simulation.of(new RaftFactory())
                .nodes(5)
                .seeds(1, Seeds.last(1, 10))
                .run()
                .orThrow();
    }

    /** A command waits for commands of others, but never for the backlog of one other client. */
    @Test
    void smallClientsAreServedBesideFloodsAndSlowReaders() {
        Simulation.of(new RaftFactory())
                .faults("client-flood,slow-reader")
                .seeds(1, Seeds.last(1, 15))
                .run()
                .orThrow();
    }

    @Test
    void F21_leadersAreElectedAlthoughAllTimersAreLate() {
        Simulation.of(new RaftFactory())
                .timerDelay(Duration.ofMillis(260))
                .faults("crash,partition")
                .time(Duration.ofSeconds(6))
                .seeds(1, 3)
                .run()
                .orThrow();
    }

    @Test
    void aSingleReplicaSurvivesWhatItCan() {
        Simulation.of(new RaftFactory())
                .nodes(1)
                .seeds(1, Seeds.last(2, 5))
                .run()
                .orThrow();
    }

    @Test
    void aCalmClusterAnswersEverythingOnceItHasALeader() {
        SimulationResult start = calm(1);
        SimulationResult whole = calm(10);

        assertThat(whole.violations()).isEmpty();
        assertThat(whole.unknown()).isZero();
        assertThat(whole.replied() + whole.refused()).isEqualTo(whole.asked()).isGreaterThan(100);
        // Reads whose timeout is shorter than the first election are refused. Later ones are not.
        assertThat(whole.refused()).isEqualTo(start.refused());
    }

    private static SimulationResult calm(int seconds) {
        return Simulation.of(new RaftFactory())
                .faults("none")
                .time(Duration.ofSeconds(seconds))
                .run(1);
    }
}
