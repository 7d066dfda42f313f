package io.concordat.benchmark.ledger;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;

/** The ledger of the project's README, with the same bytes, but without declared replies. */
public final class Ledger extends TypedStateMachine<Ledger.Request, Long> {
    public sealed interface Request {
        String account();
    }

    public record Add(String account, long amount) implements Request {}

    public record Balance(String account) implements Request {}

    public static final Codec.Pair<Request, Long> CODEC = RecordCodec.pair(Request.class, Long.class);

    @SuppressWarnings("NullAway.Init") // open is called before any request
    private StateMap<Long> balances;

    public Ledger() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
    }

    @Override
    protected Long execute(Request request, Command context) {
        long amount = request instanceof Add add ? add.amount() : 0;
        long balance = balances.getOrDefault(request.account(), 0L) + amount;
        balances.put(request.account(), balance);
        return balance;
    }

    @Override
    protected Long answer(Request request, Query context) {
        return balances.getOrDefault(request.account(), 0L);
    }
}
