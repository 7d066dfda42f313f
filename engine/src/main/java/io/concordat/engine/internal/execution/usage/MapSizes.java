package io.concordat.engine.internal.execution.usage;

import io.concordat.api.KeyRange;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The maps of one group: counted in the heap, and yet to be estimated in the store. Neither reads an entry. */
public record MapSizes(MapNames names, Map<String, Long> heapEntries, @Nullable ToLongFunction<KeyRange> store) {
    static final MapSizes NONE = new MapSizes(new MapNames(), Map.of(), null);

    /** May wait for the disk, so never on the applying loop. */
    Map<String, Long> diskBytes() {
        return store == null ? Map.of() : names.measure(store);
    }
}
