package io.concordat.services.limiter.internal;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;

/**
 * A {@link Renew} of a client that asks the group for each decision that its tokens do not cover. The group may
 * therefore reserve little or nothing for it. Only the first byte of the encoding differs; before engine revision 3 it
 * is malformed.
 */
public final class Lease {
    /** In place of the time until the next token: the client must give back all tokens of this name. */
    public static final long RECALLED = -2;

    /** Tokens are reserved only where the burst is at least this many times the cost of a call. */
    public static final int MIN_COSTS_IN_BURST = 16;

    private static final int RENEW = 4;
    private static final int LEASE = 6;

    private Lease() {}

    public static Bytes encode(Renew renew) {
        return withKind(LEASE, renew.encode());
    }

    public static boolean is(Bytes request) {
        return !request.isEmpty() && request.get(0) == LEASE;
    }

    /** The encoding of the {@link Renew} that {@code lease} holds. */
    public static Bytes asRenew(Bytes lease) {
        return withKind(RENEW, lease);
    }

    private static Bytes withKind(int kind, Bytes request) {
        return new ByteWriter(request.length())
                .u8(kind)
                .raw(request.slice(1, request.length() - 1))
                .toBytes();
    }
}
