import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DateTimers;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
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

    private StateMap<Ticket> tickets;
    private DateTimers expiries;

    public DayTickets() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        tickets = new StateMap<>(state, "tickets", RecordCodec.of(Ticket.class));
        expiries = new DateTimers(state, "tickets");
        on.command(Buy.class, (buy, context) -> {
            var tomorrow = context.date().atZone(ZoneOffset.UTC).toLocalDate().plusDays(1);
            var ticket = new Ticket(context.date(), tomorrow.atStartOfDay(ZoneOffset.UTC).toInstant());
            tickets.put(buy.guest(), ticket);
            expiries.set(buy.guest(), ticket.expiresAt());
            return ticket;
        });
        on.command(Enter.class, (enter, context) -> {
            Ticket ticket = tickets.get(enter.guest());
            // The timer may not have run yet.
            return ticket != null && context.date().isBefore(ticket.expiresAt());
        });
        on.query(Show.class, (show, context) -> Optional.ofNullable(tickets.get(show.guest())));
    }

    @Override
    public long nextDeadline() {
        return expiries.nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        expiries.expire(due, guest -> tickets.remove(guest));
    }
}
