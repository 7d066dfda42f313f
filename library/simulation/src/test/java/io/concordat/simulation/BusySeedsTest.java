package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole clusters whose work costs time. */
@Tag("seeds")
class BusySeedsTest {
    private static final Simulation RAFT = Simulation.of(new RaftFactory()).time(Duration.ofSeconds(2));
    private static final Simulation PBFT = Simulation.of(new PbftFactory()).nodes(4);

    @Test
    void expensiveCommandsSlowTheClientsDownAndEachSeedStillRepeats() {
        Simulation calm = RAFT.faults("none").cores(1);
        Simulation expensive = calm.commandCost(Duration.ofMillis(200));
        SimulationResult slow = expensive.run(1);

        assertThat(slow.violations()).isEmpty();
        assertThat(slow.replied()).isLessThan(calm.run(1).replied());
        assertThat(expensive.run(1).traceHash()).isEqualTo(slow.traceHash());
    }

    /** Seed 50 is mild and has eight groups. */
    @Test
    void groupsThatShareSlowMachinesKeepTheirLeaders() {
        RAFT.faults("shared-cpu")
                .time(Duration.ofSeconds(6))
                .seeds(50, 50)
                .run()
                .orThrow();
    }

    /** Seed 8 is mild, and slows the primary down. */
    @Test
    void aSlowPrimaryEndsAtMostItsOwnViewUnderAFloodOfRequests() {
        PBFT.faults("slow-cpu").time(Duration.ofSeconds(6)).seeds(8, 8).run().orThrow();
    }

    /** Seed 418 is mild and has four groups. */
    @Test
    void aSlowMachineEndsNoViewOfThePrimariesOnOtherMachines() {
        PBFT.faults("slow-cpu")
                .time(Duration.ofSeconds(6))
                .seeds(418, 418)
                .run()
                .orThrow();
    }

    @Tag("nightly")
    @Test
    void bothProtocolsMakeProgressUnderLoadAndAllFaults() {
        for (Simulation each : List.of(RAFT, PBFT)) {
            each.faults("all,cpu")
                    .time(Duration.ofSeconds(15))
                    .seeds(1, 100)
                    .run()
                    .orThrow();
        }
    }

    @Test
    void theFaultsOfTheCpusAreSelectedByName() {
        assertThat(RAFT.faults("cpu").faultNames()).containsExactly("slow-cpu", "shared-cpu", "cold-start");
        assertThat(RAFT.faults("crash,cold-start").faultNames()).containsExactly("crash", "cold-start");
        assertThatThrownBy(() -> RAFT.faults("slow-cpus")).hasMessageContaining("shared-cpu");
    }

    @Test
    void aNodeNeedsACoreAndACommandCannotSaveTime() {
        assertThatThrownBy(() -> RAFT.cores(0)).hasMessageContaining("at least one core");
        assertThatThrownBy(() -> RAFT.commandCost(Duration.ofMillis(-1))).hasMessageContaining("negative");
    }
}
