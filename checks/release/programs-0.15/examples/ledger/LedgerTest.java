package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.concordat.Concordat;
import io.concordat.api.TypedGroup;
import io.concordat.node.TestCluster;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Workload;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LedgerTest {
    @Test
    void aBalanceSurvivesTheLeader() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3)
                .host("ledger", Concordat.onDisk(Ledger::new))
                .start()) {
            cluster.group("ledger", Ledger.CODEC)
                    .call(new Ledger.Add("alice", 5))
                    .get();
            cluster.stop(cluster.leader("ledger"));
            TypedGroup<Ledger.Request, Object> ledger = cluster.group("ledger", Ledger.CODEC);
            assertEquals(5, ledger.call(new Ledger.Balance("alice")).get());
        }
    }

    @Test
    void everyReplyIsRightUnderSimulatedFaults() {
        Workload workload = Workload.typed(
                Concordat.onDisk(Ledger::new),
                Ledger.CODEC,
                random -> new Ledger.Add("account " + random.below(3), random.below(100)),
                random -> new Ledger.Balance("account " + random.below(3)),
                () -> {
                    Map<String, Long> balances = new HashMap<>();
                    return (request, reply) -> {
                        Ledger.Add add = (Ledger.Add) request;
                        assertEquals(balances.merge(add.account(), add.amount(), Long::sum), reply);
                    };
                });
        Simulation.of(new RaftFactory()).workload(workload).seeds(1, 3).run().orThrow();
    }
}
