package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftFactory;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.byzantine.ByzantineHosts;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.robustness.FaultTable;
import io.concordat.simulation.internal.robustness.LastingFault;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the settings of a new cluster, f primaries in a row use their turns to order nothing. */
class StalledTurnsTest {
    private static final long SEED_WITH_SERVICES = 2;

    /** The run is long enough for stalls to begin at many points between two renewals. */
    @ParameterizedTest
    @CsvSource({"1, 5", "1, 150", "2, 5", "2, 150", "3, 5"})
    void aLockWithDefaultOptionsSurvives(int faults, long oneWayMillis) {
        LastingFault stall = FaultTable.named("stalled-proposals+transit");
        List<Integer> faulty = IntStream.rangeClosed(1, faults).boxed().toList();
        AtomicBoolean stalls = new AtomicBoolean();
        SimulatedCluster cluster = new SimulatedCluster(
                new SimulationPlan(new PbftFactory()).with(plan -> {
                    plan.nodes = 3 * faults + 1;
                    plan.faults = Set.of();
                    plan.services = true;
                    plan.delayNanos = oneWayMillis * MILLI;
                    plan.byzantineMembers = faulty;
                    plan.byzantineNodes = faults;
                    plan.behaviours = List.of(ByzantineHosts.behaviour(stall.behaviours(), 1, stalls::get));
                }),
                SEED_WITH_SERVICES);
        cluster.nodes.forEach(SimulatedNode::format);
        cluster.nodes.forEach(SimulatedNode::start);
        int machine = cluster.machines.client(0);
        LockClient locks = new LockClient(
                cluster.newClient(
                        new Incarnation(machine, 1, "holder"),
                        cluster.plan.signatures.signer(machine),
                        0,
                        cluster.random.split()),
                LockOptions.DEFAULTS);
        CompletableFuture<HeldLock> acquired = locks.acquireAsync(LockRequest.exclusive("x"));
        cluster.time.runUntil(4_000 * MILLI);
        assertThat(acquired).isCompleted();
        HeldLock held = acquired.join();

        stalls.set(true);
        new LastingFault("stall", faulty, stall.behaviours(), stall.traffic(), world -> {})
                .claimingTransit()
                .onset()
                .accept(cluster);
        Duration least = held.remaining();
        while (cluster.time.now() < Duration.ofMinutes(2).toNanos()) {
            cluster.time.runUntil(cluster.time.now() + 20 * MILLI);
            least = held.remaining().compareTo(least) < 0 ? held.remaining() : least;
        }

        assertThat(cluster.invariants.checks.violations()).isEmpty();
        assertThat(held.isHeld()).isTrue();
        assertThat(least).as("the stall has delayed a renewal").isLessThan(Duration.ofSeconds(5));
    }
}
