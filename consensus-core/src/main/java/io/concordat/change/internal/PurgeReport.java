package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * The answer to {@link NodeOperations#PURGE_STEP}.
 *
 * @param activity while the purge is not done, what the member does, as the end of "it ..."
 * @param progress any number that changes as long as that work advances
 */
public record PurgeReport(PurgeState state, String activity, long progress) {
    private static final int LONGEST_TEXT = 200;

    public static PurgeReport of(PurgeState state) {
        return new PurgeReport(state, "", 0);
    }

    public Bytes encode() {
        return new ByteWriter(64)
                .sized(state.encode())
                .sized(Bytes.utf8(activity))
                .u64(progress)
                .toBytes();
    }

    public static PurgeReport decode(ByteReader in) throws MalformedException {
        return new PurgeReport(
                PurgeState.decode(in.sized(LONGEST_TEXT)).orElseThrow(() -> new MalformedException("an unknown state")),
                in.sized(LONGEST_TEXT).toUtf8(),
                in.u64());
    }
}
