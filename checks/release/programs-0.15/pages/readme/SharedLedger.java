import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.node.Founding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

public final class SharedLedger {
    public static void main(String[] args) throws Exception {
        List<String> lines = List.of(
                Founding.prepare(Path.of("banks/a"), "a=127.0.0.1:7500"),
                Founding.prepare(Path.of("banks/b"), "b=127.0.0.1:7510"),
                Founding.prepare(Path.of("banks/c"), "c=127.0.0.1:7520"),
                Founding.prepare(Path.of("banks/d"), "d=127.0.0.1:7530"));
        String admin = Founding.prepareAdministrator(Path.of("banks/admin"));
        var founding = new Founding("pbft", lines, admin, Map.of("groups", "ledger"));
        founding.found(Path.of("banks/admin"));

        List<Node> nodes = new ArrayList<>();
        for (String name : List.of("a", "b", "c", "d")) {
            founding.found(Path.of("banks", name));
            Node node = Concordat.node(Path.of("banks", name)).host("ledger", Ledger::new).start();
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            nodes.add(node);
        }
        long balance = nodes.get(0).group("ledger", Ledger.CODEC).call(new Ledger.Add("bob", 7)).get();
        System.out.println("bob has " + balance); // prints bob has 7
        nodes.forEach(Node::close);
    }
}
