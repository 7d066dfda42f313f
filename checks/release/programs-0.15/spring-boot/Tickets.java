package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;

/** Gives each buyer the next ticket number of an event. */
public final class Tickets extends RecordMachine<Tickets.Request> {
    public sealed interface Request {}

    public record Buy(String event) implements Request, Command.Returning<Long> {}

    public record CountSold(String event) implements Request, Query.Returning<Long> {}

    public static final String GROUP = "tickets";
    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public Tickets() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var sold = new StateMap<>(state, "sold", RecordCodec.of(Long.class));
        on.command(Buy.class, (buy, context) -> {
            long number = sold.getOrDefault(buy.event(), 0L) + 1;
            sold.put(buy.event(), number);
            return number;
        });
        on.query(CountSold.class, (count, context) -> sold.getOrDefault(count.event(), 0L));
    }
}
