package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;

/** Accounts with balances. */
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
}
