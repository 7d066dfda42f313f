package io.concordat.services.limiter.internal;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@link Hits}. A refusal is a {@link LimiterReply.Refused}.
 *
 * @param limit the one that has applied; null if that is not known
 */
public record HitsReply(Decision decision, @Nullable RateLimit limit) {
    private static final int KIND = 6;

    public Bytes encode() {
        return new ByteWriter(64)
                .u8(KIND)
                .optional(limit, RateLimit::encode)
                .raw(decision.encode())
                .toBytes();
    }

    /** Throws {@link OutcomeException} if the group or the limiter has refused, or the outcome is unknown. */
    public static HitsReply of(Outcome outcome) {
        Bytes reply = outcome.orThrow();
        try {
            ByteReader in = new ByteReader(reply);
            if (in.u8() == KIND) {
                RateLimit limit = in.optional(RateLimit::decode);
                if (LimiterReply.decode(in.raw(in.remaining())) instanceof Decision decision) {
                    return new HitsReply(decision, limit);
                }
            } else if (LimiterReply.decode(reply) instanceof LimiterReply.Refused refused) {
                throw new OutcomeException(new Outcome.Refused(
                        refused.code().name(), refused.code().meaning()));
            }
            throw new MalformedException("it is no decision");
        } catch (MalformedException e) {
            throw new OutcomeException(new Outcome.Unknown("malformed reply of the rate limiter: " + e.getMessage()));
        }
    }
}
