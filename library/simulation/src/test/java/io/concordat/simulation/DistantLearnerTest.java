package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A learner is far from the voters, and restarts under 4 MB/s in commands of many sizes. In virtual time. */
class DistantLearnerTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final int BYTES_PER_MILLI = 4_000;

    private final Random sizes = new Random(1);
    private ScriptedChanges script;
    private SimulatedNode learner;
    private ClientSession session;
    private int meanBytes;
    private long commandId = 1L << 40;
    private long loaded;
    private long received;

    @ParameterizedTest
    @CsvSource({"pbft, 300, 0, 100000, 4", "raft, 300, 0, 100000, 4"})
    void itCatchesUpAndGetsFewEntriesTwice(String protocol, int trip, long line, int bytes, int seconds) {
        start(protocol, trip, line);
        restartUnderLoad(bytes, seconds);

        assertThat(learner.host().orElseThrow().conditions()).isEmpty();
        assertThat(received).isBetween(loaded * 3 / 4, loaded * 3 / 2);
        assertThat(script.cluster.invariants.checks.violations()).isEmpty();
    }

    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"pbft, 600, 0, 100000, 14", "pbft, 300, 0, 400000, 6", "pbft, 300, 8000000, 100000, 14"})
    void thatHoldsForOtherDistancesSizesAndLines(String protocol, int trip, long line, int bytes, int seconds) {
        itCatchesUpAndGetsFewEntriesTwice(protocol, trip, line, bytes, seconds);
    }

    @Tag("nightly")
    @Test
    void aVoterThatLagsButAnswersDoesNotHoldItBack() {
        start("raft", 500, 0);
        int lagging = script.leader().number % 3 + 1;
        for (int voter = 1; voter <= 3; voter++) {
            script.cluster.network.link(voter, lagging).faults().cut = true;
            script.cluster.network.link(lagging, voter).faults().cut = true;
        }
        restartUnderLoad(100_000, 12);

        assertThat(learner.host().orElseThrow().conditions()).isEmpty();
    }

    private void restartUnderLoad(int bytes, int seconds) {
        meanBytes = bytes;
        learner.crash();
        load(2_000);
        learner.start();
        load(1_000 * seconds);
    }

    private void load(int millis) {
        int apart = meanBytes / BYTES_PER_MILLI;
        for (int passed = 0; passed < millis; passed += apart) {
            int bytes = meanBytes / 10 + sizes.nextInt(meanBytes * 18 / 10);
            loaded += bytes;
            CompletableFuture<?> unused = session.submit(PaddedCommands.of(++commandId, bytes, Bytes.EMPTY), LONG);
            script.pass(apart);
        }
    }

    /** {@code line}: the bytes a second that all links to the learner share, 0 for no limit. */
    private void start(String protocol, int trip, long line) {
        Map<String, String> defaults = Map.of(
                "snapshot.every-commands", "200000",
                "snapshot.transfer-rate", "64MiB",
                "snapshot.trailing-log", "256MiB",
                "pbft.checkpoint-interval", "64");
        SimulationPlan plan = ScriptedChanges.plan(protocol, protocol.equals("raft") ? 3 : 4, defaults);
        plan.cores = 4;
        plan.costs = new Costs(1, 0);
        plan.workload = Workload.of(DistantMemberTest.Idle::new, random -> Bytes.EMPTY, random -> Bytes.EMPTY);
        script = ScriptedChanges.withGroups(plan, 1);
        SimulatedCluster world = script.cluster;
        script.run.clients.forEach(each -> each.rest(true));
        int number = script.addLearner();
        script.pass(2_000);
        session = script.await(script.run.clients.get(0).client().openSession(Duration.ofHours(1), LONG));
        learner = world.node(number);
        world.network.distance(MILLI, 0);
        for (int voter = 1; voter < number; voter++) {
            world.network.link(voter, number).distance(trip * MILLI / 2, 0);
            world.network.link(number, voter).distance(trip * MILLI / 2, 0);
        }
        if (line > 0) {
            world.network.limitDownlink(number, line);
        }
        world.network.observe((from, to, frame) -> {
            world.sent(from, to, frame);
            received += to == number ? frame.length() : 0;
        });
    }
}
