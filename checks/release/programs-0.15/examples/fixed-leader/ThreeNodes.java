package fixedleader;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.node.ClusterInit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** {@code ThreeNodes DIR PORT} runs the protocol over real disks and TLS. Each run counts one further. */
public final class ThreeNodes {
    private ThreeNodes() {}

    public static void main(String[] args) throws Exception {
        Path cluster = Path.of(args[0]);
        if (Files.notExists(cluster)) {
            int port = Integer.parseInt(args[1]);
            Map<String, String> settings = Map.of("groups", "count", "client.timeout", "60s");
            new ClusterInit(cluster, "fixed-leader", 3, List.of("127.0.0.1"), port, settings, false).write();
        }
        try (Node leader = start(cluster, 1);
                Node second = start(cluster, 2);
                Node third = start(cluster, 3)) {
            second.group("count").submit(Bytes.utf8("add")).get().orThrow();
            Bytes count = third.group("count").query(Bytes.utf8("get")).get().orThrow();
            System.out.println("node " + leader.id() + " leads, and the count is " + count.toUtf8());
        }
    }

    private static Node start(Path cluster, int node) throws StartRefused {
        Node started = Concordat.node(cluster.resolve("node-" + node)).host("count", Count::new).start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::close)); // for SIGTERM
        return started;
    }
}
