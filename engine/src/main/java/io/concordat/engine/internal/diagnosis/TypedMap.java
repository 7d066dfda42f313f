package io.concordat.engine.internal.diagnosis;

import io.concordat.bytes.Bytes;
import io.concordat.runtime.internal.ReadableState.Decoder;

/** How to read the entries of one typed map. Its keys begin with a scope of {@code scopeBytes}. */
record TypedMap(String name, int scopeBytes, Decoder keys, Decoder values) {
    String describeKey(Bytes key) {
        return "key " + Printable.of(key.slice(scopeBytes, key.length() - scopeBytes), keys) + " of map '" + name + "'";
    }
}
