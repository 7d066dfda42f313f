package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import io.concordat.records.Since;

/**
 * Version 2 of a ledger whose version 1 kept its balances in the heap. Its commands move them to a store. To move a
 * whole state, use {@code Concordat.onDisk} instead, which needs no change of the machine.
 */
public final class MovingLedger extends RecordMachine<MovingLedger.Request> {
    public sealed interface Request {}

    /** Replies with the balance. */
    public record Add(String account, long amount) implements Request, Command.Returning<Long> {}

    public record Balance(String account) implements Request, Query.Returning<Long> {}

    /** Moves some accounts, and replies how many are left. Submit it until that is 0. */
    @Since("2")
    public record Move() implements Request, Command.Returning<Long> {}

    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    /** Other commands wait while these are moved. */
    private static final int ACCOUNTS_PER_MOVE = 1_000;

    private final KeyedStore store;
    private StateMap<Long> inHeap;
    private StateMap<Long> balances;

    @SuppressWarnings("NullAway.Init") // open() is called first
    public MovingLedger(KeyedStore store) {
        super(CODEC);
        this.store = store;
    }

    @Override
    public String version() {
        return "2";
    }

    @Override
    public DurableStore durableStore() {
        return store;
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        inHeap = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        balances = new StateMap<>(store.state(), "balances", RecordCodec.of(Long.class));
        on.command(Move.class, (move, context) -> {
            inHeap.forEach(KeyRange.all().limit(ACCOUNTS_PER_MOVE), this::put);
            return inHeap.count(KeyRange.all());
        });
        on.command(Add.class, (add, context) -> {
            put(add.account(), Math.addExact(balance(add.account()), add.amount()));
            return balance(add.account());
        });
        on.query(Balance.class, (query, context) -> balance(query.account()));
    }

    private long balance(String account) {
        Long unmoved = inHeap.get(account);
        return unmoved == null ? balances.getOrDefault(account, 0L) : unmoved;
    }

    /** An account is in only one place, so a move never overwrites a newer balance. */
    private void put(String account, long balance) {
        balances.put(account, balance);
        inHeap.remove(account);
    }
}
