package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;

/** Accounts with balances. */
public final class Ledger extends TypedStateMachine<Ledger.Request, Long> {
    public sealed interface Request {}

    public record Add(String account, long amount) implements Request {}

    public record Balance(String account) implements Request {}

    public static final Codec.Pair<Request, Long> CODEC = RecordCodec.pair(Request.class, Long.class);
    private StateMap<Long> balances;

    public Ledger() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
    }

    @Override
    protected Long answer(Request request, Query context) {
        return balances.getOrDefault(((Balance) request).account(), 0L);
    }

    @Override
    protected Long execute(Request request, Command context) {
        Add add = (Add) request; // any other command fails, and changes nothing
        long balance = balances.getOrDefault(add.account(), 0L) + add.amount();
        balances.put(add.account(), balance);
        return balance;
    }
}
