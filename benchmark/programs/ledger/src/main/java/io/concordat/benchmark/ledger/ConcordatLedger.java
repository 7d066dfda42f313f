package io.concordat.benchmark.ledger;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.benchmark.load.EmbeddedLedger;
import io.concordat.benchmark.load.LedgerLoad;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;

/**
 * A program that embeds a member of Concordat. Arguments: its directory, and unless {@code concordat init} has written
 * that, its name, the peers and the file with their secret.
 */
public final class ConcordatLedger implements EmbeddedLedger {
    private static final String GROUP = "ledger";

    private final Node node;
    private final TypedGroup<Ledger.Request, Long> ledger;

    private ConcordatLedger(Node node) {
        this.node = node;
        this.ledger = new TypedGroup<>(node.group(GROUP), Ledger.CODEC);
    }

    public static void main(String[] arguments) {
        LedgerLoad.serve(() -> {
            NodeBuilder member = Concordat.node(Path.of(arguments[0]));
            if (arguments.length > 1) {
                member = member.self(arguments[1]).peers(arguments[2]).secret(Path.of(arguments[3]));
            }
            return new ConcordatLedger(member.host(GROUP, Ledger::new).start());
        });
    }

    @Override
    public Future<Long> add(String account, long amount) {
        return ledger.submit(new Ledger.Add(account, amount));
    }

    @Override
    public Future<Long> balance(String account) {
        return ledger.query(new Ledger.Balance(account));
    }

    /** Release 0.4 lacks these methods. It still runs this class, because the JVM links a call when it is made. */
    @Override
    public Future<Long> localBalance(String account) {
        return ledger.queryStale(new Ledger.Balance(account), ledger.position());
    }

    @Override
    public boolean leads() {
        return List.of("leader", "primary").contains(node.status(GROUP).role());
    }
}
