package io.concordat.net.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.internal.FaultModel;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MeshTest {
    private static Set<Integer> upTo(int voters) {
        return IntStream.rangeClosed(1, voters).boxed().collect(Collectors.toSet());
    }

    /** Each pair of nodes has one bit in {@code links}. */
    private static Set<Integer> linked(int node, int voters, int links) {
        return upTo(voters).stream()
                .filter(other -> {
                    int high = Math.max(node, other);
                    return other != node
                            && (links >> ((high - 1) * (high - 2) / 2 + Math.min(node, other) - 1) & 1) == 1;
                })
                .collect(Collectors.toSet());
    }

    private static Mesh seenBy(int node, int voters, FaultModel model, int links) {
        Map<Integer, Set<Integer>> reports = new HashMap<>();
        linked(node, voters, links).forEach(peer -> reports.put(peer, linked(peer, voters, links)));
        return new Mesh(node, upTo(voters), model, reports);
    }

    @Test
    void whileAllFollowersOfALeaderAreReadyTheQuorumOutlastsAnyOneVoter() {
        for (int voters = 3; voters <= 5; voters++) {
            int all = voters;
            for (int bits = 0; bits < 1 << (voters * (voters - 1) / 2); bits++) {
                int links = bits;
                boolean hasLeader = upTo(all).stream()
                        .anyMatch(node -> linked(node, all, links).size() == all - 1);
                if (hasLeader
                        && upTo(all).stream().allMatch(node -> seenBy(node, all, FaultModel.CRASH, links)
                                .missing()
                                .isEmpty())) {
                    // With itself, and without the peer that stops.
                    assertThat(upTo(all))
                            .as("links %s", Integer.toBinaryString(links))
                            .allMatch(node -> linked(node, all, links).size() >= FaultModel.CRASH.quorum(all));
                }
            }
        }
    }

    @Test
    void aVoterThatIsDownOrNotNeededIsNotMissing() {
        assertThat(new Mesh(1, upTo(3), FaultModel.CRASH, Map.of(3, Set.of(1))).missing())
                .isEmpty();
        assertThat(new Mesh(1, upTo(5), FaultModel.CRASH, Map.of(3, upTo(5), 4, upTo(5), 5, upTo(5))).missing())
                .isEmpty();
    }

    @Test
    void oneByzantineMemberCannotMakeAnotherUnready() {
        assertThat(new Mesh(1, upTo(4), FaultModel.BYZANTINE, Map.of(3, upTo(4), 4, Set.of(1, 3), 9, upTo(4)))
                        .missing())
                .isEmpty();
        assertThat(new Mesh(1, upTo(4), FaultModel.BYZANTINE, Map.of(3, upTo(4), 4, upTo(4))).missing())
                .containsExactly(2);
    }
}
