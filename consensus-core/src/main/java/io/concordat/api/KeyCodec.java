package io.concordat.api;

import io.concordat.api.internal.LayoutFormat;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Map;
import java.util.SortedMap;

/**
 * A codec for the keys of a {@link SortedStateMap}. The encoded keys, compared as unsigned bytes, must sort as the keys
 * themselves do. {@code RecordKeyCodec} in the artifact {@code concordat-records} makes one for records and other
 * common types.
 */
public interface KeyCodec<K> extends Codec<K> {
    /** Signed numbers in ascending order. */
    KeyCodec<Long> LONG = new KeyCodec<>() {
        @Override
        public Bytes encode(Long key) {
            return new ByteWriter(Long.BYTES).u64(key ^ Long.MIN_VALUE).toBytes();
        }

        @Override
        public Long decode(Bytes bytes) throws MalformedException {
            return ByteReader.all(bytes, in -> in.raw(Long.BYTES).u64(0) ^ Long.MIN_VALUE);
        }

        @Override
        public SortedMap<String, String> describeFormat() {
            return LayoutFormat.of("Long", Map.of());
        }

        @Override
        public boolean acceptsTextBounds() {
            return false;
        }

        @Override
        public boolean isPrefixFree() {
            return true;
        }
    };

    /**
     * Whether the UTF-8 bytes of a text can be compared with these keys, as in {@link KeyRange#after(String)}. If not,
     * a map reports such a range as a mistake.
     */
    default boolean acceptsTextBounds() {
        return true;
    }

    /** Whether no encoded key begins with another one, as with keys of a fixed length. An index needs that. */
    default boolean isPrefixFree() {
        return false;
    }

    /**
     * The keys whose first components equal {@code leading}.
     *
     * @throws IllegalArgumentException if the keys have no such components
     */
    default KeyRange prefix(Object... leading) {
        throw new IllegalArgumentException(
                "these keys have no components; use RecordKeyCodec for keys that are records");
    }
}
