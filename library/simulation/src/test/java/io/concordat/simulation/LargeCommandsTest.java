package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Settings;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** One session beside the leader, with more and more outstanding commands. In virtual time. */
class LargeCommandsTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private SimulatedCluster world;
    private SimulatedNode leader;
    private ClientSession session;
    private int bytes;
    private int outstanding;
    private long submitted;
    private final List<Long> latencies = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"raft, 20, 256", "pbft, 1, 1000000"})
    void moreOutstandingCommandsNeverGiveClearlyLess(String protocol, int tripMillis, int commandBytes) {
        start(protocol, tripMillis, commandBytes);
        assertThatRateHolds(8, 2);
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("allCases")
    void thatHoldsForAllSizesAndDistances(String protocol, int tripMillis, int commandBytes) {
        // Over a distance, the next primary would be far from the session, and so lower the rate at any load.
        start(protocol, tripMillis, commandBytes, tripMillis > 1 ? "off" : "5s");
        assertThatRateHolds(2, 4);
    }

    static Stream<Arguments> allCases() {
        int largest = (int) CommandLimits.largestCommand(MemoryPlan.ofTestCluster(Settings.NONE));
        return Stream.of("raft", "pbft").flatMap(protocol -> Stream.of(1, 20, 150)
                .flatMap(trip -> Stream.of(256, 8_000, 32_000, 100_000, 500_000, 1_000_000, largest)
                        .map(size -> Arguments.of(protocol, trip, size))));
    }

    @Test
    void oneSessionOverlapsTheStagesOfItsCommands() {
        start("raft", 1, 100_000);
        double alone = rateWith(1, 4);
        assertThat(rateWith(32, 2)).isGreaterThan(5 * alone);
    }

    /** The client goes on when two backups have answered. */
    @Test
    void aSlowPrimaryRefusesNothing() {
        start("pbft", 1, 500_000);
        leader.cpu().orElseThrow().slowDown(2);
        leader.disk.faults().slowness = 10;
        double alone = rateWith(1, 4);
        assertThat(rateWith(8, 2)).isGreaterThan(alone);
        assertThatNothingWasRefused();
    }

    /** Its bundles never become full, and all that waits exceeds the session's limit. */
    @Test
    void aLongBacklogOfSmallCommandsDoesNotHoldBundlesBack() {
        start("raft", 150, 100);
        double fewer = rateWith(12_000, 1);
        assertThat(rateWith(30_000, 1)).isGreaterThan(0.8 * fewer);
    }

    @Test
    void aClientOnAThinUplinkDoesNotFillItWithCopiesForTheBackups() {
        start("pbft", 1, 100_000);
        world.network.limitUplink(world.machines.client(0), 1_500_000);
        assertThat(rateWith(32, 4)).isGreaterThan(0.8 * 15);
    }

    @Test
    void repeatsAfterAResetGoToAllMembersAtOnce() {
        start("pbft", 100, 100_000);
        rateWith(32, 2);
        world.nodes.forEach(node -> world.network.resetClients(node.number));
        awaitReplies(96);
        assertThat(latencies).allMatch(nanos -> nanos < 3_000 * MILLI);
    }

    private void assertThatRateHolds(int step, int rounds) {
        double best = 0;
        for (int more = 1; more <= 4_096 && (long) more * bytes <= 8 << 20; more *= step) {
            double rate = rateWith(more, rounds);
            if (rate <= 0.8 * best) {
                // One slow write to a disk can decide so few rounds, while a collapse lasts.
                rate = rateWith(more, rounds);
            }
            assertThat(rate).as("the rate with %d outstanding", more).isGreaterThan(0.8 * best);
            best = Math.max(best, rate);
        }
        assertThatNothingWasRefused();
    }

    private void assertThatNothingWasRefused() {
        assertThat(world.nodes)
                .extracting(node -> node.host().orElseThrow().metrics(0).getBusy())
                .containsOnly(0L);
        assertThat(world.invariants.checks.violations()).isEmpty();
    }

    /** By Little's law, because replies come in bursts, which a short measurement would count unevenly. */
    private double rateWith(int commands, int rounds) {
        for (; outstanding < commands; outstanding++) {
            keepSubmitting();
        }
        awaitReplies(2 * commands + 4);
        awaitReplies(rounds * commands);
        return commands
                * 1e9
                / latencies.stream().mapToLong(each -> each).average().orElseThrow();
    }

    private void awaitReplies(int replies) {
        latencies.clear();
        long end = world.time.now() + LONG.toNanos();
        while (latencies.size() < replies && world.time.now() < end) {
            pass(1);
        }
        assertThat(latencies.size()).isGreaterThanOrEqualTo(replies);
    }

    private void keepSubmitting() {
        long began = world.time.now();
        CompletableFuture<?> unused = session.submit(PaddedCommands.of(++submitted, bytes, Bytes.EMPTY), LONG)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Reply) {
                        latencies.add(world.time.now() - began);
                        keepSubmitting();
                    }
                });
    }

    private void start(String protocol, int tripMillis, int commandBytes) {
        start(protocol, tripMillis, commandBytes, "5s");
    }

    private void start(String protocol, int tripMillis, int commandBytes, String rotation) {
        boolean raft = protocol.equals("raft");
        SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new PbftFactory());
        plan.nodes = raft ? 3 : 4;
        plan.clients = 1;
        plan.faults = Set.of();
        plan.cores = 8;
        plan.costs = new Costs(1, 0);
        plan.workload = Workload.of(Idle::new, random -> Bytes.EMPTY, random -> Bytes.EMPTY);
        plan.settings = Settings.of(Map.of(
                "raft.lease", "false",
                "snapshot.every-commands", "200000",
                "snapshot.trailing-log", "256MiB",
                "snapshot.transfer-rate", "64MiB",
                "pbft.rotation-interval", rotation,
                "pbft.checkpoint-interval", "64"));
        bytes = commandBytes;
        world = new SimulatedCluster(plan, 1);
        world.nodes.forEach(SimulatedNode::format);
        world.nodes.forEach(SimulatedNode::start);
        pass(3_000);
        leader = world.nodes.stream()
                .filter(node -> node.monitor.leads())
                .findFirst()
                .orElseThrow();
        int machine = world.machines.client(0);
        world.network.distance(tripMillis * MILLI / 2, 0);
        world.network.link(machine, leader.number).distance(0, 0);
        world.network.link(leader.number, machine).distance(0, 0);
        CompletableFuture<ClientSession> opening = world.newClient(
                        new Incarnation(machine, 1, "client"), plan.signatures.signer(machine), 0, world.random.split())
                .openSession(Duration.ofHours(1), LONG);
        pass(2_000);
        session = opening.getNow(null);
    }

    private void pass(long millis) {
        world.time.runUntil(world.time.now() + millis * MILLI);
    }

    private static final class Idle implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
