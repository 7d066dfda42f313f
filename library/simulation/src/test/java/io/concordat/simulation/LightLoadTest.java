package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Independent callers beside the leader of an almost idle group, whose members are a round trip of 20 ms apart. */
class LightLoadTest {
    private CrowdedCluster cluster;
    private ClientCore client;
    private int leader;

    private void start(String protocol) {
        cluster = new CrowdedCluster(protocol, 1, Map.of());
        cluster.world.network.distance(10_000_000, 0);
        cluster.millisUntilReady();
        leader = cluster.member(1).host.status(0).leader();
        cluster.world.network.link(leader, cluster.clientMachine()).distance(0, 0);
        cluster.world.network.link(cluster.clientMachine(), leader).distance(0, 0);
        client = cluster.client(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aCommandTakesLittleLongerThanALoneOne(String protocol) {
        start(protocol);
        ClientSession session = session();
        assertThatCallsOverlap(() -> session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
    }

    @Test
    void aReadTakesLittleLongerThanALoneOne() {
        start("raft");
        assertThatCallsOverlap(this::read);
    }

    @Test
    void pbftReadsThatWaitForWritesDoNotWaitForEachOther() {
        start("pbft");
        keepWriting(session());
        cluster.pass(300);
        SpacedCalls reads = new SpacedCalls(cluster.world, this::read);
        long lone = reads.sortedNanos(21, 41 * MILLI).get(10);

        assertThat(reads.sortedNanos(81, MILLI).get(40)).isLessThan(lone * 21 / 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void overlappingRoundsSoonAvoidASilentFollower(int follower) {
        start("raft");
        SpacedCalls reads = new SpacedCalls(cluster.world, this::read);
        long usual = reads.sortedNanos(41, 3 * MILLI).get(20);

        cluster.silence((leader + follower) % 3 + 1);

        List<Long> nanos = reads.sortedNanos(81, 3 * MILLI);
        assertThat(nanos.get(40)).isLessThan(usual * 12 / 10);
        assertThat(nanos.get(80)).isLessThan(3 * usual);
    }

    private CompletableFuture<Outcome> read() {
        return client.query(Bytes.EMPTY, CrowdedCluster.LONG);
    }

    private ClientSession session() {
        return cluster.await(client.openSession(CrowdedCluster.LONG.dividedBy(2), CrowdedCluster.LONG));
    }

    private void keepWriting(ClientSession session) {
        CompletableFuture<Outcome> unused = session.submit(Bytes.EMPTY, CrowdedCluster.LONG);
        cluster.world.time.after(3 * MILLI, null, Activity.WORKLOAD, () -> keepWriting(session));
    }

    private void assertThatCallsOverlap(Supplier<CompletableFuture<Outcome>> call) {
        assertThat(new SpacedCalls(cluster.world, call).slowdown(2 * MILLI)).isLessThan(1.2);
    }
}
