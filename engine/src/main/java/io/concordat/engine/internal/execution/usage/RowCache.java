package io.concordat.engine.internal.execution.usage;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds rows of the {@link CallTable} without building their labels for each call. Not thread-safe. */
final class RowCache<K> {
    private static final int MOST_KEYS = 256;

    private final Function<K, CallTotals> find;
    private final Map<K, CallTotals> known = new HashMap<>();
    private @Nullable K lastKey;
    private @Nullable CallTotals lastRow;

    RowCache(Function<K, CallTotals> find) {
        this.find = find;
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut
    CallTotals rowOf(K key) {
        if (lastRow == null || key != lastKey) {
            if (known.size() == MOST_KEYS) {
                known.clear();
            }
            lastRow = known.computeIfAbsent(key, find);
            lastKey = key;
        }
        return lastRow;
    }
}
