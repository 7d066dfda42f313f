import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.nio.file.Path;

public final class Ledger extends RecordMachine<Ledger.Request> {
    public sealed interface Request {}

    public record Add(String account, long amount) implements Request, Command.Returning<Long> {}

    public record Balance(String account) implements Request, Query.Returning<Long> {}

    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public Ledger() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        on.command(Add.class, (add, context) -> {
            long balance = balances.getOrDefault(add.account(), 0L) + add.amount();
            balances.put(add.account(), balance);
            return balance;
        });
        on.query(Balance.class, (query, context) -> balances.getOrDefault(query.account(), 0L));
    }

    // Usually each member runs on a machine of its own.
    public static void main(String[] args) throws Exception {
        try (Node a = member("a");
                Node b = member("b");
                Node c = member("c")) {
            var ledger = a.group("ledger", CODEC);
            long balance = ledger.call(new Add("alice", 5)).get();
            System.out.println("alice has " + balance); // prints alice has 5
        }
    }

    private static Node member(String name) throws Exception {
        Node node = Concordat.node(Path.of("ledger", name))
                .peers("a=127.0.0.1:7500,b=127.0.0.1:7510,c=127.0.0.1:7520")
                .self(name)
                .secret(Path.of("secret"))
                .host("ledger", Ledger::new)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // for SIGTERM
        return node;
    }
}
