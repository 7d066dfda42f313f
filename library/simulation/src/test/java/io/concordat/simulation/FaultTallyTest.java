package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.simulation.SimulationReport.FaultTally;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.world.FaultCounts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FaultTallyTest {
    private final FaultCounts counts = new FaultCounts();
    private final FaultTally tally = new FaultTally(counts);

    @Test
    void aRoleThatAFaultShouldHaveMetIsNamed() {
        struck(FaultKind.CRASH, "leader", 500);
        struck(FaultKind.CRASH, "follower", 500);
        struck(FaultKind.WIPE, "follower", 100);
        struck(FaultKind.WIPE, "down", 7);
        struck(FaultKind.RING, "world", 1_000);

        assertThat(tally.missing(12)).containsExactly("fault wipe struck 100 replicas, never a leader");
    }

    @Test
    void aRoleThatAFaultMissedByChanceIsNotNamed() {
        struck(FaultKind.CRASH, "leader", 500);
        struck(FaultKind.CRASH, "recovery", 5);
        struck(FaultKind.WIPE, "leader", 100);

        assertThat(tally.missing(12)).isEmpty();
    }

    @Test
    void aFaultThatAimsAtARoleDoesNotRaiseTheChancesOfTheOthers() {
        struck(FaultKind.CRASH_MID_STEP, "recovery", 500);
        struck(FaultKind.CRASH_MID_STEP, "leader", 500);
        for (FaultKind blind : List.of(FaultKind.CRASH, FaultKind.PAUSE)) {
            struck(blind, "leader", 500);
            struck(blind, "recovery", 5);
        }
        struck(FaultKind.WIPE, "leader", 100);

        assertThat(tally.missing(12)).isEmpty();
    }

    private void struck(FaultKind kind, String role, int times) {
        for (int i = 0; i < times; i++) {
            counts.count(kind, role);
        }
    }
}
