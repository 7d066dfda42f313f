package io.concordat.api.internal.rows;

import io.concordat.api.Codec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.api.internal.CheckedCodec;
import io.concordat.api.internal.Keys;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.SkippedValues;
import io.concordat.api.internal.WatchedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a map, in the order of its own keys. */
public final class MapRows<K, V> implements RowSource<K, V> {
    public final KeyedState state;
    public final String name;
    private final Codec<K> keys;
    private final CheckedCodec<V> values;

    public MapRows(KeyedState state, String name, Codec<K> keys, CheckedCodec<V> values) {
        this.state = state;
        this.name = name;
        this.keys = keys;
        this.values = values;
    }

    @Override
    public String name() {
        return "the map '" + name + "'";
    }

    @Override
    public Codec<K> keys() {
        return keys;
    }

    @Override
    public KeyedState state() {
        return state;
    }

    @Override
    public KeyRange rangeOf(Bytes key) {
        return KeyRange.all().from(key).through(key);
    }

    @Override
    public View entries() {
        return state;
    }

    @Override
    public Map.Entry<Bytes, Bytes> rowOf(Bytes key, Bytes value, View rows) {
        return Map.entry(key, value);
    }

    /** A stored key, for a message. */
    public String describe(Bytes row) {
        return Keys.describe(keys, row);
    }

    /** As {@link #describe}, for an exception that the machine may catch. */
    public String describeToMachine(Bytes row) {
        return Keys.describeToMachine(keys, row, state);
    }

    @SuppressWarnings("NullAway") // A codec that has bytes for null may return it.
    @Override
    public V decode(Bytes row, Bytes stored) {
        try {
            return whole(stored);
        } catch (MalformedException e) {
            throw unreadable(describeToMachine(row), e);
        }
    }

    @Override
    public int lengthOf(V value) {
        try {
            return values.encode(value).length();
        } catch (RuntimeException e) {
            return 0;
        }
    }

    /** It reports no lost value, which fails only some calls: an index must get the same key in all of them. */
    @SuppressWarnings("NullAway") // As above.
    public V decodeForIndex(Bytes row, Bytes stored) {
        try {
            return values.decodeStored(stored);
        } catch (MalformedException e) {
            throw unreadable(describeToMachine(row), e);
        }
    }

    /** The next write of this value would erase what its record lacks. */
    private @Nullable V whole(Bytes stored) throws MalformedException {
        SkippedValues skipped = new SkippedValues();
        V value = values.decodeStored(stored, skipped);
        if (skipped.lost != null) {
            WatchedState.report(
                    state,
                    new Mistake(
                            "The map '" + name + "' holds " + skipped.lost
                                    + ", which that record lacks, so a write would lose its value. Keep the component,"
                                    + " or declare @StoredAs or @JsonIgnoreProperties; see"
                                    + " docs/use/typed-commands.md#change-a-record-later.",
                            Mistake.Kind.GRAVE));
        }
        return value;
    }

    private IllegalStateException unreadable(String key, MalformedException cause) {
        return new IllegalStateException(
                "the state holds a value that its codec cannot read: " + cause.getMessage() + "; key " + key + ", "
                        + values,
                cause);
    }
}
