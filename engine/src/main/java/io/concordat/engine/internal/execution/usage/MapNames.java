package io.concordat.engine.internal.execution.usage;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.ToLongFunction;

/**
 * The names of the maps, timers, request ids, outboxes and services that a machine has made in one {@code open}.
 *
 * <p>A name can be data, as with one map for each customer. So a map that a request makes has no name here. Once {@code
 * open} has read an entry, only the constants of the source code count. Thread-safe.
 */
public final class MapNames {
    static final int MOST_MAPS = 100;

    private final SortedMap<Bytes, String> byPrefix = new ConcurrentSkipListMap<>();
    private final Set<Bytes> computed = ConcurrentHashMap.newKeySet();
    private volatile boolean opening = true;
    private volatile boolean hasRead;

    public boolean isOpening() {
        return opening;
    }

    public void opened() {
        opening = false;
    }

    /** The machine has read an entry, or has got a view from which it can. */
    public void read() {
        if (opening) {
            hasRead = true;
        }
    }

    /** {@code kind} stands before the name, and is empty for a plain map. */
    public void add(Bytes prefix, String kind, String name) {
        if (opening && byPrefix.size() < MOST_MAPS && (!hasRead || isConstant(name))) {
            byPrefix.putIfAbsent(prefix, kind.isEmpty() ? name : kind + " " + name);
            if (!isConstant(name)) {
                computed.add(prefix);
            }
        }
    }

    /** For a machine that can read entries without a call of {@link #read}. */
    public void keepOnlyConstants() {
        byPrefix.keySet().removeAll(computed);
    }

    /** The JVM interns constants. The copy keeps this test from interning {@code name} itself. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isConstant(String name) {
        return String.valueOf(name.toCharArray()).intern() == name;
    }

    /** Maps of one name are added up. What lies in no named map is {@code (other)}. */
    public Map<String, Long> measure(ToLongFunction<KeyRange> size) {
        Map<String, Long> sizes = new TreeMap<>();
        long rest = size.applyAsLong(KeyRange.all());
        Bytes outerEnd = Bytes.EMPTY;
        for (Map.Entry<Bytes, String> map : byPrefix.entrySet()) {
            KeyRange range = KeyRange.prefix(map.getKey());
            long own = size.applyAsLong(range);
            sizes.merge(map.getValue(), own, Long::sum);
            // A service includes its maps, which follow it in this order.
            if (outerEnd != null && map.getKey().compareTo(outerEnd) >= 0) {
                outerEnd = range.end();
                rest -= own;
            }
        }
        if (rest > 0) {
            sizes.merge(CallTable.OTHER, rest, Long::sum);
        }
        return sizes;
    }
}
