package example;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import java.nio.file.Path;
import java.util.Scanner;

/**
 * One member of a replicated ledger: a request on each line, {@code add alice 5}, {@code get alice} or {@code leader}.
 */
public final class LedgerMember {
    private LedgerMember() {}

    /** {@code args[0]}: a directory {@code node-I} that {@code concordat init DIR --group ledger} has written. */
    public static void main(String[] args) throws Exception {
        try (Node node = Concordat.node(Path.of(args[0]))
                .host("ledger", Concordat.onDisk(Ledger::new)) // or Ledger::new, to stay in the heap
                .set("client.timeout", "30s") // commands wait until a quorum runs
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
            System.out.println("ready " + node.id());
            TypedGroup<Ledger.Request, Object> ledger = node.group("ledger", Ledger.CODEC);
            for (Scanner requests = new Scanner(System.in); requests.hasNextLine(); ) {
                String[] words = requests.nextLine().split(" ");
                long answer =
                        switch (words[0]) {
                            case "add" ->
                                ledger.call(new Ledger.Add(words[1], Long.parseLong(words[2])))
                                        .get();
                            case "get" ->
                                ledger.call(new Ledger.Balance(words[1])).get();
                            default -> node.status("ledger").leader();
                        };
                System.out.println(answer);
            }
        }
    }
}
