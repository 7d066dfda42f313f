package io.concordat.benchmark.ledger;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.benchmark.load.Shop;
import io.concordat.benchmark.load.ShopLoad;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A program that embeds the shop as a typed state machine. It takes the arguments of {@link ConcordatLedger}. */
@SuppressWarnings("NullAway.Init") // open is called before any request
public final class ConcordatShop extends TypedStateMachine<Shop.Request, Long> implements Shop {
    private static final Codec.Pair<Request, Long> CODEC = RecordCodec.pair(Request.class, Long.class);

    private StateMap<Order> orders;
    private StateMap<Document> documents;
    private StateMap<Long> counters;
    /** Apart from {@link #orders}, whose suite has no index. */
    private StateMap<Order> waiting;

    private SortedStateMap<Long, UUID> queue;
    private Timers<String> timers;
    private Command running;

    private ConcordatShop() {
        super(CODEC);
    }

    public static void main(String[] arguments) {
        ShopLoad.serve(() -> {
            Node node = ConcordatLedger.start(arguments, ConcordatShop::new);
            TypedGroup<Request, Long> shop = new TypedGroup<>(node.group(ConcordatLedger.GROUP), CODEC);
            return new ShopLoad(shop::submit, () -> ConcordatLedger.leads(node));
        });
    }

    @Override
    public void open(KeyedState state) {
        orders = new StateMap<>(state, "orders", RecordCodec.of(Order.class));
        documents = new StateMap<>(state, "documents", RecordCodec.of(Document.class));
        counters = new StateMap<>(state, "counters", RecordCodec.of(Long.class));
        waiting = new StateMap<>(state, "waiting", RecordCodec.of(Order.class));
        var unused = waiting.index("byCustomer", RecordKeyCodec.of(String.class), Order::customer);
        queue = StateMap.sorted(state, "queue", KeyCodec.LONG, RecordCodec.of(UUID.class));
        timers = new Timers<>(state, "timers", Codec.UTF8, (id, due) -> {});
    }

    @Override
    protected Long execute(Request request, Command context) {
        running = context;
        return serve(request);
    }

    @Override
    protected Long answer(Request request, Query context) {
        throw new UnsupportedOperationException("every request of the shop writes");
    }

    @Override
    public @Nullable Order order(UUID id) {
        return orders.get(id.toString());
    }

    @Override
    public void put(Order order) {
        orders.put(order.id().toString(), order);
    }

    @Override
    public void put(Document document) {
        documents.put(document.id().toString(), document);
    }

    @Override
    public void enqueue(Order order) {
        long number = counters.getOrDefault("queued", 0L);
        counters.put("queued", number + 1);
        String id = order.id().toString();
        waiting.put(id, order);
        queue.put(number, order.id());
        timers.after(id, Duration.ofNanos(PATIENCE_NANOS), running);
    }

    @Override
    public @Nullable Order take() {
        Map.Entry<Long, UUID> oldest = queue.first(KeyRange.all());
        if (oldest == null) {
            return null;
        }
        String id = oldest.getValue().toString();
        Order order = Objects.requireNonNull(waiting.get(id));
        waiting.remove(id);
        queue.remove(oldest.getKey());
        timers.cancel(id);
        return order;
    }
}
