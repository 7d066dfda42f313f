package io.concordat.stored;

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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Notes the dates at which each lot opens and closes. The stored samples were written with this machine. */
final class Lots extends RecordMachine<Lots.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public sealed interface Request {}

    public record Open(String lot, Instant closesAt) implements Request, Command.Returning<Void> {}

    public record Show(String lot) implements Request, Query.Returning<String> {}

    private @Nullable StateMap<String> lots;
    private @Nullable DateTimers closings;

    Lots() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        lots = new StateMap<>(state, "lots", Codec.UTF8);
        closings = new DateTimers(state, "closings");
        on.voidCommand(Open.class, (open, context) -> {
            note(open.lot(), "opened " + context.date());
            closings().set(open.lot(), open.closesAt());
        });
        on.query(
                Show.class,
                (show, context) -> lots().get(show.lot())
                        + closings()
                                .date(show.lot())
                                .map(date -> "closes " + date)
                                .orElse("over"));
    }

    @Override
    public long nextDeadline() {
        return closings().nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        closings().expire(due, lot -> note(lot, "closed " + due.date()));
    }

    private void note(String lot, String event) {
        lots().put(lot, lots().getOrDefault(lot, "") + event + ", ");
    }

    private StateMap<String> lots() {
        return Objects.requireNonNull(lots);
    }

    private DateTimers closings() {
        return Objects.requireNonNull(closings);
    }
}
