import io.concordat.Concordat;
import io.concordat.api.Node;
import java.nio.file.Path;

public final class Savings {
    public static void main(String[] args) throws Exception {
        for (int start = 0; start < 2; start++) {
            try (Node node = Concordat.node(Path.of("savings"))
                    .raft("one=127.0.0.1:7400")
                    .host("ledger", Ledger::new)
                    .onFailure(reason -> System.exit(1))
                    .start()) {
                Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
                System.out.println("saved: " + node.group("ledger", Ledger.CODEC).call(new Ledger.Add("ann", 5)).get());
            }
        } // prints saved: 10
    }
}
