package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Verifier;
import java.util.Set;

/** The keys of all enrolled clients, and what checks their signatures. */
public record ClientKeys(Verifier verifier, Set<Bytes> keys) {
    public ClientKeys {
        keys = Set.copyOf(keys);
    }
}
