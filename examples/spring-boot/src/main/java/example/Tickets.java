package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;

/** Gives each buyer the next ticket number of an event. */
public final class Tickets extends TypedStateMachine<Tickets.Request, Long> {
    public sealed interface Request {}

    public record Buy(String event) implements Request {}

    public record CountSold(String event) implements Request {}

    public static final String GROUP = "tickets";
    public static final Codec.Pair<Request, Long> CODEC = RecordCodec.pair(Request.class, Long.class);

    @SuppressWarnings("NullAway.Init") // open comes before every other call
    private StateMap<Long> sold;

    public Tickets() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        sold = new StateMap<>(state, "sold", RecordCodec.of(Long.class));
    }

    @Override
    protected Long execute(Request request, Command context) {
        Buy buy = (Buy) request; // any other command fails, and changes nothing
        long number = sold.getOrDefault(buy.event(), 0L) + 1;
        sold.put(buy.event(), number);
        return number;
    }

    @Override
    protected Long answer(Request request, Query context) {
        return sold.getOrDefault(((CountSold) request).event(), 0L);
    }
}
