package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.change.Administration;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator changes limits and the version of the state machine on all nodes, while clients and machines fail. */
@Tag("slow")
class UpgradeTest {
    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void replicasStayEqual(String protocol) {
        ProtocolFactory factory = protocol.equals("raft") ? new RaftFactory() : new PbftFactory();
        Simulation simulation =
                Simulation.of(factory).nodes(protocol.equals("raft") ? 3 : 4).faults("upgrade,client-crash,powercut");
        Set<String> outcomes = new TreeSet<>();
        // Most upgrades are skipped or refused, because a node is down or a timer runs after the snapshot.
        for (int seed = 1; seed <= 4 || (seed <= 40 && !outcomes.contains("done")); seed++) {
            outcomes.addAll(upgrades(simulation.seeds(seed, seed)));
        }
        assertThat(outcomes).contains("done");
    }

    /** It may run on one node before the snapshot, under the old version, and on another after it. */
    @Test
    void aTimerAfterTheSnapshotBelongsToTheOldVersion() {
        assertThat(upgrades(raft("upgrade,client-crash", 21))).contains("refused");
    }

    /** With few sessions the state removes ended ones, under one limit earlier than under the other. */
    @Test
    void aSessionThatEndsAfterTheSnapshotBelongsToTheOldLimits() {
        assertThat(upgrades(raft("upgrade,client-flood", 58))).contains("refused");
    }

    @Test
    void aNodeWhoseDiskIsDownToItsReserveStartsWithNewRules() {
        ScriptedChanges script = new ScriptedChanges(
                ScriptedChanges.plan("raft").with(plan -> {
                    plan.changes = Set.of();
                    plan.clients = 1;
                }),
                cluster -> cluster.changes.revision() == Revisions.NEWEST);
        SimulatedClient operator = script.run.clients.get(0);
        SimulatedNode node = script.cluster.node(2);
        script.pass(2_000);
        operator.rest(true);
        script.pass(3_000);
        script.await(Administration.through(operator.client()).saveSnapshot(2, ScriptedChanges.TIMEOUT));
        node.disk.faults().low = true;

        script.cluster.nodes.forEach(SimulatedNode::crash);
        script.cluster.upgrade();
        node.start();
        script.pass(100);

        assertThat(script.cluster.invariants.checks.violations()).isEmpty();
        assertThat(node.up()).isTrue();
    }

    private static Simulation raft(String faults, long seed) {
        return Simulation.of(new RaftFactory())
                .faults(faults)
                .time(Duration.ofSeconds(6))
                .seeds(seed, seed);
    }

    /** Runs the seeds, which must pass, and returns how their upgrades ended. */
    private static Set<String> upgrades(Simulation simulation) {
        Set<String> outcomes = ConcurrentHashMap.newKeySet();
        simulation
                .trace((nanos, process, what, detail) -> {
                    if (what.equals("upgrade")) {
                        outcomes.add(detail);
                    }
                })
                .run()
                .orThrow();
        return outcomes;
    }
}
