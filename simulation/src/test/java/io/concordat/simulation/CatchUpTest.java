package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientSession;
import io.concordat.simulation.CrowdedCluster.Member;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients slow down for a member that lags, and only until it has caught up. */
@Tag("slow")
class CatchUpTest {
    private static final Bytes COMMAND = Bytes.wrap(new byte[4_000]);
    private static final long BYTES_PER_SECOND = 100_000;

    private long answers;
    private long pulled;

    /** The writers fill the leader's link to each member, so a returning one gains only while they wait. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void P82_aVoterCatchesUpAlthoughWritersFillTheLinks(String protocol) {
        CrowdedCluster cluster = new CrowdedCluster(protocol, 1, Map.of());
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(0).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        Member leader = cluster.member(cluster.member(1).host.status(0).leader());
        Member away = cluster.member(leader.number == 3 ? 2 : 3);
        cluster.world.network.distance(MILLI, BYTES_PER_SECOND);
        keepWriting(session);
        keepWriting(session);
        away.crash();
        long usual = answersIn(cluster, 5_000);

        away.start();
        cluster.pass(500);
        long slowed = answersIn(cluster, 2_000);
        long took = cluster.millisUntil("it catches up", () -> applied(leader, 0) - applied(away, 0) <= 2);
        cluster.pass(1_000);

        assertThat(slowed / 2.0).isBetween(1.0, usual / 5.0 * 0.6);
        assertThat(took).isLessThan(10_000);
        assertThat(answersIn(cluster, 2_000) / 2.0).isGreaterThan(usual / 5.0 * 0.8);
    }

    @Test
    void P83_aLearnerThatLagsMakesTheLeaderProposeLessOften() {
        Map<String, String> noSnapshots = Map.of("snapshot.every-commands", "1000000");
        ScriptedChanges world = ScriptedChanges.withGroups(ScriptedChanges.plan("raft", 2, noSnapshots), 1);
        SimulatedCluster cluster = world.cluster;
        int learner = world.addLearner();
        cluster.network.distance(50 * MILLI, 0);
        world.pass(2_000);
        long usual = batchesIn(world, 2_000);

        cluster.nodes.forEach(node -> cluster.network.link(node.number, learner).faults().bytesPerSecond = 1_000);
        world.pass(4_000);

        assertThat(batchesIn(world, 2_000)).isBetween(1L, usual / 2);
    }

    /** Answers for other groups fill the links for many times the pause after which one group would ask again. */
    @Test
    void P86_aPbftNodeThatLagsInManyGroupsGetsFewBatchesTwice() {
        int groups = 24;
        String command = "x".repeat(30_000);
        CrowdedCluster cluster = new CrowdedCluster("pbft", groups, Map.of());
        cluster.millisUntilReady();
        Member away = cluster.member(4);
        away.crash();
        IntStream.range(0, 2 * groups)
                .mapToObj(number -> cluster.submit(number % groups, command))
                .toList()
                .forEach(cluster::await);
        cluster.world.network.distance(MILLI, BYTES_PER_SECOND);
        cluster.world.network.observe((from, to, frame) -> pulled += to == away.number ? frame.length() : 0);

        away.start();
        cluster.millisUntil("it catches up", () -> IntStream.range(0, groups)
                .allMatch(group -> applied(away, group) >= applied(cluster.member(1), group)));

        long lacked = 2L * groups * command.length();
        assertThat(pulled).isLessThan(lacked * 5 / 2);
    }

    private static long batchesIn(ScriptedChanges world, long millis) {
        int leader = world.leader().number;
        long before = world.cluster.invariants.execution.applied(leader);
        world.pass(millis);
        return world.cluster.invariants.execution.applied(leader) - before;
    }

    private static long applied(Member member, int group) {
        return member.host.metrics(group).getAppliedIndex();
    }

    private long answersIn(CrowdedCluster cluster, long millis) {
        long before = answers;
        cluster.pass(millis);
        return answers - before;
    }

    private void keepWriting(ClientSession session) {
        CompletableFuture<?> unused = session.submit(COMMAND, CrowdedCluster.LONG)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Reply) {
                        answers++;
                        keepWriting(session);
                    }
                });
    }
}
