package io.concordat.engine.internal.log;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;

/**
 * Finds changes of the cluster in a write. The data format rises before the first one is stored, and no sooner, because
 * a member may replace its machine's version only while epoch 0 cannot have ended. Every write is searched, so the
 * bundles are not decoded.
 */
final class StoredChanges {
    /** The size of a batch's fields before its bundles: version, kind, index and two times. */
    private static final int BEFORE_BUNDLES = 26;

    /** In a bundle, after the length of its header. */
    private static final int VERSION_AT = 4;

    /** The format version of a {@link io.concordat.batch.Bundle#change}. */
    private static final int CHANGE_VERSION = 2;

    private StoredChanges() {}

    static boolean anyIn(LogWrite write) {
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put
                    && (put.key().kind() == RecordKind.BATCH || put.key().kind() == RecordKind.BODY)
                    && anyIn(put.payload())) {
                return true;
            }
        }
        return false;
    }

    private static boolean anyIn(Bytes batch) {
        if (batch.length() <= BEFORE_BUNDLES) {
            return false; // an entry that only names its body
        }
        ByteReader in = new ByteReader(batch.slice(BEFORE_BUNDLES, batch.length() - BEFORE_BUNDLES));
        try {
            for (int left = in.u32(); left > 0; left--) {
                Bytes bundle = in.sized(batch.length());
                if (bundle.length() > VERSION_AT && bundle.get(VERSION_AT) == CHANGE_VERSION) {
                    return true;
                }
            }
            return false;
        } catch (MalformedException noBatch) {
            return false; // a protocol of another author may store other bodies, and stays in epoch 0
        }
    }
}
