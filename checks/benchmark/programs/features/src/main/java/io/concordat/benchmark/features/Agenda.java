package io.concordat.benchmark.features;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.benchmark.features.Catalog.Item;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.List;

/** Indexes and timers. */
public final class Agenda extends RecordMachine<Agenda.Request> {
    public sealed interface Request {}

    public record PutIndexed(Item item) implements Request, Command.Returning<Long> {}

    public record PutBriefly(Item item) implements Request, Command.Returning<Long> {}

    public record ByPrice(long least, int rows) implements Request, Query.Returning<List<Item>> {}

    public record Waiting() implements Request, Query.Returning<Long> {}

    static final String GROUP = "agenda";
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public Agenda() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var items = new StateMap<>(state, "items", Catalog.ITEMS);
        var byPrice = items.index("byPrice", KeyCodec.LONG, Item::price);
        var offers = new StateMap<>(state, "offers", Catalog.ITEMS);
        var ends = on.timers("ends", Codec.UTF8, (key, context) -> offers.remove(key));

        on.command(PutIndexed.class, (put, context) -> Catalog.put(items, put.item()));
        on.command(PutBriefly.class, (put, context) -> {
            ends.after(put.item().key(), Duration.ofMillis(50), context);
            return Catalog.put(offers, put.item());
        });
        on.query(ByPrice.class, (scan, context) -> byPrice.from(scan.least()).first(scan.rows()));
        on.query(Waiting.class, (query, context) -> ends.count());
    }
}
