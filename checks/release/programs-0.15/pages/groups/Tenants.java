import io.concordat.node.TestCluster;
import java.util.List;

public final class Tenants {
    public static void main(String[] args) {
        try (TestCluster cluster = TestCluster.raft(3).hostType("tenant", name -> new Ledger()).start()) {
            cluster.createGroups("tenant", List.of("acme", "globex"));
            cluster.group("acme", Ledger.CODEC).call(new Ledger.Add("ann", 5)).join();

            cluster.removeGroups(List.of("acme"));
            cluster.createGroups("tenant", List.of("acme"));
            long balance = cluster.group("acme", Ledger.CODEC).call(new Ledger.Balance("ann")).join();
            System.out.println("ann has " + balance); // prints ann has 0
        }
    }
}
