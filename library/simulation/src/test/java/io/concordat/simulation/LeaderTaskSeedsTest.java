package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("seeds")
class LeaderTaskSeedsTest {
    private static SimulationPlan plan(String protocol) {
        boolean raft = protocol.equals("raft");
        return new SimulationPlan(raft ? new RaftFactory() : new PbftFactory()).with(plan -> {
            plan.nodes = raft ? 3 : 4;
            plan.clients = 1;
            plan.leaderTasks = true;
            plan.nanos = 4_000_000_000L;
            plan.changes = Set.of(ChangeKind.CHANGE_CLIENT, ChangeKind.ADD_GROUP);
            plan.changesInEverySeed = true;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void tasksBeginOnCurrentStateWithGrowingFences(String protocol) {
        SimulationPlan plan =
                plan(protocol).with(each -> each.faults = EnumSet.of(FaultKind.CRASH, FaultKind.PARTITION));
        for (long seed = 1; seed <= Seeds.last(1, 200); seed++) {
            SimulationRun run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
            assertThat(run.run().violations()).as("seed %d", seed).isEmpty();
            assertThat(run.cluster.invariants.leaderTasks.tasks()).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void newClientKeysAndGroupsInterruptNoTask(String protocol) {
        SimulationPlan plan = plan(protocol).with(each -> {
            each.faults = EnumSet.noneOf(FaultKind.class);
            each.settings = Settings.of(Map.of("pbft.rotation-interval", "off"));
        });
        for (long seed = 1; seed <= Seeds.last(1, 20); seed++) {
            SimulationRun run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
            assertThat(run.run().violations()).as("seed %d", seed).isEmpty();
            assertThat(run.cluster.epochs.inForce()).isPositive();
            assertThat(run.cluster.invariants.leaderTasks.tasks()).isPositive();
            assertThat(run.leaderTasks.interrupts()).as("seed %d", seed).isZero();
        }
    }
}
