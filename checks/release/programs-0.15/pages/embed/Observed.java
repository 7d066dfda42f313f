import io.concordat.node.NodeMetrics;
import io.concordat.node.TestCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

public final class Observed {
    public static void main(String[] args) throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (TestCluster cluster = TestCluster.raft(1).services("counter").start()) {
            cluster.leader("main");
            new NodeMetrics(cluster.node(1)).bindTo(registry); // or the result of Concordat.node(directory).start()
            System.out.println(registry.get("concordat.leader").tag("group", "main").gauge().value()); // prints 1.0
        }
    }
}
