package io.concordat.node.internal.member;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.node.Tally;
import io.concordat.node.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ResignationTest {
    @Test
    void aLeaderThatClientsCannotReachHandsOverAlsoWhenItIsElectedLater() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("g", Tally::new).start()) {
            int leader = cluster.leader("g");
            Node moved = cluster.node(leader % 3 + 1);
            long before = moved.status("g").term();

            Resignation resignation = new Resignation(moved, moved.configuration());
            try (resignation) {
                cluster.node(leader).transferLeadership("g", moved.id()).join();
                eventually("it was elected, and another member leads after it", () -> {
                    GroupStatus now = moved.status("g");
                    return now.term() >= before + 2 && now.leader() != 0 && now.leader() != moved.id();
                });
            }
        }
    }

    @Test
    void theStatusAfterATransferNamesALeader() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("g", Tally::new).start()) {
            int leader = cluster.leader("g");
            for (int i = 0; i < 5; i++) {
                leader = cluster.node(leader)
                        .transferLeadership("g", leader % 3 + 1)
                        .join()
                        .leader();
                assertThat(leader).isNotZero();
            }
        }
    }
}
