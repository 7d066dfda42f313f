package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientSession;
import io.concordat.client.ClusterClient;
import java.util.ArrayList;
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
    private ClusterClient client;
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
        ClientSession session =
                cluster.await(client.openSession(CrowdedCluster.LONG.dividedBy(2), CrowdedCluster.LONG));
        assertThatCallsOverlap(() -> session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
    }

    @Test
    void aReadTakesLittleLongerThanALoneOne() {
        start("raft");
        assertThatCallsOverlap(this::read);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void overlappingRoundsSoonAvoidASilentFollower(int follower) {
        start("raft");
        long usual = sortedNanos(this::read, 41, 3).get(20);

        cluster.silence((leader + follower) % 3 + 1);

        List<Long> nanos = sortedNanos(this::read, 81, 3);
        assertThat(nanos.get(40)).isLessThan(usual * 12 / 10);
        assertThat(nanos.get(80)).isLessThan(3 * usual);
    }

    private CompletableFuture<Outcome> read() {
        return client.query(Bytes.EMPTY, CrowdedCluster.LONG);
    }

    private void assertThatCallsOverlap(Supplier<CompletableFuture<Outcome>> call) {
        long lone = sortedNanos(call, 5, 100).get(2);
        assertThat(sortedNanos(call, 81, 2).get(40)).isLessThan(lone * 12 / 10);
    }

    private List<Long> sortedNanos(Supplier<CompletableFuture<Outcome>> call, int calls, long millisApart) {
        List<CompletableFuture<Long>> times = new ArrayList<>();
        while (times.size() < calls) {
            long began = cluster.now();
            times.add(call.get().thenApply(outcome -> {
                assertThat(outcome).isInstanceOf(Outcome.Reply.class);
                return cluster.now() - began;
            }));
            cluster.pass(millisApart);
        }
        return times.stream().map(cluster::await).sorted().toList();
    }
}
