package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation.Shrunk;
import io.concordat.simulation.SimulationResult.InjectedFault;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed run shrinks to what it needs, and is replayed by the numbers of its faults. */
@Tag("slow")
class FailingSeedTest {
    private final Simulation simulation = Simulation.of(new RaftFactory()).time(Duration.ofSeconds(4));

    /** Some of these faults happen long after they were prepared, and some never. */
    @ParameterizedTest
    @ValueSource(strings = {"all", "rollback,crash-mid-step,restart-storm"})
    void aRunWithAllItsFaultsByNumberIsTheSameRun(String faults) {
        Simulation whole = simulation.faults(faults).time(Duration.ofSeconds(10));
        SimulationResult run = whole.run(3);
        Set<Integer> numbers =
                run.faultList().stream().map(InjectedFault::number).collect(Collectors.toSet());
        assertThat(numbers).hasSizeGreaterThan(2);
        Simulation again = whole.onlyFaults(numbers);
        assertThat(again.run(3).traceHash()).isEqualTo(run.traceHash());
        assertThat(simulation.onlyFaults(Set.of()).run(3).faultList()).isEmpty();
    }

    @Test
    void whatAFailureDoesNotNeedIsLeftOut() {
        Simulation unsynced = simulation.sync(false);
        SimulationResult failed = unsynced.run(3);
        Shrunk smallest = unsynced.shrink(failed, Duration.ofSeconds(20));
        assertThat(smallest.result().violations().get(0).invariant())
                .isEqualTo(failed.violations().get(0).invariant());
        assertThat(smallest.result().faultList())
                .as("no promise is durable, without any fault")
                .isEmpty();
        assertThat(smallest.time()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void attacksThatAFailureDoesNotNeedAreLeftOutAndTheErrorSaysHowToReplayIt() {
        SimulationReport report =
                simulation.sync(false).hostileClient(true).seeds(3, 3).run();

        assertThatThrownBy(report::orThrow)
                .hasMessageContainingAll(
                        "its last messages", "then promise-auditor", ".onlyFaults(Set.of()).onlyMessages(Set.of())");
    }
}
