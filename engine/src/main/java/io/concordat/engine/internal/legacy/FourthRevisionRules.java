package io.concordat.engine.internal.legacy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.EpochRules;
import io.concordat.engine.internal.state.FingerprintRule;

/** The epochs of engine revision 4. Earlier revisions take these steps too, unless they have their own. */
interface FourthRevisionRules extends EpochRules {
    EpochRules FOURTH = new FourthRevisionRules() {};

    @Override
    default FingerprintRule fingerprints() {
        return CrcFingerprints.RULE;
    }

    @Override
    default void mark(Bytes command, ByteWriter out) {
        OldCommandMarks.appendChecksum(command, out);
    }

    @Override
    default boolean isMarkOf(Bytes mark, Bytes command) {
        return OldCommandMarks.isMarkOf(mark, command);
    }
}
