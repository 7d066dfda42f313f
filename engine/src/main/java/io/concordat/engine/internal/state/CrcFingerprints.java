package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** Fingerprints before engine revision 5. They miss a difference between values that end with their own CRC32C. */
public enum CrcFingerprints implements FingerprintRule {
    RULE;

    /** Unmixed, swapped values could cancel out in the sum. */
    @Override
    public int ofEntry(Bytes key, Bytes value) {
        CRC32C crc = new CRC32C();
        crc.update(key.backingArray(), key.backingOffset(), key.length());
        crc.update(value.backingArray(), value.backingOffset(), value.length());
        return (int) SeededRandom.mix(((long) key.length() << 32) | crc.getValue());
    }

    @Override
    public Checksum forStructure() {
        return new CRC32C();
    }
}
