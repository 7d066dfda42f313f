package io.concordat.change.internal.upgrade;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import org.jspecify.annotations.Nullable;

/** The payloads of {@code Bundle.change} that begin and end a {@link Hold}. Their kinds follow those of a change. */
public sealed interface HoldEntry {
    int BEGIN = 4;
    int VOTE = 5;

    Bytes encode();

    /** For group 0, from an administrator. The result is the cluster time at which the hold ends, u64. */
    record Begin(Hold.Certificate certificate) implements HoldEntry {
        @Override
        public Bytes encode() {
            return certificate.encode(new ByteWriter(512).u8(BEGIN)).toBytes();
        }
    }

    /**
     * For every other group, from each voter: what it has seen in group 0.
     *
     * @param certificate the certificate of the hold; null in a vote for its end
     */
    record Vote(long number, Hold.@Nullable Certificate certificate) implements HoldEntry {
        /** The number that stands for the hold which the entry at {@code index} of group 0 has begun. */
        public static long holding(long index) {
            return 2 * index;
        }

        /** The number that ends the holds which have begun at or before {@code index} of group 0. */
        public static long ending(long index) {
            return 2 * index + 1;
        }

        public static boolean holds(long number) {
            return number > 0 && number % 2 == 0;
        }

        @Override
        public Bytes encode() {
            return new ByteWriter(512)
                    .u8(VOTE)
                    .u64(number)
                    .optional(certificate, Hold.Certificate::encode)
                    .toBytes();
        }
    }

    /** Null if {@code bundle} is anything else, or malformed. */
    static @Nullable HoldEntry in(Bundle bundle) {
        try {
            return bundle.isChange() ? ByteReader.all(bundle.payload(), HoldEntry::decode) : null;
        } catch (MalformedException e) {
            return null;
        }
    }

    private static HoldEntry decode(ByteReader in) throws MalformedException {
        return switch (in.u8()) {
            case BEGIN -> new Begin(Hold.Certificate.decode(in));
            case VOTE -> new Vote(in.u64(), in.optional(Hold.Certificate::decode));
            default -> throw new MalformedException("no entry of a hold");
        };
    }
}
