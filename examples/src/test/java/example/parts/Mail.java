package example.parts;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.KeyedState;
import io.concordat.api.OutboxRelay;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.Query;
import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/** Nothing but an outbox for each party. */
@NullMarked
@ConcurrentReads
class Mail extends RecordMachine<Mail.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    static final OutboxRelay<String> RELAY = OutboxRelay.of("out", Codec.UTF8);

    sealed interface Request {}

    record Tell(String party, int times) implements Request, Command.Returning<Void> {}

    record Unsent(String party) implements Request, Query.Returning<SortedMap<Long, String>> {}

    record Seen(String party, long through) implements Request, Command.Returning<Boolean> {}

    Mail() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var outboxes = new PartyOutboxes<>(state, "out", Codec.UTF8, PartyOrders::partyOf);
        on.voidCommand(Tell.class, (tell, context) -> {
            for (int i = 0; i < tell.times(); i++) {
                outboxes.add(tell.party(), "for " + tell.party(), context);
            }
        });
        on.query(Unsent.class, (unsent, context) -> outboxes.unsent(unsent.party()));
        on.command(Seen.class, (seen, context) -> outboxes.sent(seen.party(), seen.through(), context));
    }

    static Subscription relay(
            TypedGroup<Request, Object> group, String party, OutboxRelay.BatchReceiver<String> receiver) {
        return RELAY.startForParty(group, party, receiver);
    }
}
