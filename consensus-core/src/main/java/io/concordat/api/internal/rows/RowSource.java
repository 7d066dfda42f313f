package io.concordat.api.internal.rows;

import io.concordat.api.Codec;
import io.concordat.api.IndexUnavailableException;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.Map;

/** The stored entries behind a selection. */
public interface RowSource<I, V> {
    /** The same in every version, and different for the maps and indexes of one machine. */
    String name();

    Codec<I> keys();

    /** The state of the map. */
    KeyedState state();

    /** The entries of one encoded key. */
    KeyRange rangeOf(Bytes key);

    /** Throws {@link IndexUnavailableException} if they are not complete. */
    View entries();

    /** The key and the stored value of the row behind an entry, as {@code rows} has them. */
    Map.Entry<Bytes, Bytes> rowOf(Bytes key, Bytes value, View rows);

    V decode(Bytes row, Bytes stored);

    /** The bytes that this version writes for a value; 0 if it can only read it. */
    int lengthOf(V value);
}
