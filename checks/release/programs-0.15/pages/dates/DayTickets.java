import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;

public class DayTickets extends RecordMachine<DayTickets.Request> {
    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public sealed interface Request {}
    public record Buy(String guest) implements Request, Command.Returning<Ticket> {}
    public record Enter(String guest) implements Request, Command.Returning<Boolean> {}
    public record Show(String guest) implements Request, Query.Returning<Optional<Ticket>> {}

    public record Ticket(Instant createdAt, Instant expiresAt) {}

    public DayTickets() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        StateMap<Ticket> tickets = new StateMap<>(state, "tickets", RecordCodec.of(Ticket.class));
        Timers<String> expiries = on.timers("tickets", Codec.UTF8, (guest, context) -> tickets.remove(guest));
        on.command(Buy.class, (buy, context) -> {
            var tomorrow = context.date().atZone(ZoneOffset.UTC).toLocalDate().plusDays(1);
            var ticket = new Ticket(context.date(), tomorrow.atStartOfDay(ZoneOffset.UTC).toInstant());
            tickets.put(buy.guest(), ticket);
            expiries.at(buy.guest(), ticket.expiresAt(), context);
            return ticket;
        });
        on.command(Enter.class, (enter, context) -> {
            Ticket ticket = tickets.get(enter.guest());
            // The timer may not have run yet.
            return ticket != null && context.date().isBefore(ticket.expiresAt());
        });
        on.query(Show.class, (show, context) -> Optional.ofNullable(tickets.get(show.guest())));
    }
}
