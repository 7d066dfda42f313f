package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member is ready only while it is able to serve. */
@Tag("slow")
class ReadinessTest {
    /** Executes one command for each permit. */
    private record Gated(Semaphore permits) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            permits.acquireUninterruptibly();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private static boolean reports(Node node, String code) {
        return node.conditions().stream().anyMatch(condition -> condition.code().equals(code));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anIdleMemberIsReadyOnlyWithAQuorumAndAfterItHasCaughtUp(String protocol) throws Exception {
        int members = protocol.equals("raft") ? 3 : 4;
        Semaphore permits = new Semaphore(5 * (members - 1));
        TestCluster.Builder builder = protocol.equals("raft") ? TestCluster.raft(members) : TestCluster.pbft(members);
        try (TestCluster cluster = builder.set("raft.election-timeout", "200ms")
                .host("g", () -> new Gated(permits))
                .start()) {
            Node last = cluster.node(members);
            eventually("ready without any request", last::ready);
            cluster.stop(members);
            assertThat(reports(last, Condition.CLOSED)).isTrue();
            assertThat(last.status("g").ready()).isFalse();

            for (int i = 0; i < 5; i++) {
                cluster.group("g").submit(Bytes.utf8("x")).join().orThrow();
            }
            eventually("the others have executed all", () -> permits.availablePermits() == 0);
            cluster.start(members);
            Node back = cluster.node(members);
            try {
                eventually("behind", () -> reports(back, Condition.BEHIND) && permits.hasQueuedThreads());
                assertThat(back.status("g").ready()).isFalse();
            } finally {
                permits.release(5);
            }
            eventually("caught up", () -> back.status("g").ready());
            assertThat(permits.availablePermits()).isZero();

            int leader = cluster.leader("g");
            cluster.stop(leader % members + 1);
            cluster.stop((leader + 1) % members + 1);
            eventually(
                    "no quorum",
                    () -> reports(cluster.node(leader), Condition.NO_QUORUM)
                            && !cluster.node(leader).status("g").ready());
        }
    }
}
