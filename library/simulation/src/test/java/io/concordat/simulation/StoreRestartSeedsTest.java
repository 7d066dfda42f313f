package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.TableWorkload;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.plan.Stops;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults, orderly stops and a listener, with a keyed store that counts as large. */
@Tag("seeds")
class StoreRestartSeedsTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void savedStartsAndTheLogOfAbsentVotersBreakNoInvariant(String protocol) {
        boolean raft = protocol.equals("raft");
        TableWorkload table = new TableWorkload(
                new Table(Table.Home.KEYED_STORE, 24, 16, false, 0.2, Long.MAX_VALUE), Workload.registers());
        SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new PbftFactory()).with(each -> {
            each.nodes = raft ? 3 : 4;
            each.clients = 2;
            each.workload = table.workload();
            each.perMember = table::machinesOfOneMember;
            each.stops = Stops.ALWAYS;
            each.savedStatesAreLarge = true;
            each.listeners = true;
            each.nanos = 6_000_000_000L;
            each.settings = Settings.of(Map.of(
                    "snapshot.every-commands",
                    "20",
                    "snapshot.trailing-log",
                    "256MiB",
                    "pbft.checkpoint-interval",
                    "8"));
        });
        for (long seed = 1; seed <= Seeds.last(1, 50); seed++) {
            SimulationRun run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
            assertThat(run.run().violations()).as("seed %d", seed).isEmpty();
        }
    }
}
