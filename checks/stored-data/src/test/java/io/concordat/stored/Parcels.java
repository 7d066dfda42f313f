package io.concordat.stored;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Query;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import java.time.Duration;
import java.util.Map;

/** Accepts each parcel once, and announces it in an outbox. The stored samples were written with this machine. */
final class Parcels extends TypedStateMachine<Parcels.Request, Parcels.Reply> {
    static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);
    static final OutboxRelay<Ship> RELAY =
            OutboxRelay.of("shipping", RecordCodec.of(Ship.class)).untilRevision11(CODEC, Sent::new);

    public sealed interface Request {}

    public record Ship(String id, String label) implements Request {}

    public record Unsent() implements Request {}

    public record Sent(long through) implements Request {}

    public sealed interface Reply {}

    public record Accepted(long number, String label) implements Reply {}

    public record IdReused() implements Reply {}

    public record Messages(Map<Long, Ship> byNumber) implements Reply {}

    private final KeyedStore store;
    private StateRequests<Request, Reply> requests;
    private StateOutbox<Ship> outbox;

    /** Without a store, the ids and the outbox are in the heap. */
    Parcels(KeyedStore store) {
        super(CODEC);
        this.store = store;
    }

    /** The request that got this number. Labels grow, because long replies are stored apart from their ids. */
    static Ship sample(long number) {
        return new Ship("id-" + number, "fragile ".repeat((int) number));
    }

    @Override
    public DurableStore durableStore() {
        return store;
    }

    @Override
    public void open(KeyedState heap) {
        KeyedState state = store == null ? heap : store.state();
        requests = new StateRequests<>(state, "ids", this, Duration.ofHours(24));
        outbox = new StateOutbox<>(state, "shipping", RecordCodec.of(Ship.class)).trustingMembers();
    }

    @Override
    protected Reply execute(Request request, Command context) {
        if (request instanceof Ship ship) {
            return requests.once(
                    ship.id(), context, new IdReused(), () -> new Accepted(outbox.add(ship, context), ship.label()));
        }
        long through = ((Sent) request).through();
        outbox.sent(through, context);
        return new Accepted(through, "");
    }

    @Override
    protected Reply answer(Request request, Query context) {
        return new Messages(outbox.unsent());
    }
}
