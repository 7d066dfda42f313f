package io.concordat.api;

import io.concordat.api.internal.ReadableState;
import io.concordat.api.internal.WatchedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.text.internal.Logs;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map with typed keys in the keyed state, in the order of its keys. {@link StateMap#sorted} makes one. Use it only on
 * the thread that calls the machine; other threads open their own on {@link KeyedState#readOnly}.
 *
 * <pre>{@code
 * SortedStateMap<Long, Order> orders =
 *         StateMap.sorted(state, "orders", KeyCodec.LONG, RecordCodec.of(Order.class).asOf(version()));
 * orders.entries(KeyRange.all().after(orders.key(lastSeen)).limit(100));
 * }</pre>
 */
public final class SortedStateMap<K, V> {
    private static final AtomicBoolean WARNED_OF_TEXT = new AtomicBoolean();

    private final KeyedState state;
    private final String name;
    private final Codec<K> keys;
    private final CheckedCodec<V> values;

    SortedStateMap(KeyedState state, String name, Codec<K> keys, Codec<V> values) {
        Bytes prefix = Bytes.utf8(name);
        // The length separates this map from one whose name starts with the same letters.
        this.state = state.scoped(Bytes.concat(Bytes.wrap(new byte[] {(byte) prefix.length()}), prefix));
        this.name = name;
        this.keys = keys;
        this.values = new CheckedCodec<>(values, "the map '" + name + "'");
        if (prefix.isEmpty() || prefix.length() > 127) {
            throw new IllegalArgumentException("a map's name has 1 to 127 bytes, not '" + name + "'");
        }
        if (this.state instanceof WatchedState watched) {
            watched.named("", name);
            watched.mapOpened(name, keys, values);
        }
        if (this.state instanceof ReadableState inTest) {
            inTest.holdsMap(name, keys::decode, this.values::decodeStored);
        }
    }

    /** The bytes of {@code key}, as a bound of a {@link KeyRange} over this map. */
    public Bytes key(K key) {
        return keys.encode(key);
    }

    public @Nullable V get(K key) {
        Bytes value = state.get(key(key));
        return value == null ? null : decodeValue(key, value);
    }

    public V getOrDefault(K key, V other) {
        V value = get(key);
        return value == null ? other : value;
    }

    public void put(K key, V value) {
        state.put(key(key), values.encode(value));
    }

    /** Returns whether the key existed. */
    public boolean remove(K key) {
        return state.remove(key(key));
    }

    /** Visits the keys of the range. The visitor may write to the map; the visit does not see that. */
    public void forEach(KeyRange range, BiConsumer<K, V> visitor) {
        checkBounds(range);
        state.scan(range, (bytes, value) -> {
            K key = decodeKey(bytes);
            visitor.accept(key, decodeValue(key, value));
            return true;
        });
    }

    /** A copy of the entries of the range, in its order. */
    public List<Map.Entry<K, V>> entries(KeyRange range) {
        List<Map.Entry<K, V>> entries = new ArrayList<>();
        forEach(range, (key, value) -> entries.add(new AbstractMap.SimpleImmutableEntry<>(key, value)));
        return entries;
    }

    /** The first entry of the range; null if it has none. */
    public Map.@Nullable Entry<K, V> first(KeyRange range) {
        List<Map.Entry<K, V>> found = entries(range.limit(1));
        return found.isEmpty() ? null : found.get(0);
    }

    /** How many keys the range has. Nothing is decoded. */
    public long count(KeyRange range) {
        checkBounds(range);
        return state.count(range);
    }

    private void checkBounds(KeyRange range) {
        if (range.isBoundedByText() && keys instanceof KeyCodec<K> typed && !typed.acceptsTextBounds()) {
            String mistake = "A range with a text as its bound selects the wrong entries of the map '" + name
                    + "', whose keys are encoded. Use map.key(...) as the bound, or prefix(...) of the key codec.";
            if (state instanceof WatchedState watched) {
                watched.misused(mistake);
            } else if (!WARNED_OF_TEXT.getAndSet(true)) {
                Logs.of(SortedStateMap.class).warn(mistake);
            }
        }
    }

    private K decodeKey(Bytes bytes) {
        try {
            return keys.decode(bytes);
        } catch (MalformedException e) {
            throw new IllegalStateException(
                    "the state holds the key " + bytes.toHex() + ", which its codec cannot read: " + e.getMessage()
                            + "; a map cannot change the type of its keys, so use a map with another name",
                    e);
        }
    }

    private @Nullable V decodeValue(K key, Bytes value) {
        try {
            return values.decodeStored(value);
        } catch (MalformedException e) {
            throw new IllegalStateException(
                    "the state holds a value that its codec cannot read: " + e.getMessage() + "; key '" + key + "', "
                            + values,
                    e);
        }
    }
}
