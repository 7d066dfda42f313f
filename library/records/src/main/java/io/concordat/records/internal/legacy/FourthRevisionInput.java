package io.concordat.records.internal.legacy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.cbor.CborInput;
import io.concordat.records.internal.cbor.CborOutput;
import io.concordat.records.internal.cbor.RegularCbor;
import java.io.IOException;

/**
 * Lets an older CBOR module read irregular bytes as 2.23 did, which releases 0.4 to 0.6 brought. That version refuses
 * invalid UTF-8, and does not take the first bit of a big number for a sign.
 */
public final class FourthRevisionInput {
    private FourthRevisionInput() {}

    public static Bytes of(Bytes bytes) throws IOException {
        ByteWriter out = new ByteWriter(bytes.length());
        CborInput in = new CborInput(bytes);
        boolean chunked = false;
        boolean positiveBig = false;
        while (!in.atEnd()) {
            int start = in.position();
            int major = in.next();
            boolean string = major == CborInput.TEXT || major == CborInput.BYTES;
            Bytes content = string ? in.content() : Bytes.EMPTY;
            chunked = string && (chunked || in.indefinite());
            if (major == CborInput.TEXT && !chunked && !RegularCbor.isUtf8(content)) {
                // No version can read this text. As with 2.23, that matters only if it is not skipped.
                CborOutput.string(out, major, Bytes.fromHex("ff"));
            } else if (positiveBig && major == CborInput.BYTES && !content.isEmpty() && content.get(0) < 0) {
                CborOutput.string(out, major, Bytes.concat(Bytes.fromHex("00"), content));
            } else {
                out.raw(bytes.slice(start, in.position() - start));
            }
            positiveBig = major == CborInput.TAG && in.argument() == CborInput.POSITIVE_BIG_TAG;
        }
        return out.toBytes();
    }
}
