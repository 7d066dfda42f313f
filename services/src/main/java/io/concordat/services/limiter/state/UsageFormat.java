package io.concordat.services.limiter.state;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.internal.legacy.SecondRevisionBuckets;

/** How a {@link Usage} is stored. */
final class UsageFormat {
    /** No rate begins with this byte, so it tells the format from that of a single bucket. */
    private static final int FORMAT = 0x83;

    private UsageFormat() {}

    static Bytes encode(Usage usage) {
        ByteWriter out = new ByteWriter(96);
        Bucket stored = usage.stored();
        if (stored != null && SecondRevisionBuckets.govern(stored)) {
            stored.encode(out);
        } else {
            out.u8(FORMAT).optional(stored, Bucket::encode);
            out.list(usage.given(), Bucket::encode).u64(usage.exactUntil());
        }
        return out.toBytes();
    }

    static Usage decode(Bytes value) {
        return Entry.decode(value, (value.get(0) & 0xff) == FORMAT ? UsageFormat::read : SecondRevisionBuckets::read);
    }

    private static Usage read(ByteReader in) throws MalformedException {
        in.u8();
        return new Usage(in.optional(Bucket::decode), in.list(Bucket.MIN_BYTES, Bucket::decode), in.u64());
    }
}
