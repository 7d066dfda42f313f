import io.concordat.api.Node;
import io.concordat.node.TestCluster;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

public final class Sweeper {
    public static void main(String[] args) throws Exception {
        BlockingQueue<Long> fences = new LinkedBlockingQueue<>();
        try (TestCluster cluster = TestCluster.raft(3).services("counter").start()) {
            for (int member : cluster.members()) {
                Node node = cluster.node(member); // or the result of Concordat.node(directory).start()
                node.whileLeading("main", fence -> {
                    fences.add(fence);
                    while (true) {
                        Thread.sleep(1_000); // work; the interrupt ends the loop
                    }
                });
            }
            long first = fences.take();
            cluster.stop(cluster.leader("main"));
            System.out.println(fences.take() > first); // prints true
        }
    }
}
