package io.concordat.services.limiter.state;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.state.legacy.SecondRevisionBuckets;
import java.util.List;

/** How a {@link Usage} is stored. */
public final class UsageFormat {
    /** No rate begins with this byte, so it tells the format from that of a single bucket. */
    private static final int FORMAT = 0x83;

    /** Each bucket is followed by its debt. Only revision 4 makes debts, so 0.3 never meets this format. */
    private static final int WITH_DEBTS = 0x84;

    private UsageFormat() {}

    static Bytes encode(Usage usage) {
        ByteWriter out = new ByteWriter(96);
        Bucket stored = usage.stored();
        if (stored != null && stored.rules() instanceof SecondRevisionBuckets) {
            stored.encode(out);
        } else if (usage.buckets().anyMatch(bucket -> bucket.debt() > 0)) {
            out.u8(WITH_DEBTS).optional(stored, UsageFormat::writeWithDebt);
            out.list(usage.given(), UsageFormat::writeWithDebt).u64(usage.exactUntil());
        } else {
            out.u8(FORMAT).optional(stored, Bucket::encode);
            out.list(usage.given(), Bucket::encode).u64(usage.exactUntil());
        }
        return out.toBytes();
    }

    private static void writeWithDebt(Bucket bucket, ByteWriter out) {
        bucket.encode(out);
        out.u64(bucket.debt());
    }

    public static Usage decode(Bytes value) {
        return switch (value.get(0) & 0xff) {
            case FORMAT -> Entry.decode(value, in -> read(in, Bucket::decode));
            case WITH_DEBTS ->
                Entry.decode(value, in -> read(in, one -> Bucket.decode(one).owing(one.u64())));
            default ->
                Entry.decode(
                        value, in -> new Usage(Bucket.decode(in).following(SecondRevisionBuckets.RULES), List.of(), 0));
        };
    }

    private static Usage read(ByteReader in, ByteReader.Decoder<Bucket> bucket) throws MalformedException {
        in.u8();
        return new Usage(in.optional(bucket), in.list(Bucket.MIN_BYTES, bucket), in.u64());
    }
}
