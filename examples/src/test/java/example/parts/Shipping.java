package example.parts;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Query;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Sends one message for each order, with the order's id. */
@NullMarked
class Shipping extends RecordMachine<Shipping.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    static final Codec<Parcel> PARCELS = RecordCodec.of(Parcel.class);
    static final OutboxRelay<Parcel> RELAY = OutboxRelay.of("out", PARCELS);

    sealed interface Request {}

    record Order(String id) implements Request, Command.Returning<Accepted> {}

    /** The acknowledgement of engine revision 10. */
    record Sent(long through) implements Request, Command.Returning<Void> {}

    record Unsent() implements Request, Query.Returning<Waiting> {}

    record Accepted(long number) {}

    record Parcel(String id) {}

    record Waiting(Map<Long, Parcel> parcels) {}

    Shipping() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var orders = new StateRequests<>(state, "ids", this, Duration.ofHours(24)).forCommand(Order.class);
        var outbox = declare(new StateOutbox<>(state, "out", PARCELS));
        on.command(
                Order.class,
                (order, context) -> orders.once(order.id(), context, new Accepted(0), () -> {
                    long number = 0;
                    for (Parcel parcel : pack(order)) {
                        number = outbox.add(parcel, context);
                    }
                    return accept(number);
                }));
        on.voidCommand(Sent.class, (sent, context) -> outbox.sent(sent.through(), context));
        on.query(Unsent.class, (unsent, context) -> new Waiting(outbox.unsent()));
    }

    static void awaitGauges(Node node, String group, long oldest, long waiting) {
        Map<String, Long> expected = Map.of("outbox.out.oldest", oldest, "outbox.out.waiting", waiting);
        Eventually.eventually("the gauges are " + expected, () -> ((HostedNode) node)
                .metrics()
                .get(group)
                .getMachineMap()
                .entrySet()
                .containsAll(expected.entrySet()));
    }

    List<Parcel> pack(Order order) {
        return List.of(new Parcel(order.id()));
    }

    Accepted accept(long number) {
        return new Accepted(number);
    }

    StateOutbox<Parcel> declare(StateOutbox<Parcel> outbox) {
        return outbox.trustingMembers();
    }

    static final class Distrusting extends Shipping {
        @Override
        StateOutbox<Parcel> declare(StateOutbox<Parcel> outbox) {
            return outbox;
        }
    }
}
