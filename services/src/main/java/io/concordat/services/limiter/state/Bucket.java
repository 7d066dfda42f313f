package io.concordat.services.limiter.state;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.RateLimit;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of one name: the generic cell rate algorithm (GCRA) in whole numbers, with reservations.
 *
 * <p>{@code used} is what was taken and has not flowed back, in parts of a token. A take is allowed while the tokens
 * used and reserved stay within the burst. A reservation belongs to a client that decides locally. Its tokens count as
 * present until the client reports them as spent or the reservation ends; only then do they begin to flow back. So the
 * bound of {@link RateLimit} holds over any time, whatever happens to clients.
 *
 * @param at cluster time up to which {@code used} was counted
 */
record Bucket(RateLimit limit, long used, long at, List<Reservation> reservations) {
    /** Clients that may reserve tokens of one name at a time; others ask for each decision. */
    static final int MAX_RESERVATIONS = 256;

    /** Tokens that {@code holder} may spend until {@code ends}, in cluster time. */
    record Reservation(Bytes holder, long tokens, long ends) {}

    static Bucket full(RateLimit limit, long now) {
        return new Bucket(limit, 0, now, List.of());
    }

    /** The same bucket later: tokens have flowed back, and reservations that ended count as spent at their end. */
    Bucket at(long now) {
        List<Reservation> ended = new ArrayList<>();
        List<Reservation> valid = new ArrayList<>();
        for (Reservation each : reservations) {
            (each.ends <= now ? ended : valid).add(each);
        }
        if (ended.isEmpty()) {
            return refilled(now);
        }
        ended.sort(Comparator.comparingLong(Reservation::ends));
        Bucket bucket = this;
        for (Reservation each : ended) {
            bucket = bucket.refilled(each.ends).spent(each.tokens);
        }
        return new Bucket(limit, bucket.used, bucket.at, List.copyOf(valid)).refilled(now);
    }

    /** Whether reservations have ended since it was stored: until it is stored again, each look settles them anew. */
    boolean settled(Bucket stored) {
        return reservations.size() == stored.reservations.size();
    }

    private Bucket refilled(long now) {
        if (now <= at) {
            return this;
        }
        long speed = limit.partsPerNano();
        long elapsed = now - at;
        long left = elapsed > used / speed ? 0 : Math.max(0, used - elapsed * speed);
        return new Bucket(limit, left, now, reservations);
    }

    private Bucket spent(long tokens) {
        // More than a burst at once is possible only after the limit was lowered; the cap keeps the sum within 64 bits.
        long parts = Math.min(tokens, limit.burst()) * limit.partsPerToken();
        long most = 2 * limit.burst() * limit.partsPerToken();
        return new Bucket(limit, Math.min(used + parts, most), at, reservations);
    }

    /** Under another limit, with as many tokens used as before. */
    Bucket under(RateLimit other) {
        if (other.equals(limit)) {
            return this;
        }
        BigInteger before = BigInteger.valueOf(limit.partsPerToken());
        BigInteger converted = BigInteger.valueOf(used)
                .multiply(BigInteger.valueOf(other.partsPerToken()))
                .add(before.subtract(BigInteger.ONE))
                .divide(before);
        // More than a burst cannot be used: the rest would only lengthen a wait that the new limit does not ask for.
        long most = other.burst() * other.partsPerToken();
        return new Bucket(other, converted.min(BigInteger.valueOf(most)).longValueExact(), at, reservations);
    }

    /** Tokens that could be taken now; negative when a smaller limit took effect while more were reserved. */
    long remaining() {
        return limit.burst() - tokensUsed() - reserved();
    }

    private long tokensUsed() {
        long parts = limit.partsPerToken();
        return used / parts + (used % parts == 0 ? 0 : 1);
    }

    private long reserved() {
        long sum = 0;
        for (Reservation each : reservations) {
            sum += each.tokens;
        }
        return sum;
    }

    /** After taking {@code tokens}, which {@link #remaining} must cover. */
    Bucket take(long tokens) {
        return spent(tokens);
    }

