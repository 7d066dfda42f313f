import io.concordat.api.Cursor;
import io.concordat.api.Index;
import io.concordat.api.KeyedState;
import io.concordat.api.Page;
import io.concordat.api.Rows;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;

final class Items {
    record Item(String name, String owner, long price) {}

    record ByOwner(String owner, long price) {}

    final StateMap<Item> items;
    final Index<ByOwner, Item> byOwner;

    /** Call it in open. */
    Items(KeyedState state, String version) {
        items = new StateMap<>(state, "items", RecordCodec.of(Item.class).asOf(version));
        byOwner = items.index("byOwner", RecordKeyCodec.of(ByOwner.class),
                item -> new ByOwner(item.owner(), item.price()));
    }

    Page<Item> dearestFirst(String owner, Cursor cursor) {
        Rows<ByOwner, Item> owned = byOwner.prefix(owner).reversed();
        return owned.page(cursor, 100);
    }
}
