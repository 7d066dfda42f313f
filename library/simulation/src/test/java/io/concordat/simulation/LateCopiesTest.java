package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A PBFT client sends its request to all members after 200 ms. A distant client's copies come after the execution. */
@Tag("slow")
class LateCopiesTest {
    private final CrowdedCluster cluster = new CrowdedCluster("pbft", 1, Map.of());

    @Test
    void P84_aCopyOfAnExecutedCommandTakesNoSlot() {
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(0).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        cluster.await(session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
        for (CrowdedCluster.Member member : cluster.members) {
            cluster.world.network.link(member.number, cluster.clientMachine()).distance(300 * MILLI, 0);
        }
        long before = slots();

        Outcome outcome = cluster.await(session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
        cluster.pass(3_000);

        assertThat(outcome).isInstanceOf(Outcome.Reply.class);
        assertThat(slots() - before).isOne();
        assertThat(cluster.members).allMatch(member -> member.term(0) == 0);
    }

    private long slots() {
        return cluster.member(1).host.metrics(0).getAppliedIndex();
    }
}
