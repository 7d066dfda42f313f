package io.concordat.api;

import io.concordat.api.internal.CheckedCodec;
import io.concordat.api.internal.Keys;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.PartCodecs;
import io.concordat.api.internal.ReadableState;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WholeText;
import io.concordat.api.internal.index.IndexBuild;
import io.concordat.api.internal.index.IndexScopes;
import io.concordat.api.internal.index.IndexSteps;
import io.concordat.api.internal.index.MapIndexes;
import io.concordat.api.internal.index.StoredIndex;
import io.concordat.api.internal.rows.MapRows;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map with typed keys in the keyed state, in the order of its keys. {@link StateMap#sorted} makes one. Use it only on
 * the thread that calls the machine; other threads open their own on {@link KeyedState#readOnly}.
 *
 * <pre>{@code
 * SortedStateMap<Long, Order> orders =
 *         StateMap.sorted(state, "orders", KeyCodec.LONG, RecordCodec.of(Order.class));
 * orders.entries(KeyRange.all().after(orders.key(lastSeen)).limit(100));
 * }</pre>
 */
public final class SortedStateMap<K, V> {
    private final KeyedState state;
    private final String name;
    private final MapRows<K, V> rows;
    private final KeyedState parent;
    private final MapIndexes indexes;
    private final Codec<K> keys;
    private final CheckedCodec<V> values;

    SortedStateMap(KeyedState state, String name, Codec<K> keys, Codec<V> ofAllVersions) {
        Codec<V> values = PartCodecs.inVersion(state, name, ofAllVersions);
        Bytes prefix = WholeText.utf8(name);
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
        OpenCall.declare("map", name, this.state, keys, values);
        this.rows = new MapRows<>(this.state, name, keys, this.values);
        this.parent = state;
        this.indexes = OpenCall.shared(MapIndexes.class, this.state, MapIndexes::new);
        if (this.state instanceof WatchedState) {
            // This version may have dropped the last index.
            IndexScopes unused = indexScopes();
        }
    }

    private IndexScopes indexScopes() {
        OpenCall opening = OpenCall.current();
        if (opening == null) {
            return new IndexScopes(parent, new Schema());
        }
        IndexScopes scopes =
                OpenCall.shared(IndexScopes.class, parent, () -> new IndexScopes(parent, opening.schema()));
        opening.add(parent, "", scopes);
        return scopes;
    }

    /**
     * Adds an index, which each write to this map keeps up to date. Call it in {@link StateMachine#open}. A deployed
     * machine adds, changes or drops an index with a new {@link StateMachine#version}.
     *
     * @param name must differ from those of this map's other indexes
     * @param keyOf the key of a value, or null to leave it out. It gets only the value, and cannot use the state. If it
     *     throws, so does {@link #put}
     */
    public <I> Index<I, V> index(String name, KeyCodec<I> keys, Function<V, @Nullable I> keyOf) {
        return add(new StoredIndex.Definition<>(name, keys, keyOf, false));
    }

    /** As {@link #index}, but {@link #put} throws {@link DuplicateKeyException} for a second row with the same key. */
    public <I> Index<I, V> uniqueIndex(String name, KeyCodec<I> keys, Function<V, @Nullable I> keyOf) {
        return add(new StoredIndex.Definition<>(name, keys, keyOf, true));
    }

    private <I> Index<I, V> add(StoredIndex.Definition<I, V> definition) {
        OpenCall.require(state, "the index '" + definition.name() + "'");
        OpenCall opening = OpenCall.current();
        StoredIndex<I, V> index = new StoredIndex<>(rows, definition, indexScopes(), opening);
        indexes.add(index);
        if (opening != null) {
            IndexSteps steps = new IndexSteps(index);
            opening.add(state, definition.name(), steps);
            opening.add(state, new IndexBuild(index, steps, values.codec));
        }
        return new Index<>(index);
    }

    /** All values in the order of their keys, for typed ranges and pages. */
    public Rows<K, V> rows() {
        return new Rows<>(rows);
    }

    /** The bytes of {@code key}, as a bound of a {@link KeyRange} over this map. */
    public Bytes key(K key) {
        return Keys.encode(keys, key, state);
    }

    public @Nullable V get(K key) {
        Bytes row = key(key);
        Bytes value = state.get(row);
        return value == null ? null : rows.decode(row, value);
    }

    public V getOrDefault(K key, V other) {
        V value = get(key);
        return value == null ? other : value;
    }

    /** If it throws, neither the map nor an index has changed. */
    public void put(K key, V value) {
        Bytes row = key(key);
        write(row, values.encode(value));
    }

    /** Returns whether the key existed. */
    public boolean remove(K key) {
        return write(key(key), null);
    }

    private boolean write(Bytes row, @Nullable Bytes stored) {
        OpenCall opening = OpenCall.current();
        if (opening != null) {
            indexes.noteWriteInOpen(opening, state, row, () -> IndexScopes.hasIndexOf(parent, name));
        }
        return indexes.write(state, row, stored);
    }

    /** Visits the keys of the range. The visitor may write to the map; the visit does not see that. */
    public void forEach(KeyRange range, BiConsumer<K, V> visitor) {
        checkBounds(range);
        state.scan(range, (bytes, value) -> {
            K key = decodeKey(bytes);
            visitor.accept(key, rows.decode(bytes, value));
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
            OpenCall opening = OpenCall.current();
            if (opening != null) {
                // An exception in open would stop the node, so the group or version is refused before it begins.
                opening.schema().addMistake(mistake);
            }
            WatchedState.report(state, new Mistake(mistake, Mistake.Kind.TEXT_BOUND));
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
}
