package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.faults.Healing;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * R62, R70: a member that was away restarts, fetches a snapshot and replaces its log by it. In each run its power is
 * cut at another effect of that incarnation, disk operations included. It must start again, recover and become equal to
 * the others.
 */
@Tag("seeds")
class InstallUnderPowerCutsTest {
    private static final long MILLI = 1_000_000;

    private static final Absence RAFT = new Absence(new RaftFactory(), 3, 1_200, 2_500, 50, 30);
    /** Checkpoints come every 64 slots, and members wait two request timeouts for one that has gone. */
    private static final Absence PBFT = new Absence(new PbftFactory(), 4, 1_200, 9_000, 6, 10);

    /**
     * @param runMillis how long the last of {@code nodes} runs before it goes away
     * @param coarse the distance between power cuts grows by one effect in so many
     * @param cutsBefore at least so many cuts happen before the log is replaced
     */
    private record Absence(
            ProtocolFactory protocol, int nodes, long runMillis, long awayMillis, long coarse, int cutsBefore) {
        /** An ordinary build cuts less often while the member still fetches the snapshot. */
        long coarse(boolean installed) {
            return installed ? coarse : Seeds.last(coarse / 3, coarse);
        }
    }

    @Test
    void aPowerCutAtAnyPointOfAnInstallLeavesAReplicaThatRecovers() {
        recovers(RAFT);
    }

    @Tag("nightly")
    @Test
    void aPowerCutDuringTheInstallOfASignedStateLeavesAReplicaThatRecovers() {
        recovers(PBFT);
    }

    private static void recovers(Absence absence) {
        int cutBefore = 0;
        int cutAfter = 0;
        for (long effects = 0; cutAfter < 10; effects += 1 + effects / absence.coarse(cutAfter > 0)) {
            Run run = new Run(absence, effects);
            assertThat(run.cluster.invariants.checks.violations())
                    .as("power cut after %d effects", effects)
                    .isEmpty();
            cutBefore += run.installedBeforeTheCut ? 0 : 1;
            cutAfter += run.installedBeforeTheCut ? 1 : 0;
        }
        assertThat(cutBefore).as("cuts before the log was replaced").isGreaterThan(absence.cutsBefore());
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final List<SimulatedClient> clients;
        private boolean installedBeforeTheCut;

        Run(Absence absence, long effects) {
            Settings often = Settings.of(Map.of(
                    "snapshot.every-commands", "3", "snapshot.trailing-log", "1", "snapshot.transfer-rate", "64MiB"));
            SimulationPlan plan = new SimulationPlan(absence.protocol()).with(p -> {
                p.nodes = absence.nodes();
                p.clients = 2;
                // The turn of a primary may reach the member while it installs, and then delays the clients.
                p.faults = absence.equals(PBFT) ? Set.of(FaultKind.POWERCUT) : Set.of();
                p.settings = often;
            });
            cluster = new SimulatedCluster(plan, 7);
            clients = SimulatedClient.all(cluster, new SimulatedClient.Tally(), () -> ClientBehaviour.CORRECT);
            for (SimulatedNode node : cluster.nodes) {
                node.format();
                node.start();
            }
            clients.forEach(SimulatedClient::start);
            run(absence.runMillis());
            SimulatedNode away = cluster.nodes.get(absence.nodes() - 1);
            away.crash();
            run(absence.awayMillis());
            // The clients choose their own pace.
            for (int i = 0;
                    i < 100
                            && compacted(cluster.nodes.get(0))
                                    <= away.monitor.image().tail().index();
                    i++) {
                run(100);
            }
            assertThat(compacted(cluster.nodes.get(0)))
                    .as("the entries that it needs are compacted")
                    .isGreaterThan(away.monitor.image().tail().index());
            cutDuring(away, effects);
        }

        private void cutDuring(SimulatedNode away, long effects) {
            long before = compacted(away);
            away.start();
            away.incarnation().crashAfter(effects, () -> {
                installedBeforeTheCut = compacted(away) > before;
                away.cutPower();
            });
            run(1_500);
            assertThat(away.up()).as("runs after the power cut").isFalse();
            away.start();
            clients.forEach(SimulatedClient::quiesce);
            Healing healing = new Healing(cluster, clients);
            healing.recover();
            healing.settle();
        }

        private static long compacted(SimulatedNode node) {
            return node.monitor.image().compactedTo();
        }

        private void run(long millis) {
            cluster.time.runUntil(cluster.time.now() + millis * MILLI);
        }
    }
}
