import io.concordat.bytes.Bytes;
import io.concordat.node.TestCluster;
import io.concordat.services.ServiceLink;
import io.concordat.services.Services;
import java.util.Map;
import java.util.TreeMap;

public final class Game {
    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.raft(1)
                .host("main", () -> new Services(new TreeMap<>(Map.of("high-score", new HighScore()))))
                .start()) {
            // With a real cluster, pass client.group("main").
            ServiceLink scores = ServiceLink.of(cluster.group("main")).service("high-score");
            scores.submit(Bytes.utf8("70")).get().orThrow();
            scores.submit(Bytes.utf8("40")).get().orThrow();
            Bytes best = scores.query(Bytes.EMPTY).get().orThrow();
            System.out.println("high score: " + best.toUtf8()); // prints high score: 70
        }
    }
}
