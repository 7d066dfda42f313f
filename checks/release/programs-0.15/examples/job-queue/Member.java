package jobs;

import io.concordat.Concordat;
import io.concordat.api.Node;
import java.nio.file.Path;

public final class Member {
    public static void main(String[] args) throws Exception {
        try (Node node = Concordat.node(Path.of(args[0]))
                .host("jobs", JobQueue::new)
                .host("jobs", () -> new JobQueueV2("2"))
                .host("jobs", () -> new JobQueueV2("2.1"))
                .onFailure(reason -> System.exit(1)) // so that a supervisor restarts it
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
            System.out.println("member " + node.id() + " has started");
            while (!node.ready()) {
                Thread.sleep(100);
            }
            System.out.println("member " + node.id() + " is ready");
            Thread.currentThread().join(); // until the process is ended
        }
    }
}
