package io.concordat.stored;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Orders that a timer marks as overdue. The stored samples were written with this machine. */
final class Orders extends TypedStateMachine<Orders.Request, Orders.Stored> {
    static final Codec.Pair<Request, Stored> CODEC =
            new Codec.Pair<>(RecordCodec.of(Request.class), RecordCodec.of(Stored.class));

    public sealed interface Request {}

    public record Place(String id, Order order, long dueInNanos) implements Request {}

    public record Find(String id) implements Request {}

    public record Order(
            String customer, BigDecimal price, double weight, List<Long> items, Map<String, Integer> stock) {}

    public record Stored(Order order, Status status, long deadline) {}

    public enum Status {
        OPEN,
        OVERDUE
    }

    private @Nullable StateMap<Stored> orders;

    Orders() {
        super(CODEC);
    }

    /** The order that the samples hold under this number. */
    static Order sample(int number) {
        return new Order(
                "Zo\u00eb " + number,
                BigDecimal.valueOf(100L * number + 99, 2),
                number / 3.0,
                List.of(Long.MIN_VALUE, (long) number),
                Map.of("b", number, "a", -1));
    }

    @Override
    public void open(KeyedState state) {
        orders = new StateMap<>(state, "orders", CODEC.replies());
    }

    @Override
    protected Stored execute(Request command, Command context) {
        Place place = (Place) command;
        Stored stored = new Stored(place.order(), Status.OPEN, context.clusterNanos() + place.dueInNanos());
        orders().put(place.id(), stored);
        return stored;
    }

    @Override
    protected Stored answer(Request query, Query context) {
        return Objects.requireNonNull(orders().get(((Find) query).id()));
    }

    @Override
    public long nextDeadline() {
        return all().stream()
                .mapToLong(entry -> entry.getValue().deadline())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public void expire(Expiry due) {
        for (Map.Entry<String, Stored> entry : all()) {
            if (entry.getValue().deadline() <= due.clusterNanos()) {
                orders().put(entry.getKey(), new Stored(entry.getValue().order(), Status.OVERDUE, Long.MAX_VALUE));
            }
        }
    }

    private List<Map.Entry<String, Stored>> all() {
        List<Map.Entry<String, Stored>> all = new ArrayList<>();
        orders().forEach("", (id, stored) -> all.add(Map.entry(id, stored)));
        return all;
    }

    private StateMap<Stored> orders() {
        return Objects.requireNonNull(orders);
    }
}
