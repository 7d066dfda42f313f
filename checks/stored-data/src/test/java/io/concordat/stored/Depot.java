package io.concordat.stored;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Index;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Has indexes, and timers that fail while an item is jammed. Version 2 adds an index, whose filling waits at an
 * unnumbered bin. The stored samples were written with this machine.
 */
final class Depot extends RecordMachine<Depot.Request> {
    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    static final int BINS = 1_080;
    private static final long UNNUMBERED = 1_050;
    static final int AISLES = 9;

    public sealed interface Request {}

    public record Store(long id, Item item, Duration shipsIn) implements Request, Command.Returning<Void> {}

    public record Unjam(long id) implements Request, Command.Returning<Void> {}

    public record BuildBins() implements Request, Command.Returning<Void> {}

    public record NumberBin() implements Request, Command.Returning<Void> {}

    /** Reads the item through the unique index. */
    public record Show(String label) implements Request, Query.Returning<String> {}

    public record Owned(String owner) implements Request, Query.Returning<List<String>> {}

    /** Empty until version 2 has filled its index. */
    public record BinsIn(long aisle) implements Request, Query.Returning<Optional<Long>> {}

    public record Item(long id, String label, String owner, Status status) {
        Item in(Status next) {
            return new Item(id, label, owner, next);
        }
    }

    public enum Status {
        STORED,
        JAMMED,
        SHIPPED
    }

    private final String version;

    Depot(String version) {
        super(CODEC);
        this.version = version;
    }

    @Override
    public String version() {
        return version;
    }

    private static long aisleOf(long bin) {
        if (bin < 0) {
            throw new IllegalArgumentException("the bin has no number");
        }
        return bin % AISLES;
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        SortedStateMap<Long, Item> items = StateMap.sorted(state, "items", KeyCodec.LONG, RecordCodec.of(Item.class));
        Index<String, Item> byOwner = items.index(
                        "byOwner",
                        RecordKeyCodec.of(String.class),
                        item -> item.status() == Status.SHIPPED ? null : item.owner())
                .unchangedFrom("1");
        var byLabel = items.uniqueIndex("byLabel", RecordKeyCodec.of(String.class), Item::label)
                .unchangedFrom("1");
        Timers<Long> shipments = on.timers("shipments", KeyCodec.LONG, (id, due) -> {
            Item item = items.get(id);
            items.put(id, item.in(Status.SHIPPED));
            if (item.status() == Status.JAMMED) {
                throw new IllegalStateException("the item is jammed");
            }
        });
        on.voidCommand(Store.class, (store, context) -> {
            items.put(store.id(), store.item());
            shipments.after(store.id(), store.shipsIn(), context);
        });
        on.voidCommand(
                Unjam.class,
                (unjam, context) -> items.put(unjam.id(), items.get(unjam.id()).in(Status.STORED)));
        on.query(Show.class, (show, context) -> {
            Item item = byLabel.get(show.label());
            return item + (shipments.contains(item.id()) ? " has a timer" : " has none");
        });
        on.query(Owned.class, (owned, context) -> byOwner.at(owned.owner()).first(Sample.VALUES).stream()
                .map(Item::label)
                .toList());
        openBins(state, on);
    }

    private void openBins(KeyedState state, Handlers on) {
        SortedStateMap<Long, Long> bins = StateMap.sorted(state, "bins", KeyCodec.LONG, RecordCodec.of(Long.class));
        Optional<Index<Long, Long>> byAisle = version.equals("1")
                ? Optional.empty()
                : Optional.of(bins.index("byAisle", KeyCodec.LONG, Depot::aisleOf));
        on.voidCommand(BuildBins.class, (build, context) -> LongStream.range(0, BINS)
                .forEach(bin -> bins.put(bin, bin == UNNUMBERED ? -1 : bin)));
        on.voidCommand(NumberBin.class, (number, context) -> bins.put(UNNUMBERED, UNNUMBERED));
        on.query(BinsIn.class, (in, context) -> byAisle.filter(Index::isReady)
                .map(index -> index.at(in.aisle()).count()));
    }
}
