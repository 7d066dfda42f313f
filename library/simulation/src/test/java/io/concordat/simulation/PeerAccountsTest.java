package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.simulation.CrowdedCluster.Member;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The accounts of correct members, in whole clusters. */
@Tag("slow")
class PeerAccountsTest {
    @Test
    void aHandoverWithOpenProposalsLeavesNothingInTheAccounts() {
        ScriptedChanges script = ScriptedChanges.withGroups(ScriptedChanges.plan("pbft"), 1);
        int primary = script.leader().number;
        SimulatedNode backup = script.cluster.node(primary % 4 + 1);
        ReplicaHost host = backup.host().orElseThrow();
        // It gets the proposals, but too few votes.
        script.isolate(backup, true);
        script.cluster.network.link(primary, backup.number).faults().cut = false;
        script.pass(500);
        assertThat(host.bytesHeldFor(primary)).isPositive();

        script.renew();
        script.pass(500);
        script.isolate(backup, false);

        script.until("it is in the next epoch", () -> backup.runsIn(1));
        script.until("the account is empty", () -> host.bytesHeldFor(primary) == 0);
    }

    @Test
    void aMemberCatchesUpInMoreGroupsThanAreReadAtOnce() {
        assertThat(millisToCatchUp("pbft", 40)).isLessThan(5_000);
    }

    /** Idle PBFT groups catch up in turns, 24 at a time. */
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"raft, 10000", "pbft, 90000"})
    void aMemberCatchesUpInAThousandGroups(String protocol, long millis) {
        assertThat(millisToCatchUp(protocol, 1_000)).isLessThan(millis);
    }

    private static long millisToCatchUp(String protocol, int groups) {
        CrowdedCluster cluster = new CrowdedCluster(
                protocol, groups, Map.of("snapshot.every-commands", "1", "snapshot.trailing-log", "0B"));
        cluster.millisUntilReady();
        Member away = cluster.member(3);
        away.crash();
        IntStream.range(0, groups)
                .mapToObj(group -> cluster.submit(group, ""))
                .toList()
                .forEach(cluster::await);

        away.start();
        return cluster.millisUntil("it catches up", () -> IntStream.range(0, groups)
                .allMatch(group -> applied(away, group) >= applied(cluster.member(1), group)));
    }

    private static long applied(Member member, int group) {
        return member.host.metrics(group).getAppliedIndex();
    }
}
