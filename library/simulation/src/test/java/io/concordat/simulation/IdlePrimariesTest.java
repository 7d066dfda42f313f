package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** PBFT groups whose only work is a leader's task. */
@Tag("slow")
class IdlePrimariesTest {
    private final Set<Integer> working = new TreeSet<>();

    private void claimAll(CrowdedCluster cluster, int... nodes) {
        for (int node : nodes) {
            IntStream.range(0, cluster.groups).forEach(group -> claim(cluster.member(node), group));
        }
    }

    private void claim(CrowdedCluster.Member member, int group) {
        member.host.claimLeadership(group, fence -> working.add(group), () -> {
            working.remove(group);
            claim(member, group);
        });
    }

    @Test
    void healthyGroupsSleepAndASilentPrimaryIsReplacedWithoutARequest() {
        sleepAndFailOver(32);
    }

    @Test
    @Tag("nightly")
    void hundredsOfGroupsDoTheSameInTurns() {
        sleepAndFailOver(300);
    }

    private void sleepAndFailOver(int groups) {
        CrowdedCluster cluster = new CrowdedCluster("pbft", groups, Map.of());
        claimAll(cluster, 2, 3, 4);
        cluster.millisUntilReady();
        cluster.pass(10_000);

        // Asleep, each member sends a beat and a fingerprint in 30 s. Awake, it sends in every second.
        int[] secondsAwake = new int[groups];
        for (int second = 0; second < 60; second++) {
            cluster.groupsThatSend(1_000).forEach(group -> secondsAwake[group]++);
        }
        for (int group = 1; group < groups; group++) {
            assertThat(secondsAwake[group]).isLessThanOrEqualTo(4 * cluster.members.size());
            assertThat(cluster.member(2).term(group)).isZero();
        }
        Set<Integer> healthy = Set.copyOf(working);
        assertThat(healthy).hasSize(groups * 3 / 4);

        cutOffFirstMember(cluster, true);

        long millis = cluster.millisUntil("each group has its task", () -> working.size() == groups);
        assertThat(millis).isLessThan(10_000 + 100L * groups);
        assertThat(healthy).allMatch(group -> cluster.member(2).term(group) == 0);
        cluster.pass(5_000);
        Set<Integer> awake = new TreeSet<>(healthy);
        for (int second = 0; second < 8; second++) {
            Set<Integer> sending = new TreeSet<>();
            cluster.world.network.observe((from, to, frame) -> sending.add(from == 1 ? 0 : frame.group()));
            cluster.pass(1_000);
            awake.retainAll(sending);
        }
        assertThat(awake).as("awake for the silent member").isEmpty();

        cutOffFirstMember(cluster, false);
        cluster.millisUntil("it has followed the new views", () -> IntStream.range(0, groups)
                .allMatch(group ->
                        cluster.member(1).term(group) == cluster.member(2).term(group)));
    }

    /** Its connections stay open, as those of a frozen process do. */
    private static void cutOffFirstMember(CrowdedCluster cluster, boolean cut) {
        for (int other = 2; other <= 4; other++) {
            cluster.world.network.link(1, other).faults().cut = cut;
            cluster.world.network.link(other, 1).faults().cut = cut;
        }
    }

    @Test
    void membersThatStartWithoutTheirPrimaryReplaceIt() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", 9, Map.of());
        cluster.millisUntilReady();
        cluster.members.forEach(CrowdedCluster.Member::crash);
        cluster.pass(1_000);

        cluster.members.subList(1, 4).forEach(CrowdedCluster.Member::start);
        claimAll(cluster, 2, 3, 4);

        assertThat(cluster.millisUntil("each group has its task", () -> working.size() == 9))
                .isLessThan(15_000);
    }

    @Test
    void theTaskOfARemovedPrimaryEndsWhenItLearnsOfItsRemoval() {
        ScriptedChanges script = ScriptedChanges.withGroups(ScriptedChanges.plan("pbft", 5, Map.of()), 1);
        script.pass(1_000);
        SimulatedNode primary = script.leader();
        ReplicaHost host = primary.host().orElseThrow();
        host.claimLeadership(0, fence -> working.add(0), working::clear);
        script.until("the task runs", () -> !working.isEmpty());

        CompletableFuture<?> unused =
                script.administrator.change(next -> next.withoutMember(primary.number), ScriptedChanges.TIMEOUT);
        script.until("it has learned of its removal", () -> host.conditions().stream()
                .anyMatch(each -> each.code().equals(Condition.REMOVED)));

        assertThat(working).isEmpty();
    }
}
