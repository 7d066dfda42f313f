package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.LeaderPriorities;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeaderPlacementTest {
    private static List<Integer> leaders(CrowdedCluster cluster, int asked) {
        return IntStream.range(0, cluster.groups)
                .mapToObj(group -> cluster.member(asked).host.status(group).leader())
                .toList();
    }

    private static List<Integer> shares(CrowdedCluster cluster, int asked) {
        List<Integer> leaders = leaders(cluster, asked);
        return cluster.members.stream()
                .map(member -> Collections.frequency(leaders, member.number))
                .toList();
    }

    private static long terms(CrowdedCluster cluster) {
        return IntStream.range(0, cluster.groups)
                .mapToLong(cluster.member(2)::term)
                .sum();
    }

    private static void awaitShares(CrowdedCluster cluster, Integer... shares) {
        cluster.millisUntil(
                "the shares are " + List.of(shares), () -> shares(cluster, 2).equals(List.of(shares)));
    }

    @Test
    void sleepingRaftGroupsSpreadWithoutStayingAwake() {
        CrowdedCluster cluster = new CrowdedCluster("raft", 18, Map.of());
        awaitShares(cluster, 6, 6, 6);

        cluster.member(1).crash();
        awaitShares(cluster, 0, 9, 9);
        // The elections may give these shares by chance, before the leaders have moved to their places.
        cluster.pass(30_000);
        assertThat(shares(cluster, 2)).containsExactly(0, 9, 9);
        assertThat(cluster.groupsAwake()).as("only main, while node 1 is away").isLessThanOrEqualTo(1);

        long terms = terms(cluster);
        cluster.member(1).start();
        cluster.pass(9_000);
        assertThat(terms(cluster)).as("node 1 has yet to prove itself").isEqualTo(terms);
        assertThat(cluster.groupsAwake()).isLessThanOrEqualTo(1);
        awaitShares(cluster, 6, 6, 6);
        cluster.pass(31_000);
        assertThat(terms(cluster)).as("one election for each move").isEqualTo(terms + 6);
    }

    @Test
    void theMemberWithTheHighestPriorityLeadsAndGetsBackWhatAnOperatorTransfers() {
        CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(LeaderPriorities.KEY, "3=10,2=5"));
        awaitShares(cluster, 0, 0, 1);

        assertThat(cluster.transfer(3, 0, 1)).isEqualTo(1);
        assertThat(cluster.millisUntil("it returns", () -> leaders(cluster, 2).contains(3)))
                .isBetween(10_000L, 40_000L);
    }

    @Test
    void aLeaderThatStopsHandsOverToTheNextInTheOrder() {
        for (int second : List.of(1, 2)) {
            CrowdedCluster cluster = new CrowdedCluster(
                    "raft",
                    1,
                    Map.of(LeaderPriorities.KEY, "3=10," + second + "=5", LeaderPriorities.MOVE_AFTER, "1s"));
            awaitShares(cluster, 0, 0, 1);
            cluster.pass(6_000);
            assertThat(cluster.transfer(3, 0, 0)).isEqualTo(second);
        }
    }

    @Test
    void leadersStayAmongEqualsWithFewGroupsBeforeTheUpgradeAndWhenMovesAreOff() {
        CrowdedCluster.Hosting old = new CrowdedCluster.Hosting() {
            @Override
            public int revision() {
                return 4;
            }
        };
        for (CrowdedCluster cluster : List.of(
                new CrowdedCluster("raft", 2, Map.of(LeaderPriorities.MOVE_AFTER, "1s")),
                new CrowdedCluster("raft", 3, Map.of(LeaderPriorities.MOVE_AFTER, "1s"), old),
                new CrowdedCluster("raft", 3, Map.of(LeaderPriorities.MOVE_AFTER, "0s")))) {
            cluster.millisUntilReady();
            cluster.transfer(leaders(cluster, 2).get(0), 0, 3);
            cluster.pass(12_000);
            assertThat(leaders(cluster, 2).get(0)).isEqualTo(3);
        }
    }

    @Test
    void aPbftMemberIsThePrimaryOfItsShareAloneAndDoesNotGetItBack() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", 12, Map.of(LeaderPriorities.MOVE_AFTER, "1s"));
        cluster.millisUntilReady();
        assertThat(shares(cluster, 2)).containsExactly(3, 3, 3, 3);

        cluster.member(1).crash();
        awaitShares(cluster, 0, 4, 4, 4);
        assertThat(terms(cluster)).as("the other groups keep their views").isEqualTo(3);

        cluster.member(1).start();
        cluster.pass(10_000);
        assertThat(shares(cluster, 1)).containsExactly(0, 4, 4, 4);
    }

    @Test
    void pbftViewsFollowThePriorities() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", 1, Map.of(LeaderPriorities.KEY, "4=10,3=5"));
        cluster.await(cluster.submit(0, "")).orThrow();
        assertThat(leaders(cluster, 2)).containsExactly(4);

        cluster.member(4).crash();
        cluster.await(cluster.submit(0, "")).orThrow();
        assertThat(leaders(cluster, 2)).containsExactly(3);
    }
}
