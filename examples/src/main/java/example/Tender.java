package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Four companies bid for lots until a closing date. The lowest bid wins, and each company gets a notice. No company
 * supplies a date, so none can backdate its bid. See docs/use/dates.md.
 */
public final class Tender extends RecordMachine<Tender.Request> {
    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    public static final List<String> COMPANIES = List.of("a", "b", "c", "d");

    public sealed interface Request {}

    public record Open(String lot, Instant closesAt) implements Request, Command.Returning<Reply> {}

    public record Bid(String lot, long price) implements Request, Command.Returning<Reply> {}

    public record Notices(String company) implements Request, Query.Returning<SortedMap<Long, String>> {}

    public sealed interface Reply {}

    public record Accepted(Instant at) implements Reply {}

    public record Late() implements Reply {}

    public record Declined(String reason) implements Reply {}

    public record Best(String company, long price) {}

    public record Lot(Instant closesAt, Optional<Best> best, boolean awarded) {}

    private StateMap<Lot> lots;
    private Timers<String> closings;
    private PartyOutboxes<String> notices;

    public Tender() {
        super(CODEC);
    }

    /** A company calls through the program of its member. */
    private static @Nullable String companyOf(Command context) {
        String company = context.clientName().orElse("").replaceFirst("^member-", "");
        return COMPANIES.contains(company) ? company : null;
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        lots = new StateMap<>(state, "lots", RecordCodec.of(Lot.class));
        closings = on.timers("closings", Codec.UTF8, this::award);
        notices = new PartyOutboxes<>(state, "notices", Codec.UTF8, Tender::companyOf);
        on.command(Open.class, this::announce);
        on.command(Bid.class, this::bid);
        on.query(Notices.class, (query, context) -> notices.unsent(query.company()));
    }

    private Reply announce(Open open, Command context) {
        if (companyOf(context) == null || lots.get(open.lot()) != null) {
            return new Declined("only a company can open a lot, and only a new one");
        }
        lots.put(open.lot(), new Lot(open.closesAt(), Optional.empty(), false));
        closings.at(open.lot(), open.closesAt(), context);
        return new Accepted(context.date());
    }

    private Reply bid(Bid bid, Command context) {
        String company = companyOf(context);
        Lot lot = lots.get(bid.lot());
        if (company == null || lot == null) {
            return new Declined("only a company can bid, and only for a lot that was opened");
        }
        // After an outage, a bid can come before the timer. After the timer, the date can step back.
        if (lot.awarded() || !context.date().isBefore(lot.closesAt())) {
            return new Late();
        }
        if (lot.best().map(best -> bid.price() < best.price()).orElse(true)) {
            lots.put(bid.lot(), new Lot(lot.closesAt(), Optional.of(new Best(company, bid.price())), false));
        }
        return new Accepted(context.date());
    }

    private void award(String name, Expiry due) {
        Lot lot = Objects.requireNonNull(lots.get(name));
        lots.put(name, new Lot(lot.closesAt(), lot.best(), true));
        String notice = name + " goes to " + lot.best().map(Best::company).orElse("nobody");
        COMPANIES.forEach(company -> notices.add(company, notice, due));
    }
}
