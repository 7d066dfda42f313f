package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedAdministrator;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.TableWorkload;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.plan.Stops;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All faults and changes, with a keyed store that counts as large. Few random faults outlast two changes, so one member
 * misses some before the faults begin, and returns during them.
 */
@Tag("seeds")
class MissedEpochsSeedsTest {
    private static final long MILLI = 1_000_000;
    private static final long BEFORE_FAULTS = 3_500 * MILLI;

    private boolean rolledForward;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void rollingForwardBreaksNoInvariant(String protocol) {
        long wanted = Seeds.last(1, 30);
        long rolling = 0;
        for (long seed = 1; rolling < wanted; seed++) {
            assertThat(seed)
                    .as("seeds, of which %d have completed a roll-forward", rolling)
                    .isLessThan(20 + 4 * wanted);
            rolling += completesARollForward(protocol, seed) ? 1 : 0;
        }
    }

    private boolean completesARollForward(String protocol, long seed) {
        SimulationRun run = new SimulationRun(plan(protocol), seed, () -> ClientBehaviour.CORRECT);
        SimulatedCluster cluster = run.cluster;
        Random random = new Random(seed);
        long faultsAt = cluster.time.now() + BEFORE_FAULTS;
        run.start(BEFORE_FAULTS);
        cluster.time.runUntil(faultsAt - 2_000 * MILLI);
        SimulatedNode away = missChanges(cluster, faultsAt);
        cluster.time.runUntil(faultsAt + random.nextLong(1_500 * MILLI));
        away.start();

        watch(cluster);
        if (random.nextBoolean()) {
            runUntil(cluster, faultsAt + cluster.plan.nanos, () -> !ChangingStores.joining(away)
                    .isEmpty());
            cluster.time.runUntil(cluster.time.now() + random.nextLong(5 * MILLI));
            away.cutPower();
            away.start();
        }
        runUntil(cluster, faultsAt + cluster.plan.nanos, () -> false);
        assertThat(run.finish().violations()).as("seed %d", seed).isEmpty();
        return rolledForward;
    }

    /** Returns the member that has been down since the first of up to four changes. */
    private static SimulatedNode missChanges(SimulatedCluster cluster, long deadline) {
        SimulatedAdministrator administrator = new SimulatedAdministrator(cluster, 0);
        SimulatedNode away = cluster.node(cluster.node(3).monitor.leads() ? 2 : 3);
        for (int change = 0; change < 4 && cluster.time.now() < deadline; change++) {
            runUntil(cluster, deadline, administrator.renew(Duration.ofSeconds(2))::isDone);
            runUntil(cluster, Math.min(deadline, cluster.time.now() + 300 * MILLI), () -> false);
            away.crash();
        }
        administrator.kill();
        return away;
    }

    private static void runUntil(SimulatedCluster cluster, long deadline, BooleanSupplier done) {
        while (cluster.time.now() < deadline && !done.getAsBoolean() && !cluster.invariants.checks.broken()) {
            cluster.time.runUntil(cluster.time.now() + MILLI);
        }
    }

    private void watch(SimulatedCluster cluster) {
        rolledForward = cluster.nodes.stream()
                .anyMatch(node -> ChangingStores.joining(node).contains("has executed the missed epochs"));
        if (!rolledForward) {
            cluster.time.after(MILLI / 2, null, Activity.CONTROL, () -> watch(cluster));
        }
    }

    private static SimulationPlan plan(String protocol) {
        boolean raft = protocol.equals("raft");
        TableWorkload table = new TableWorkload(
                new Table(Table.Home.KEYED_STORE, 24, 16, false, 0.2, Long.MAX_VALUE), Workload.registers());
        return new SimulationPlan(raft ? new RaftFactory() : new PbftFactory()).with(each -> {
            each.nodes = raft ? 3 : 4;
            each.clients = 2;
            each.workload = table.workload();
            each.perMember = table::machinesOfOneMember;
            each.changes = EnumSet.allOf(ChangeKind.class);
            each.changesInEverySeed = true;
            each.stops = Stops.ALWAYS;
            each.savedStatesAreLarge = true;
            each.listeners = true;
            each.staleReads = true;
            each.nanos = 5_000 * MILLI;
            each.settings = Settings.of(Map.of(
                    "snapshot.every-commands",
                    "20",
                    "snapshot.trailing-log",
                    "256MiB",
                    "pbft.checkpoint-interval",
                    "8"));
        });
    }
}
