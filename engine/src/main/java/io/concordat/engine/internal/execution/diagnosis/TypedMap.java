package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;

/** How to read the entries of one typed map. Its keys begin with a scope of {@code scopeBytes}. */
record TypedMap(String name, int scopeBytes, Decoder keys, Decoder values) {
    Bytes ownKey(Bytes key) {
        return key.slice(scopeBytes, key.length() - scopeBytes);
    }

    String describeKey(Bytes key) {
        return "key " + Printable.of(ownKey(key), keys) + " of map '" + name + "'";
    }
}
