package io.concordat.api.internal;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import org.jspecify.annotations.Nullable;

/** The keyed state of a test. A typed map tells it its codecs, so that a report can show values instead of bytes. */
public interface ReadableState {
    /** The reading half of a codec. */
    interface Decoder {
        /** For bytes whose codec is unknown. */
        Decoder NONE = bytes -> bytes;

        @Nullable
        Object decode(Bytes bytes) throws MalformedException;
    }

    /** All keys of this scope belong to the map {@code name}. */
    void holdsMap(String name, Decoder keys, Decoder values);
}