    /** Nanoseconds until {@code tokens} can be taken if nothing else is; -1 when the burst is too small for ever. */
    long retryAfter(long tokens) {
        if (tokens > limit.burst()) {
            return -1;
        }
        if (tokens <= remaining()) {
            return 0;
        }
        long room = limit.burst() - reserved() - tokens;
        if (room < 0) {
            // Reserved tokens are in the way; the first reservation that ends may free some.
            long first = Long.MAX_VALUE;
            for (Reservation each : reservations) {
                first = Math.min(first, each.ends);
            }
            return Math.max(1, first - at);
        }
        return nanos(used - room * limit.partsPerToken());
    }

    /** Nanoseconds until the bucket is full if nothing is taken. */
    long resetAfter() {
        return nanos(used);
    }

    private long nanos(long parts) {
        long speed = limit.partsPerNano();
        return parts / speed + (parts % speed == 0 ? 0 : 1);
    }

    /** Whether nothing of it needs to be kept: a new bucket would be the same. */
    boolean idle() {
        return used == 0 && reservations.isEmpty();
    }

    @Nullable
    Reservation reservation(Bytes holder) {
        for (Reservation each : reservations) {
            if (each.holder.equals(holder)) {
                return each;
            }
        }
        return null;
    }

    /** With this reservation of {@code holder}, or without any. */
    private Bucket with(Bytes holder, @Nullable Reservation reservation) {
        List<Reservation> all = new ArrayList<>(reservations.size() + 1);
        for (Reservation each : reservations) {
            if (!each.holder.equals(holder)) {
                all.add(each);
            }
        }
        if (reservation != null) {
            all.add(reservation);
        }
        return new Bucket(limit, used, at, List.copyOf(all));
    }

    /**
     * Renews the reservation of {@code holder}. What it neither holds nor returns counts as spent now.
     *
     * @param holds unspent tokens that the client continues to use while this command is in flight
     * @param returned unspent tokens that it has given up
     * @param wanted tokens that it would like to have afterwards
     * @param ends the end of the new reservation in cluster time
     */
    Renewal renew(Bytes holder, long holds, long returned, long wanted, long ends) {
        Reservation old = reservation(holder);
        long before = old == null ? 0 : old.tokens;
        long kept = Math.min(holds, before);
        long spent = before - kept - Math.min(returned, before - kept);
        Bucket settled = spent(spent).with(holder, null);
        boolean room = settled.reservations.size() < MAX_RESERVATIONS;
        long added = room ? Math.max(0, settled.share(wanted) - kept) : 0;
        if (kept + added == 0) {
            return new Renewal(settled, 0, 0);
        }
        Reservation renewed = new Reservation(holder.compact(), kept + added, ends);
        return new Renewal(settled.with(holder, renewed), kept, added);
    }

    /** A small part of a large limit is granted unasked, so that a new client need not come back for every token. */
    private long share(long wanted) {
        // Many clients that hold tokens and do not use them would take all.
        boolean few = wanted > 0 && reserved() < limit.burst() / 4;
        long unasked = few ? Math.min(limit.burst() / 64, remaining() / 4) : 0;
        return Math.max(unasked, Math.min(wanted, remaining()));
    }

    /** The bucket afterwards, the tokens of the earlier reservation that are still valid, and the new ones. */
    record Renewal(Bucket bucket, long kept, long added) {}

    Bytes encode() {
        ByteWriter out = new ByteWriter(RateLimit.BYTES + 20 + reservations.size() * 32);
        limit.encode(out);
        return out.u64(used)
                .u64(at)
                .list(
                        reservations,
                        (each, to) -> to.raw(each.holder).u64(each.tokens).u64(each.ends))
                .toBytes();
    }

    static Bucket decode(ByteReader in) throws MalformedException {
        return new Bucket(
                RateLimit.decode(in),
                in.u64(),
                in.u64(),
                in.list(32, r -> new Reservation(r.raw(LimiterRequest.HOLDER_BYTES), r.u64(), r.u64())));
    }
}
