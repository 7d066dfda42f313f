package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cpu.CpuFault;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.GreyFault;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters that change under all faults. {@code .ci/nightly seeds} runs hundreds of seeds. */
@Tag("seeds")
class ChangeSeedsTest {
    private static final Duration SHORT = Duration.ofSeconds(4);

    @Test
    void aRaftClusterChangesUnderAllFaults() {
        Simulation simulation = Simulation.of(new RaftFactory())
                .faults("all,changes")
                .services(true)
                .time(SHORT);
        SimulationReport report = Seeds.until(simulation, Seeds.last(4, 100), 100, soFar -> soFar.faults()
                .handovers()
                .containsKey("void-entries"));

        assertThat(report.faults().handovers()).containsKeys("epochs", "void-entries");
    }

    @Test
    void aPbftClusterChangesBesideTheGeneralAdversary() {
        Simulation simulation = Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "any-field")
                .hostileClient(true)
                .faults("changes,crash")
                .time(Duration.ofSeconds(2));

        SimulationReport report =
                Seeds.until(simulation, Seeds.last(2, 40), 40, soFar -> Stream.of("Ended.", "Epochs.update.")
                        .allMatch(kind -> soFar.byzantine().changedFields().keySet().stream()
                                .anyMatch(path -> path.startsWith(kind))));

        assertThat(report.byzantine().changedFields().keySet())
                .anyMatch(path -> path.startsWith("Ended."))
                .anyMatch(path -> path.startsWith("Epochs.update."));
    }

    @Test
    void aNameSelectsOneChangeAndWhatItNeedsFirst() {
        Simulation simulation =
                Simulation.of(new RaftFactory()).faults("replace-member").time(SHORT);
        SimulationResult result = simulation.run(1);

        assertThat(result.violations()).isEmpty();
        assertThat(result.faults().fired()).containsOnlyKeys("add-learner", "replace-member");
        assertThat(result.faults().handovers()).containsKey("destroyed-nodes");
        assertThat(simulation.run(1).traceHash()).isEqualTo(result.traceHash());
    }

    @Test
    void aCampaignWithoutVoidEntriesOrCrashesInAStepIsIncomplete() {
        Simulation simulation = Simulation.of(new RaftFactory());
        SimulationReport empty = new SimulationReport();

        assertThat(simulation.missingInHandovers(empty)).isEmpty();
        assertThat(simulation.faults("changes,powercut").missingInHandovers(empty))
                .containsExactly(
                        "void-entries",
                        "powercut-while-signing",
                        "powercut-while-collecting",
                        "powercut-while-switching",
                        "powercut-while-settling");
    }

    @Test
    void changesAreLeftOutWhereTheyAreImpossible() {
        ProtocolFactory foreign = new ProtocolFactory.Forwarding(new RaftFactory()) {
            @Override
            public String name() {
                return "paxos";
            }
        };

        assertThat(Simulation.of(new RaftFactory()).faults("all").faultNames()).contains("crash", "switch-protocol");
        assertThat(Simulation.of(foreign).faults("all").faultNames())
                .contains("crash", "stop", "slow-cpu")
                .doesNotContain("switch-protocol")
                .hasSize(FaultKind.ALL.size() + GreyFault.values().length + CpuFault.values().length + 1);
        assertThat(Simulation.of(new PbftFactory())
                        .nodes(4)
                        .byzantine(1, "silent")
                        .faults("changes")
                        .faultNames())
                .contains("promote")
                .doesNotContain("crash", "switch-protocol");
    }
}
