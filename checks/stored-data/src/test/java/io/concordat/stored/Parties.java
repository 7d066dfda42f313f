package io.concordat.stored;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.Query;
import io.concordat.api.StateRequests;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.SortedMap;

/**
 * Keeps request ids and an outbox for each party. The stored samples were written with this machine. It takes the party
 * from the request, so that the samples need no key for each.
 */
final class Parties extends RecordMachine<Parties.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    static final String REUSED = "the id is in use";

    public sealed interface Request {}

    public record Order(String party, String id, String text) implements Request, Command.Returning<String> {}

    public record Notices(String party) implements Request, Query.Returning<SortedMap<Long, String>> {}

    public record Seen(String party, long through) implements Request, Command.Returning<Boolean> {}

    private String sender;

    Parties() {
        super(CODEC);
    }

    /** All parties use the same ids. Texts grow, because long replies are stored apart from their ids. */
    static Order sample(String party, long number) {
        return new Order(party, "id-" + number, (party + " pays ").repeat((int) number));
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var ids = new StateRequests<>(state, "ids", this, Duration.ofHours(24)).forCommand(Order.class);
        var outboxes = new PartyOutboxes<>(state, "notices", Codec.UTF8, context -> sender);
        on.command(
                Order.class,
                (order, context) -> ids.oncePer(
                        order.party(),
                        order.id(),
                        context,
                        REUSED,
                        () -> outboxes.add(order.party(), order.text(), context) + " " + order.text()));
        on.query(Notices.class, (notices, context) -> outboxes.unsent(notices.party()));
        on.command(Seen.class, (seen, context) -> {
            sender = seen.party();
            return outboxes.sent(seen.party(), seen.through(), context);
        });
    }
}
