package io.concordat.api;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map from names to values in the keyed state. Snapshots, state hashes and rollback work without further code.
 * Several maps with different names can share one state. Use it only on the thread that calls the machine.
 */
public final class StateMap<V> {
    private final KeyedState state;
    private final CheckedCodec<V> codec;

    /** {@code name} must be the same in every version of the machine. */
    public StateMap(KeyedState state, String name, Codec<V> codec) {
        Bytes prefix = Bytes.utf8(name);
        // The length separates this map from one whose name starts with the same letters.
        this.state = state.scoped(Bytes.concat(Bytes.wrap(new byte[] {(byte) prefix.length()}), prefix));
        this.codec = new CheckedCodec<>(codec, "the map '" + name + "'");
        if (prefix.isEmpty() || prefix.length() > 127) {
            throw new IllegalArgumentException("a map's name has 1 to 127 bytes, not '" + name + "'");
        }
    }

    public @Nullable V get(String key) {
        Bytes value = state.get(Bytes.utf8(key));
        return value == null ? null : decode(key, value);
    }

    public V getOrDefault(String key, V other) {
        V value = get(key);
        return value == null ? other : value;
    }

    public void put(String key, V value) {
        state.put(Bytes.utf8(key), codec.encode(value));
    }

    /** Returns whether the key existed. */
    public boolean remove(String key) {
        return state.remove(Bytes.utf8(key));
    }

    /** Visits keys that start with {@code prefix} in the order of their UTF-8 bytes. */
    public void forEach(String prefix, BiConsumer<String, V> visitor) {
        forEach(KeyRange.prefix(prefix), visitor);
    }

    /** Visits the keys of the range. The visitor may write to the map; the visit does not see that. */
    public void forEach(KeyRange range, BiConsumer<String, V> visitor) {
        state.scan(range, (key, value) -> {
            String name = key.toUtf8();
            visitor.accept(name, decode(name, value));
            return true;
        });
    }

    /** A copy of the entries of the range, in its order. */
    public List<Map.Entry<String, V>> entries(KeyRange range) {
        List<Map.Entry<String, V>> entries = new ArrayList<>();
        forEach(range, (key, value) -> entries.add(new AbstractMap.SimpleImmutableEntry<>(key, value)));
        return entries;
    }

    /** The first entry of the range; null if it has none. */
    public Map.@Nullable Entry<String, V> first(KeyRange range) {
        List<Map.Entry<String, V>> found = entries(range.limit(1));
        return found.isEmpty() ? null : found.get(0);
    }

    /** How many keys the range has. No value is decoded. */
    public long count(KeyRange range) {
        return state.count(range);
    }

    private @Nullable V decode(String key, Bytes value) {
        try {
            return codec.decodeStored(value);
        } catch (MalformedException e) {
            throw new IllegalStateException(
                    "the state holds a value that its codec cannot read: " + e.getMessage() + "; key '" + key + "', "
                            + codec,
                    e);
        }
    }
}
