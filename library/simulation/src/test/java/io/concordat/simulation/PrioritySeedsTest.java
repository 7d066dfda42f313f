package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.EnumSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("seeds")
class PrioritySeedsTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void leadersEndUpWhereTheyAreWanted(String protocol) {
        boolean raft = protocol.equals("raft");
        for (long seed = 1; seed <= Seeds.last(raft ? 2 : 1, 200); seed++) {
            Settings wanted = Settings.of(Map.of("leader.priorities", (1 + seed % 3) + "=1"));
            SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new PbftFactory()).with(each -> {
                each.nodes = raft ? 3 : 4;
                each.clients = 1;
                each.nanos = 2_000_000_000L;
                each.faults = EnumSet.of(FaultKind.CRASH, FaultKind.HANDOVER);
                each.priorities = true;
                each.leaderTasks = true;
                each.settings = wanted;
            });
            SimulationRun run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
            assertThat(run.run().violations()).as("seed %d", seed).isEmpty();
        }
    }
}
