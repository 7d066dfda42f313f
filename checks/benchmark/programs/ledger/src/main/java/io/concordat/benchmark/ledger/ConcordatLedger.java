package io.concordat.benchmark.ledger;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.benchmark.load.EmbeddedLedger;
import io.concordat.benchmark.load.LedgerLoad;
import io.concordat.benchmark.load.LoadProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A program that embeds a member of Concordat. Arguments: its directory, and unless {@code concordat init} has written
 * that, its name, the peers, the file with their secret, and any settings as KEY=VALUE.
 */
public final class ConcordatLedger implements EmbeddedLedger {
    static final String GROUP = "ledger";

    private final Node node;
    private final TypedGroup<Ledger.Request, Long> ledger;

    private ConcordatLedger(Node node) {
        this.node = node;
        this.ledger = new TypedGroup<>(node.group(GROUP), Ledger.CODEC);
    }

    public static void main(String[] arguments) {
        LedgerLoad.serve(() -> new ConcordatLedger(start(arguments, Ledger::new)));
    }

    static Node start(String[] arguments, Supplier<StateMachine> machine) throws Exception {
        NodeBuilder member = Concordat.node(Path.of(arguments[0]));
        if (arguments.length > 1) {
            member = member.self(arguments[1]).peers(arguments[2]).secret(Path.of(arguments[3]));
        }
        for (int i = 4; i < arguments.length; i++) {
            String[] setting = arguments[i].split("=", 2);
            member = member.set(setting[0], setting[1]);
        }
        Node node = member.host(GROUP, machine).start();
        // While other systems start too, forming the cluster may take longer than this call waits.
        var unused = LoadProcess.patiently(() -> node.group(GROUP), System.nanoTime());
        return node;
    }

    @Override
    public CompletableFuture<Long> add(String account, long amount) {
        return ledger.submit(new Ledger.Add(account, amount));
    }

    @Override
    public CompletableFuture<Long> balance(String account) {
        return ledger.query(new Ledger.Balance(account));
    }

    @Override
    public CompletableFuture<Long> localBalance(String account) {
        return ledger.queryStale(new Ledger.Balance(account), ledger.position());
    }

    @Override
    public boolean leads() {
        return leads(node);
    }

    static boolean leads(Node node) {
        return List.of("leader", "primary").contains(node.status(GROUP).role());
    }
}
