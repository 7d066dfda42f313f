import io.concordat.Concordat;
import io.concordat.api.Node;
import java.nio.file.Path;

public class LargeLedger {
    public static void main(String[] args) throws Exception {
        try (Node node = Concordat.node(Path.of("bank"))
                .raft("one=127.0.0.1:7400")
                .host("ledger", Concordat.onDisk(Ledger::new))
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
            long balance = node.group("ledger", Ledger.CODEC).call(new Ledger.Add("alice", 5)).get();
            System.out.println("on disk: " + balance); // prints on disk: 5
        }
    }
}
