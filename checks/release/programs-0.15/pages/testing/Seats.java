import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;

public class Seats extends RecordMachine<Seats.Request> {
    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public sealed interface Request {}

    /** Replies with the guest who has the seat now. */
    public record Reserve(String seat, String guest) implements Request, Command.Returning<String> {}

    public record Guest(String seat) implements Request, Query.Returning<String> {}

    public Seats() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        StateMap<String> guests = new StateMap<>(state, "guests", Codec.UTF8);
        on.command(Reserve.class, (reserve, context) -> {
            String guest = guests.getOrDefault(reserve.seat(), reserve.guest());
            guests.put(reserve.seat(), guest);
            return guest;
        });
        on.query(Guest.class, (query, context) -> guests.getOrDefault(query.seat(), "nobody"));
    }
}
