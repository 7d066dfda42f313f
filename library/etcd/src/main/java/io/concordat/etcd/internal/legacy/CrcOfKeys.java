package io.concordat.etcd.internal.legacy;

import io.concordat.change.internal.parts.Revisions;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** Before engine revision 5, {@code HashKV} is a CRC32C, because members of release 0.4 must give the same value. */
public final class CrcOfKeys {
    private CrcOfKeys() {}

    public static Checksum orPresent(int revision, Checksum present) {
        return revision < Revisions.ETCD_KEY_HASH ? new CRC32C() : present;
    }
}
