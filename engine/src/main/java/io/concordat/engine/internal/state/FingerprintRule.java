package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.zip.Checksum;

/** How fingerprints are computed. Members compare them, so the rule changes only with the engine revision. */
public interface FingerprintRule {
    FingerprintRule PRESENT = new FingerprintRule() {};

    /** The fingerprint of keyed state is the sum of this over all entries. */
    default int ofEntry(Bytes key, Bytes value) {
        return (int) FastHash.of(value, FastHash.of(key, 0));
    }

    /** For one pass over a machine's own structure. */
    default Checksum forStructure() {
        return new StreamHash();
    }
}
