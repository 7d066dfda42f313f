package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.config.Settings;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests of the invariants: machines, clients and settings with one defect each, the same as in real clusters
 * (BrokenOnesTest of jepsen; the locks are in BrokenLocksTest). Within a few seeds the right invariant detects each of
 * them.
 */
@Tag("slow")
class BrokenMachinesTest {
    private static final int SEEDS = 20;

    private static final Simulation SIMULATION =
            Simulation.of(new RaftFactory()).faults("none").time(Duration.ofSeconds(10));

    private static Workload faulty(UnaryOperator<StateMachine> how) {
        Workload right = Workload.registers();
        return new Workload(() -> how.apply(right.machine().get()), right.command(), right.query(), right.model());
    }

    static Stream<Arguments> machines() {
        return Stream.of(
                Arguments.of("stale read", faulty(FaultyRegisters.StaleRead::new), "read-equals-replay"),
                Arguments.of("lost update", faulty(FaultyRegisters.LostUpdate::new), "re(ply|ad)-equals-replay"),
                Arguments.of("double apply", faulty(FaultyRegisters.DoubleApply::new), "re(ply|ad)-equals-replay"),
                Arguments.of("reply of another", faulty(FaultyRegisters.ReplyOfAnother::new), "reply-equals-replay"),
                Arguments.of("compare without comparing", Switch.workload(true), "reply-equals-replay"),
                Arguments.of("own opinion", faulty(FaultyRegisters.OwnOpinion::new), "equal-roots"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("machines")
    void aBrokenMachineIsFoundOut(String what, Workload workload, String rule) {
        found(SIMULATION.workload(workload), () -> ClientBehaviour.CORRECT, rule);
    }

    @Test
    void stateThatNoSnapshotHoldsIsFoundOut() {
        Settings often = Settings.of(Map.of("snapshot.every-commands", "5"));
        found(
                SIMULATION
                        .workload(faulty(FaultyRegisters.OutsideTheState::new))
                        .settings(often)
                        .faults("crash"),
                () -> ClientBehaviour.CORRECT,
                "equal-execution|re(ply|ad)-equals-replay|events-in-order|timers.*");
    }

    @Test
    void unsyncedWritesAreFoundOutWhenThePowerGoes() {
        // A power cut before the first vote leaves no promise to audit, only members that forgot their group.
        found(
                SIMULATION.sync(false).faults("powercut-all"),
                () -> ClientBehaviour.CORRECT,
                "promise-auditor|fresh-requests-served");
    }

    static Stream<Arguments> clients() {
        return Stream.of(
                client("none", FaultyClients.RetriesAnew::new, "submitted-once-runs-once"),
                client("partition,crash", FaultyClients.UnknownIsFailed::new, "refused-never-runs"),
                client("none", FaultyClients.DoneBeforeItIs::new, "real-time-order"),
                client("none", FaultyClients.Caches::new, "real-time-order"));
    }

    private static Arguments client(String faults, Supplier<ClientBehaviour> behaviours, String rule) {
        return Arguments.of(behaviours.get().getClass().getSimpleName(), faults, behaviours, rule);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("clients")
    void aBrokenClientIsFoundOut(String what, String faults, Supplier<ClientBehaviour> behaviours, String rule) {
        found(SIMULATION.faults(faults), behaviours, rule);
    }

    @Test
    void correctMachinesBreakNoInvariant() {
        assertThat(SIMULATION.workload(Switch.workload(false)).run(1).violations())
                .isEmpty();
        assertThat(SIMULATION.workload(faulty(FaultyMachine::new)).run(1).violations())
                .isEmpty();
    }

    private static void found(Simulation simulation, Supplier<ClientBehaviour> behaviours, String rule) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulationResult result = simulation.run(seed, behaviours);
            if (!result.passed()) {
                assertThat(result.violations().get(0))
                        .extracting(Violation::invariant)
                        .asString()
                        .matches(rule);
                return;
            }
        }
        throw new AssertionError("not found out within " + SEEDS + " seeds");
    }
}
