package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.byzantine.ByzantineHosts;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client follows the changes under faults. Varied seeds do the same with all other faults. */
@Tag("seeds")
class ListenerSeedsTest {
    @Test
    void aListenerMissesNothingThroughCrashesAndChangesOfTheCluster() {
        passes(new SimulationPlan(new RaftFactory()).with(plan -> {
            plan.faults = EnumSet.of(FaultKind.CRASH, FaultKind.CLIENT_CRASH);
            plan.changes = EnumSet.allOf(ChangeKind.class);
            plan.changesInEverySeed = true;
        }));
    }

    @Test
    void aLiarCannotMisleadAListener() {
        passes(new SimulationPlan(new PbftFactory()).with(plan -> {
            plan.nodes = 4;
            plan.faults = EnumSet.of(FaultKind.CLIENT_CRASH);
            plan.byzantineNodes = 1;
            plan.behaviours = ByzantineHosts.parse("any-field");
        }));
    }

    private static void passes(SimulationPlan base) {
        SimulationPlan plan = base.with(each -> {
            each.listeners = true;
            each.nanos = 3_000_000_000L;
        });
        for (long seed = 1; seed <= Seeds.last(1, 200); seed++) {
            SimulationRun run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
            assertThat(run.run().violations()).as("seed %d", seed).isEmpty();
            assertThat(run.clients.get(0).listenedThrough()).isBetween(1L, Long.MAX_VALUE - 1);
        }
    }
}
