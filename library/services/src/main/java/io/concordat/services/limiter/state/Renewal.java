package io.concordat.services.limiter.state;

import io.concordat.bytes.Bytes;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed.Granted;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.Lease;

/**
 * Renews one reservation. The client reports the unspent tokens that it holds and continues to use while the command is
 * in flight, those that it returns, and how many it wants to have afterwards. The rest counts as spent now.
 */
final class Renewal {
    /** Clients that may reserve tokens of one name at a time; others ask for each decision. */
    private static final int MAX_RESERVATIONS = 256;

    /** The bucket without this client's reservation. */
    private final Bucket settled;

    private final Bytes holder;
    private final long holds;
    private final long wanted;
    private final long ends;

    /** The bucket afterwards, and the answer to the client. */
    record Result(Bucket bucket, Granted granted) {}

    /** {@code ends}: the end of the new reservation in cluster time. */
    Renewal(Bucket bucket, Bytes holder, Renew.Share share, long ends) {
        long before = bucket.reservedFor(holder);
        this.holds = Math.min(share.holds(), before);
        long spent = before - holds - Math.min(share.returned(), before - holds);
        this.settled = bucket.spent(spent).reserving(holder, 0, 0);
        this.holder = holder;
        this.wanted = share.wanted();
        this.ends = ends;
    }

    /**
     * For a {@link Lease}. All leases of a name share a quarter of its burst. Tokens that are spent but not reported
     * can be missing once more, so half of the burst is always there for calls that the group decides. Each client gets
     * half of what the others have left of that quarter, so that a new one finds room.
     *
     * @param exact whether the name has calls that reserved tokens would obstruct
     */
    Result lease(boolean exact) {
        long burst = settled.limit().burst();
        if (exact || burst < Lease.MIN_COSTS_IN_BURST || lowered()) {
            // The client is still spending what it holds, so that stays reserved until it is given back.
            return new Result(settled.reserving(holder, holds, ends), new Granted(holds, 0, Lease.RECALLED));
        }
        long room = (burst / 4 - settled.reserved() + 1) / 2;
        return reserve(holds, Math.min(room, affordable()));
    }

    /** For a plain {@link Renew}. Its client refuses a call that it has no tokens for, so it gets what it wants. */
    Result asAsked() {
        return reserve(lowered() ? settled.rules().keptUnderLowerLimit(holds) : holds, affordable());
    }

    /** Whether the client holds more than a limit allows that was stored since its last renewal. */
    private boolean lowered() {
        return holds > Math.max(0, settled.remaining());
    }

    private Result reserve(long kept, long total) {
        long added = settled.reservations().size() < MAX_RESERVATIONS ? Math.max(0, total - kept) : 0;
        Bucket bucket = settled.reserving(holder, kept + added, ends);
        return new Result(bucket, new Granted(kept, added, bucket.retryAfter(1)));
    }

    /** A small part of a large limit is granted unasked, so that a new client need not come back for every token. */
    private long affordable() {
        RateLimit limit = settled.limit();
        // Many clients that hold tokens and do not use them would take all.
        boolean few = wanted > 0 && settled.reserved() < limit.burst() / 4;
        long unasked = few ? Math.min(limit.burst() / 64, settled.remaining() / 4) : 0;
        unasked = Math.min(unasked, settled.rules().mostUnasked(limit));
        return Math.max(unasked, Math.min(wanted, settled.remaining()));
    }
}
