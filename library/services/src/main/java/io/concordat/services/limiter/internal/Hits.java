package io.concordat.services.limiter.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.RateLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limiter's command for one descriptor of Envoy. Before engine revision 4 it is malformed.
 *
 * @param descriptor {@code DOMAIN/KEY=VALUE,KEY=VALUE}. It may be longer than a name
 * @param limit takes the place of the stored one
 */
public record Hits(Kind kind, Bytes descriptor, long tokens, @Nullable RateLimit limit) {
    public static final int MAX_DESCRIPTOR_BYTES = 4 << 10;

    /** What {@link #shortened} adds. */
    public static final int HASH_BYTES = 33;

    private static final int OPERATION = 7;
    /** In the order of their encoding. */
    private static final List<Kind> KINDS = List.of(Kind.TAKE, Kind.CHARGE, Kind.REFUND);

    /** What happens to the tokens. */
    public enum Kind {
        /** They are taken if there are enough. A take of 0 only asks whether a token is left. */
        TAKE,
        /** They may have been used already, so they count even if there are too few. */
        CHARGE,
        /** They are given back. */
        REFUND
    }

    public static boolean is(Bytes command) {
        return !command.isEmpty() && command.get(0) == OPERATION;
    }

    /** {@code text} in at most {@code most} bytes: if it is longer, its beginning and a hash of the whole. */
    public static Bytes shortened(Bytes text, int most) {
        if (text.length() <= most) {
            return text;
        }
        Bytes hash = Bytes.utf8("#" + Hash.of(text).toHex().substring(0, Math.min(HASH_BYTES, most) - 1));
        int kept = most - hash.length();
        while (kept > 0 && (text.get(kept) & 0xc0) == 0x80) {
            kept--; // not within a character
        }
        return Bytes.concat(text.slice(0, kept), hash);
    }

    public Bytes encode() {
        return new ByteWriter(40 + descriptor.length())
                .u8(OPERATION)
                .u8(KINDS.indexOf(kind))
                .sized(descriptor)
                .u64(tokens)
                .optional(limit, RateLimit::encode)
                .toBytes();
    }

    public static Hits decode(Bytes command) throws MalformedException {
        return ByteReader.all(command, in -> {
            in.u8();
            int kind = in.u8();
            Bytes descriptor = in.sized(MAX_DESCRIPTOR_BYTES);
            long tokens = in.u64();
            if (kind >= KINDS.size() || descriptor.isEmpty() || tokens < 0) {
                throw new MalformedException("hits have an unknown kind, no descriptor or a negative number");
            }
            return new Hits(KINDS.get(kind), descriptor, tokens, in.optional(RateLimit::decode));
        });
    }
}
